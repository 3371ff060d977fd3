package aitta.server.eventual.hint;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import java.util.List;

/**
 * The hint store's view of ring membership and reachability. Implementations must be thread-safe.
 */
public interface HintTargets {
  /** Returns the newest known replica set of a key's range. */
  ReplicaSet replicaSetOf(Key key);

  /**
   * Returns the reachable fallback nodes that can store hints for a key, in order of preference.
   * Nodes that are leaving the ring are excluded.
   */
  List<NodeId> fallbackNodesOf(Key key);

  boolean isMember(NodeId node);

  boolean isReachable(NodeId node);

  /**
   * Returns whether this node is leaving the ring, in which case it hands its hints over to other
   * nodes.
   */
  boolean isLeaving();

  /**
   * Returns whether this node has finished leaving and may stop at any moment, in which case it
   * accepts no more hints.
   */
  boolean mayStop();

  /** Returns whether the bucket is strong, according to the settings of this node. */
  boolean isStrong(String bucket);
}
