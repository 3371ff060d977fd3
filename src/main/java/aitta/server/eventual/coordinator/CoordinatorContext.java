package aitta.server.eventual.coordinator;

import aitta.core.model.NodeId;
import aitta.core.ring.Route;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.request.CoordinatorStatistics;
import aitta.server.cluster.request.PeerHealth;
import aitta.server.strong.routing.Leaders;
import aitta.server.support.clock.NodeClock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Dependencies shared by all coordinators of a node.
 *
 * @param hedgeAfterMin minimum time without an answer after which a read asks one more node
 * @param fallbackAfter time without an answer from an owner after which a write goes to a fallback
 *     node
 * @param reads memory for the values of all reads under way
 */
public record CoordinatorContext(
    NodeId self,
    Peers peers,
    NodeClock clock,
    Route.Routes routes,
    VersionAssigner assigner,
    PeerHealth health,
    Duration hedgeAfterMin,
    Duration fallbackAfter,
    CoordinatorStatistics statistics,
    ReadMemory.Budgets reads,
    Leaders leaders,
    ServedBuckets buckets) {

  /** Time left until the deadline, in ms; at least 1. */
  public int budgetMillis(long deadlineNanos) {
    long left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - clock.nanos());
    return (int) Math.max(1, Math.min(left, Integer.MAX_VALUE));
  }

  /** What coordinators have to know of a bucket. Safe for use by many threads. */
  @FunctionalInterface
  public interface ServedBuckets {
    /** Whether the leader of a key's range answers for the bucket. */
    boolean isStrong(String bucket);

    /** Whether no request on the bucket may begin now. */
    default boolean isClosed(String bucket) {
      return false;
    }
  }
}
