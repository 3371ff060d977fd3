package aitta.simulation.check;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.ReplicationPlan;
import aitta.core.version.Dot;
import aitta.simulation.cluster.SimulatedCluster;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Computes how many responses a request needed, independently of the production code's routes.
 *
 * <p>A sloppy {@code quorum} depends on the plan and the replica set that the coordinator knew. The
 * outcome reports only the number of owners. This class therefore considers each replica set of
 * that size, and each plan that the coordinator had while the request ran.
 */
public final class ExpectedQuorums {

  private record KeyVersion(Key key, Dot dot) {}

  private final SimulatedCluster cluster;
  private final Map<NodeId, NavigableMap<Long, ReplicationPlan>> plansByTime = new HashMap<>();
  private final Map<KeyVersion, NodeId> coordinators = new HashMap<>();

  public ExpectedQuorums(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** Records that a node uses this plan from now on. */
  public void adopted(NodeId node, ReplicationPlan plan) {
    plansByTime.computeIfAbsent(node, any -> new TreeMap<>()).put(cluster.timeline().now(), plan);
  }

  /** Records the coordinator of a write, which is the node that assigns its version. */
  void assigned(NodeId node, Key key, Dot dot) {
    coordinators.put(new KeyVersion(key, dot), node);
  }

  public int of(Request.Write write, Outcome.WriteDone done, long sentNanos) {
    NodeId coordinator = coordinators.get(new KeyVersion(write.key(), done.dot()));
    return isRegional(write.w(), write.strict())
        ? regional(coordinator, write.key(), done.n(), sentNanos)
        : write.w().of(done.n());
  }

  public int of(Request.Read read, Outcome.ReadDone done, long sentNanos, NodeId coordinator) {
    return isRegional(read.r(), read.strict())
        ? regional(coordinator, read.key(), done.n(), sentNanos)
        : read.r().of(done.n());
  }

  private boolean isRegional(ConsistencyLevel level, boolean isStrict) {
    return cluster.layout().hasRegions() && !isStrict && level.equals(ConsistencyLevel.QUORUM);
  }

  private int regional(NodeId coordinator, Key key, int n, long sentNanos) {
    long fewestLocal =
        cluster.decidedSets().all(key.range(SimulatedCluster.RANGES)).stream()
            .filter(replicaSet -> replicaSet.n() == n)
            .flatMapToLong(replicaSet ->
                plansSince(coordinator, sentNanos)
                    .mapToLong(plan -> localOwners(coordinator, replicaSet, plan)))
            .min()
            .orElseThrow();
    return (int) Math.min(n, Math.max(2, fewestLocal / 2 + 1));
  }

  private Stream<ReplicationPlan> plansSince(NodeId node, long nanos) {
    NavigableMap<Long, ReplicationPlan> plans = plansByTime.get(node);
    Long first = plans.lowerKey(nanos);
    return (first == null ? plans : plans.tailMap(first)).values().stream();
  }

  /** A coordinator whose region has no owner may act as part of any region that has one. */
  private long localOwners(NodeId node, ReplicaSet replicaSet, ReplicationPlan plan) {
    long own = ownersNear(node, replicaSet, plan);
    return own > 0
        ? own
        : replicaSet.owners().stream()
            .mapToLong(owner -> ownersNear(owner, replicaSet, plan))
            .min()
            .orElseThrow();
  }

  private long ownersNear(NodeId node, ReplicaSet replicaSet, ReplicationPlan plan) {
    return replicaSet.owners().stream()
        .map(owner -> plan.regionOf(cluster.zoneOf(owner)))
        .filter(plan.regionOf(cluster.zoneOf(node))::equals)
        .count();
  }
}
