package aitta.server.node;

import aitta.core.ring.Owners;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.peer.Phases;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Sends reads through the node's own HTTP server and both engines, and then ends {@link
 * Phase#WARMING_UP}. Code that the JVM has not compiled yet is too slow for a full share of the
 * clients. The reads run serially, so they last longer while the node is busy catching up. The
 * replicas need not be complete, because reads use the other owners until they are.
 *
 * @param buckets the buckets to read in turn
 * @param server takes the requests of one connection, and completes after the last response
 */
record WarmUp(
    Owners owners,
    Phases phases,
    List<String> buckets,
    Function<String, ? extends CompletionStage<?>> server) {
  static final Duration TIME_LIMIT = Duration.ofSeconds(30);
  private static final Duration PEER_POLL = Duration.ofMillis(100);
  private static final int READS_PER_CONNECTION = 20;

  /** Runs the warm-up, which ends early if the other nodes cannot do without this one. */
  CompletionStage<Done> run(int reads, Duration limit, ActorSystem<?> system) {
    // The peers may be starting too, and reads would only delay them.
    return Source.tick(Duration.ZERO, PEER_POLL, Done.done())
        .filter(tick ->
            (owners.formQuorums(phases::isServing) && phases.isNoticedByAll(owners))
                || !mayPeersSuffice())
        .take(1)
        .flatMapConcat(known -> Source.range(0, reads - 1).grouped(READS_PER_CONNECTION))
        .takeWhile(keys -> phases.own() != Phase.DRAINING && mayPeersSuffice())
        .mapAsync(1, this::send)
        .takeWithin(limit)
        .run(system)
        .whenComplete((done, failure) -> phases.setOwn(Phase.WARMING_UP, false));
  }

  private boolean mayPeersSuffice() {
    return owners.formQuorums(node -> phases.isServing(node) || !phases.isKnown(node));
  }

  private CompletionStage<Done> send(List<Integer> keys) {
    StringBuilder requests = new StringBuilder();
    for (int key : keys) {
      String bucket = buckets.get(key % buckets.size());
      requests.append(
          "GET /v1/buckets/"
              + bucket
              + "/keys/warm-up-"
              + key
              + " HTTP/1.1\r\nHost: localhost\r\n");
      requests.append(key == keys.get(keys.size() - 1) ? "Connection: close\r\n\r\n" : "\r\n");
    }
    return server.apply(requests.toString()).thenApply(responses -> Done.done());
  }
}
