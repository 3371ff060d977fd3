package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.server.support.concurrent.Supervision;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;

/** Who leads the logs of the ranges, and how this node stops to. */
public record Leadership(
    ActorSystem<?> system, Owners owners, RaftRouter logs, RaftStatistics statistics) {
  private static final Duration HAND_OVER = Duration.ofSeconds(2);
  private static final Duration POLL = Duration.ofMillis(20);

  /**
   * The first owner in reach of each range: it leads, or will once it has caught up. The leader
   * that this node has last heard of may have handed over since, and clients keep what they are
   * told.
   */
  public List<NodeId> ofAllRanges() {
    return IntStream.range(0, owners.ranges()).mapToObj(this::of).toList();
  }

  private NodeId of(int range) {
    List<NodeId> all = owners.of(range);
    return all.stream().filter(owners::isReachable).findFirst().orElse(all.get(0));
  }

  /**
   * Lets other nodes lead the ranges that this one leads, so that no request has to find out that
   * it is gone. Completes once they do, or after {@link #HAND_OVER}.
   */
  public CompletionStage<Done> handOver() {
    CompletableFuture<Done> done = new CompletableFuture<>();
    ledThoughOthersCould().forEach(logs::handOver);
    Cancellable poll =
        Supervision.every(
            system,
            POLL,
            () -> {
              if (ledThoughOthersCould().isEmpty()) {
                done.complete(Done.getInstance());
              }
            });
    return done.completeOnTimeout(Done.getInstance(), HAND_OVER.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((ended, failure) -> poll.cancel());
  }

  private List<Integer> ledThoughOthersCould() {
    return statistics.led().stream()
        .filter(
            range ->
                owners.of(range).stream()
                    .anyMatch(node -> !node.equals(owners.self()) && owners.isReachable(node)))
        .toList();
  }
}
