package aitta.simulation.fault;

import aitta.core.model.NodeId;
import aitta.core.ring.DeparturePlan;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.ReplicationPlan;
import aitta.core.ring.Ring;
import aitta.core.ring.RingEntry;
import aitta.server.cluster.membership.RingChange;
import aitta.simulation.client.StrongClients;
import aitta.simulation.cluster.NodeState;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.cluster.SimulatedProcess;
import aitta.simulation.scenario.Plan;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * A simulated operator, who changes the members and the replication plan by sending requests to any
 * running node.
 */
public final class Operator {
  private static final long MILLI = 1_000_000;
  private static final int MAX_ATTEMPTS = 60;

  private final SimulatedCluster cluster;
  private final SimulatedFaults faults;
  private final StrongClients strong;
  // The entry versions of each node's newest leave, and of its newest confirmed cancellation.
  private final Map<NodeId, Integer> leaves = new HashMap<>();
  private final Map<NodeId, Integer> cancellations = new HashMap<>();
  private SimulatedNode toRemove; // a lost node whose removal is pending, or null

  public Operator(SimulatedCluster cluster, SimulatedFaults faults, StrongClients strong) {
    this.strong = strong;
    this.cluster = cluster;
    this.faults = faults;
  }

  public void act(Plan.Action action, SplittableRandom random) {
    SimulatedNode node = cluster.nodeOf(action, random);
    switch (action.kind()) {
      case JOIN -> join();
      case LEAVE -> leave(node, random, false);
      case LEAVE_BY_FORCE -> leave(node, random, true);
      case CANCEL_LEAVE -> cancelLeave(node, random);
      case REMOVE -> remove(node, random);
      case EXPEL -> expel(node, random);
      case SET_PLAN -> setPlan(node, cluster.layout().planOf(action));
      case REMOVE_REGION -> removeRegion(node, random, false);
      case EXPEL_REGION -> removeRegion(node, random, true);
      default -> throw new IllegalArgumentException(action.kind() + " is not an operator action");
    }
  }

  private void setPlan(SimulatedNode asked, ReplicationPlan plan) {
    if (asked.isUp() && !asked.isFrozen()) {
      String refusal = asked.register().ring().refusalOf(plan).map(why -> ": " + why).orElse("");
      cluster.log(() -> asked.id + " is asked for the replicas " + plan + refusal);
      asked.register().change(new RingChange.SetPlan(plan)::applyTo);
    }
  }

  /** Stops all nodes of a region for good, and removes them once the failure has been detected. */
  private void removeRegion(SimulatedNode one, SplittableRandom random, boolean force) {
    List<SimulatedNode> region = cluster.regionOf(one.id);
    cluster.log(() -> "region " + cluster.zoneOf(one.id) + " fails permanently");
    faults.recordDiskLoss();
    region.forEach(SimulatedNode::writeOffDisk);
    region.forEach(SimulatedNode::leave);
    cluster.detect();
    SimulatedNode asked = anyNodeExcept(null, random);
    long millis = 6_000;
    for (SimulatedNode node : region) {
      millis += random.nextLong(1_500);
      cluster
          .timeline()
          .after(millis * MILLI, () -> declareGone(node, asked, asked::believesReachable, force));
    }
    for (int range : cluster.ranges()) {
      List<SimulatedNode> owners = cluster.ownersOf(range);
      if (2 * owners.stream().filter(region::contains).count() > owners.size()) {
        // Responses from the region have arrived by then, and no survivor can lead yet.
        cluster.timeline().after(5_000 * MILLI, () -> strong.acceptLoss(range));
        long accepted = millis + random.nextLong(6_000);
        cluster.timeline().after(accepted * MILLI, () -> acceptLoss(range));
      }
    }
  }

  /** Accepts the loss of a range on all running nodes. */
  public void acceptLoss(int range) {
    cluster.nodes().stream()
        .filter(SimulatedNode::isUp)
        .forEach(node -> node.process().acceptLoss(range));
  }

  private void join() {
    cluster.nodes().stream()
        .filter(SimulatedNode::isAbsent)
        .findFirst()
        .filter(node -> cluster.nodes().stream().anyMatch(SimulatedNode::isUp))
        .ifPresent(node -> {
          cluster.log(() -> node.id + " joins");
          node.join();
          cluster.detect();
        });
  }

