package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.peer.Phases;
import aitta.server.support.concurrent.Supervision;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Reports the expected Raft leader of each range, and waits for the transfer of this node's
 * leaderships.
 */
public record Leadership(
    ActorSystem<?> system, Owners owners, Phases phases, RaftStatistics statistics) {
  private static final Duration HAND_OVER = Duration.ofSeconds(2);
  private static final Duration POLL = Duration.ofMillis(20);

  /**
   * Returns the first serving owner of each range, or else the first reachable one. That owner
   * either is the leader or becomes the leader once it has caught up. Clients cache this list, so
   * the preferred owner is a better hint than the last observed leader, which may soon transfer its
   * leadership.
   */
  public List<NodeId> ofAllRanges() {
    return IntStream.range(0, owners.ranges()).mapToObj(this::of).toList();
  }

  private NodeId of(int range) {
    List<NodeId> all = owners.of(range);
    return all.stream()
        .filter(owners::isReachable)
        .min(Comparator.comparing(node -> !phases.isServing(node)))
        .orElse(all.get(0));
  }

  /**
   * Completes when this draining node leads no range that another owner could take, or after {@link
   * #HAND_OVER}.
   */
  public CompletionStage<Done> whenHandedOver() {
    CompletableFuture<Done> done = new CompletableFuture<>();
    Cancellable poll =
        Supervision.every(
            system,
            POLL,
            () -> {
              if (transferableRanges().isEmpty()) {
                done.complete(Done.getInstance());
              }
            });
    return done.completeOnTimeout(Done.getInstance(), HAND_OVER.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((ended, failure) -> poll.cancel());
  }

  private List<Integer> transferableRanges() {
    return statistics.led().stream()
        .filter(range ->
            owners.of(range).stream()
                .anyMatch(node -> phases.of(node) != Phase.DRAINING && owners.isReachable(node)))
        .toList();
  }
}
