package aitta.server.eventual.coordinator;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.hint.HintStore;
import aitta.server.eventual.replica.RangeReplica;

/**
 * Gives coordinators access to this node's replicas and hint store, to assign versions and to query
 * replica state. Implementations must not block.
 */
public interface VersionAssigner {
  /**
   * Returns whether this node's replica of {@code range} has caught up. Strict reads count only
   * caught-up replicas.
   */
  boolean isCaughtUp(int range);

  /**
   * Returns the status of this node's replica of {@code range}, or {@link ReplicaStatus#NONE} if
   * there is no such replica.
   */
  ReplicaStatus ownReplica(int range);

  /**
   * Records the event sequence number that a peer's replica has reached, so that data loss can be
   * detected after the peer restarts. Has no effect unless this node also has a replica of the
   * range.
   *
   * @param incarnation the random id of the peer's replica, which changes whenever that replica may
   *     have lost data; 0 if unknown
   */
  void recordPosition(int range, NodeId peer, long incarnation, long seqNr);

  /**
   * Asks this node's replica of {@code range} to assign a version. Used when this node coordinates
   * as an owner.
   */
  void assign(int range, RangeReplica.AssignVersion request);

  /**
   * Asks this node's hint store to assign a version. Used when this node coordinates as a fallback
   * node.
   */
  void assign(HintStore.AssignVersion request);
}