  private void leave(SimulatedNode node, SplittableRandom random, boolean byForce) {
    SimulatedNode asked = anyNodeExcept(null, random);
    boolean force = random.nextInt(6) == 0 || byForce;
    if (asked == null || node.isAbsent() || !hasRemainingMember(node)) {
      return;
    }
    Ring before = asked.register().ring();
    if (DeparturePlan.evaluateLeave(before, node.id, force) instanceof DeparturePlan.Granted) {
      cluster.log(
          () -> node.id + " is asked to leave, through " + asked.id + (force ? ", by force" : ""));
      SimulatedProcess process = asked.process();
      asked.register().change(ring -> DeparturePlan.leaving(ring, node.id, force));
      leaves.merge(node.id, entryOf(node, asked).version(), Math::max);
      if (!force) {
        cluster
            .timeline()
            .after(
                2_500 * MILLI,
                () -> {
                  if (asked.process() == process) {
                    asked
                        .register()
                        .change(
                            ring -> DeparturePlan.revertIfNoLongerAllowed(ring, before, node.id));
                  }
                });
      }
    }
  }

  /** Forwards the request to the leaving node with a delay, so that it can cross other changes. */
  private void cancelLeave(SimulatedNode node, SplittableRandom random) {
    SimulatedNode asked = anyNodeExcept(null, random);
    if (asked == null || !asked.register().ring().isLeaving(node.id)) {
      return;
    }
    int version = entryOf(node, asked).version();
    cluster
        .timeline()
        .after(
            random.nextLong(300) * MILLI,
            () -> {
              if (node.isUp() && !node.isFrozen() && cluster.isReachable(asked, node)) {
                node.register().change(new RingChange.CancelLeaving(node.id, version)::applyTo);
                if (entryOf(node, node).isPresent()) {
                  cluster.log(() -> node.id + " cancels its leave, through " + asked.id);
                  cancellations.merge(node.id, version + 1, Math::max);
                }
              }
            });
  }

  private static RingEntry entryOf(SimulatedNode node, SimulatedNode observer) {
    return observer.register().ring().entryOf(node.id).orElseThrow();
  }

  /** Returns a random running member other than {@code one}, or null if there is none. */
  private SimulatedNode anyNodeExcept(SimulatedNode one, SplittableRandom random) {
    List<SimulatedNode> up =
        cluster.nodes().stream()
            .filter(node -> node != one && node.isUp() && !node.isFrozen())
            .filter(node -> !node.register().ring().isRemoved(node.id))
            .toList();
    return up.isEmpty() ? null : up.get(random.nextInt(up.size()));
  }

  private void remove(SimulatedNode node, SplittableRandom random) {
    if (mayBeLost(node)) {
      cluster.log(() -> node.id + " fails permanently");
      node.leave();
      cluster.detect();
      later(node, random, 1);
    }
  }

  /**
   * Records the node's disk as lost and returns true, if the cluster can tolerate the loss. A run
   * may lose only one disk, and only if other nodes have that disk's data.
   */
  private boolean mayBeLost(SimulatedNode node) {
    boolean may =
        !faults.hasLostDisk()
            && faults.allRangesAreReplicated()
            && !node.isAbsent()
            && cluster.ring().members().size() > 2
            && hasRemainingMember(node);
    if (may) {
      faults.recordDiskLoss();
      node.writeOffDisk();
    }
    return may;
  }

  /** Whether a member other than {@code but} stays in the cluster and can take over the data. */
  private boolean hasRemainingMember(SimulatedNode but) {
    Ring ring = cluster.ring();
    return cluster.nodes().stream()
        .anyMatch(node ->
            node != but
                && !node.isAbsent()
                && ring.members().containsKey(node.id)
                && !ring.isLeaving(node.id));
  }

  private void later(SimulatedNode node, SplittableRandom random, int attempt) {
    toRemove = node;
    cluster
        .timeline()
        .after(
            (attempt == 1 ? 4_500 : 2_000) * MILLI,
            () -> {
              toRemove = null;
              if (!declareGone(node, random, attempt > 3) && attempt < MAX_ATTEMPTS) {
                later(node, random, attempt + 1);
              }
            });
  }

