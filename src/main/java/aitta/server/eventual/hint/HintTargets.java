package aitta.server.eventual.hint;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import java.util.List;

/** What the hint store has to know of the ring. Safe for use by many threads. */
public interface HintTargets {
  /** Returns the newest known replica set of a key's range. */
  ReplicaSet replicaSetOf(Key key);

  /**
   * Returns reachable fallback nodes that can store hints for a key, best first; none that leaves.
   */
  List<NodeId> hintHoldersOf(Key key);

  boolean isMember(NodeId node);

  boolean isReachable(NodeId node);

  /** Whether this node is leaving the ring: then other nodes take its hints. */
  boolean isLeaving();

  /** Whether this node may stop at any moment: then it takes no more hints. */
  boolean mayStop();
}
