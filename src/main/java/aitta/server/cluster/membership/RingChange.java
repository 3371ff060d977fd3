package aitta.server.cluster.membership;

import aitta.core.model.NodeId;
import aitta.core.ring.DeparturePlan;
import aitta.core.ring.ReplicationPlan;
import aitta.core.ring.Ring;
import aitta.core.ring.RingEntry;
import aitta.core.ring.RingMember;
import java.util.Set;

/**
 * A change that {@link RingKeeper} applies to its latest ring. Each change checks its precondition
 * again, because the ring may have changed since the sender checked it.
 */
public sealed interface RingChange {
  /** Returns the changed ring, or the same ring if the change is not allowed or not needed. */
  Ring applyTo(Ring ring);

  /** Changes nothing, for a sender that needs the latest ring. */
  record Refresh() implements RingChange {
    @Override
    public Ring applyTo(Ring ring) {
      return ring;
    }
  }

  /** Updates the zone and weight of a member. */
  record UpdateMember(RingMember member) implements RingChange {
    @Override
    public Ring applyTo(Ring ring) {
      return ring.members().containsKey(member.id()) ? ring.withMember(member) : ring;
    }
  }

  /** Sets the replication plan. */
  record SetPlan(ReplicationPlan plan) implements RingChange {
    @Override
    public Ring applyTo(Ring ring) {
      return ring.refusalOf(plan).isEmpty() ? ring.withPlan(plan) : ring;
    }
  }

  /** Marks a member as leaving, so that it hands off its ranges. */
  record StartLeaving(NodeId node, boolean force) implements RingChange {
    @Override
    public Ring applyTo(Ring ring) {
      return DeparturePlan.evaluateLeave(ring, node, force) instanceof DeparturePlan.Granted
          ? DeparturePlan.leaving(ring, node, force)
          : ring;
    }
  }

  /**
   * Cancels the leave that an entry of this version records. The leaving node must apply this
   * change first, so that its keeper decides between this change and {@link FinishLeaving}.
   */
  record CancelLeaving(NodeId node, int version) implements RingChange {
    @Override
    public Ring applyTo(Ring ring) {
      return ring.withLeaveCancelled(node, version);
    }
  }

  /**
   * Removes a leaving member that has handed off all of its ranges.
   *
   * @param drained the entry under which the node was found empty. The node may have accepted new
   *     data if that leave has been cancelled, even if another leave has begun.
   */
  record FinishLeaving(RingEntry drained) implements RingChange {
    @Override
    public Ring applyTo(Ring ring) {
      return ring.entries().contains(drained) && DeparturePlan.canShutDown(ring, drained.id())
          ? ring.withoutMember(drained.id())
          : ring;
    }
  }

  /**
   * Removes a member without a handoff.
   *
   * @param reachable the nodes that were reachable when the operator made the request
   */
  record Remove(NodeId node, boolean force, Set<NodeId> reachable) implements RingChange {
    public Remove {
      reachable = Set.copyOf(reachable);
    }

    @Override
    public Ring applyTo(Ring ring) {
      if (force) {
        return DeparturePlan.removedByForce(ring, node);
      }
      return DeparturePlan.evaluateRemoval(ring, node, reachable::contains, false)
              instanceof DeparturePlan.Granted
          ? ring.withoutMember(node)
          : ring;
    }
  }

  /**
   * Reverts a node's departure if, combined with a concurrent departure, it would leave the ring
   * with too few members.
   *
   * @param before the ring before the departure
   */
  record RevertDeparture(Ring before, NodeId node) implements RingChange {
    @Override
    public Ring applyTo(Ring ring) {
      return DeparturePlan.revertIfNoLongerAllowed(ring, before, node);
    }
  }
}