  private void expel(SimulatedNode node, SplittableRandom random) {
    if (mayBeLost(node)) {
      declareGone(node, random, true);
    }
  }

  private boolean declareGone(SimulatedNode node, SplittableRandom random, boolean force) {
    SimulatedNode asked = anyNodeExcept(node, random);
    if (asked == null) {
      return false;
    }

    boolean alive = asked.believesReachable(node.id);
    // Treat all other nodes as reachable, since they could fail just after the check anyway.
    return declareGone(node, asked, id -> alive || !id.equals(node.id), force);
  }

  private boolean declareGone(
      SimulatedNode node, SimulatedNode asked, Predicate<NodeId> reachable, boolean force) {
    Ring ring = cluster.withoutUnused(asked.register().ring(), asked.id);
    DeparturePlan.Verdict verdict = DeparturePlan.evaluateRemoval(ring, node.id, reachable, force);
    if (verdict instanceof DeparturePlan.Granted granted) {
      node.writeOffDiskOfRemovedNode();
      granted.forced().stream()
          .filter(range -> ring.replicaSetOf(range).before().equals(List.of(node.id)))
          .forEach(strong::acceptLoss);
      cluster.log(() ->
          node.id
              + " is removed by an operator, through "
              + asked.id
              + (granted.forced().isEmpty()
                  ? ""
                  : ", with forced reconfigurations for " + granted.forced()));
      asked
          .register()
          .change(newest ->
              force
                  ? cluster.withUnused(
                      DeparturePlan.removedByForce(
                          cluster.withoutUnused(newest, asked.id), node.id))
                  : newest.withoutMember(node.id));
    }
    return verdict == DeparturePlan.Unknown.INSTANCE || verdict instanceof DeparturePlan.Granted;
  }

  /** Removes members that have stopped before the other nodes learned of their departure. */
  public void removeStoppedMembers() {
    SplittableRandom random = new SplittableRandom(cluster.timeline().now());
    Ring ring = cluster.ring();
    cluster.nodes().stream()
        .filter(node -> node.isAbsent() && ring.members().containsKey(node.id))
        .forEach(node -> declareGone(node, random, false));
  }

  /** Describes an unfinished membership or ownership change, or returns null if there is none. */
  public String describePendingChange() {
    if (toRemove != null) { // The removal is still pending even if the node has rejoined meanwhile.
      return toRemove.id + " is still to be removed";
    }
    Ring ring = cluster.ring();
    for (SimulatedNode node : cluster.nodes()) {
      boolean member = ring.members().containsKey(node.id);
      if (!member && cancellations.getOrDefault(node.id, 0) > leaves.getOrDefault(node.id, 0)) {
        return node.id + " has left although its last leave was cancelled";
      }
      if (member == node.isAbsent()) {
        return node.id + (member ? " is still a member" : " is not a member yet");
      }
      if (ring.isLeaving(node.id) && !ring.isHeldBack(node.id)) {
        return node.id + " is still leaving";
      }
      if (member && !node.register().ring().equals(ring)) {
        return node.id + " does not know the newest ring";
      }
    }
    for (int range : cluster.ranges()) {
      ReplicaSet replicaSet = cluster.decidedSets().newest(range);
      List<NodeId> target = ring.target().get(range);
      if (!replicaSet.owners().equals(target)
          || replicaSet.hasShrunkToEven()
          || replicaSet.hasGrownFromOne()) {
        return replicaSet + " is not at its target " + target;
      }
      for (SimulatedNode node : cluster.nodes()) {
        if (node.isUp() && !isSettled(node.process().state(), replicaSet, node.id)) {
          return node.id + " has not finished the change to " + replicaSet;
        }
      }
    }
    return null;
  }

  private static boolean isSettled(NodeState state, ReplicaSet replicaSet, NodeId id) {
    int range = replicaSet.range();
    return state.replicaSetOf(range).equals(replicaSet)
        && state.hasReplica(range) == replicaSet.isOwner(id)
        && state.tables(range) == (replicaSet.isOwner(id) ? 1 : 0)
        && !state.isSealed(range);
  }
}
