package aitta.server.eventual.coordinator;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.hint.HintStore;
import aitta.server.eventual.replica.RangeReplica;

/** Assigns versions on this node, and knows the state of its replicas. Must not block. */
public interface VersionAssigner {
  /** Whether this node's replica of {@code range} has caught up; strict reads count no others. */
  boolean isCaughtUp(int range);

  /** Status of this node's replica of {@code range}; {@link ReplicaStatus#NONE} without one. */
  ReplicaStatus ownReplica(int range);

  /**
   * Records the position of a peer's replica, if this node is an owner too.
   *
   * @param incarnation of the replica; 0 if unknown
   */
  void recordPosition(int range, NodeId peer, long incarnation, long seqNr);

  /** Has a version assigned by this node's replica of {@code range}, as an owner. */
  void assign(int range, RangeReplica.AssignVersion request);

  /** Has a version assigned by this node's hint store, as no owner coordinates the write. */
  void assign(HintStore.AssignVersion request);
}
