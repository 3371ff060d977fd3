package aitta.server.cluster.membership.view;

import aitta.core.model.NodeId;
import aitta.server.support.config.HostPort;

/**
 * Reason why an actor system ends, and what follows: the process exits or a new actor system
 * starts.
 */
public sealed interface ExitReason {
  /** Explanation for the log and for the operator. */
  String reason();

  /**
   * End of the process.
   *
   * @param code exit code; 0 if the end was requested
   */
  record Exit(int code, String reason) implements ExitReason {}

  /**
   * Start of another actor system in the same process.
   *
   * @param port port on which the next actor system listens for its peers
   * @param merging whether the restart is to merge split clusters
   * @param asNew whether the node was removed from its ring: its data is moved aside as orphaned
   *     data, and it joins as a new node
   */
  record Restart(Port port, boolean merging, boolean asNew, String reason) implements ExitReason {
    public Restart(Port port, boolean merging, String reason) {
      this(port, merging, false, reason);
    }

    public static Restart asNew(String reason) {
      return new Restart(Port.SAME, false, true, reason);
    }
  }

  /** Port of the next actor system. */
  enum Port {
    /** Same port as now. */
    SAME,
    /** A fallback port, as the cluster did not admit this address. */
    OTHER
  }

  /**
   * Restart as a new node after a removal from the ring.
   *
   * @param knownBy who reported the removal
   */
  static ExitReason removed(String knownBy) {
    return Restart.asNew(
        "this node was removed from the ring, as " + knownBy + " knows; it joins as a new one");
  }

  static ExitReason idInUse(NodeId node, HostPort elsewhere) {
    return failure(
        String.format(
            "node id %s is in use at %s too, by a process with another data directory; stop that"
                + " one, or give this one another AITTA_NODE_ID",
            node, elsewhere));
  }

  /** Restart on the same port, as the same node. */
  static ExitReason restart(String reason) {
    return new Restart(Port.SAME, false, reason);
  }

  static ExitReason failure(String reason) {
    return new Exit(1, reason);
  }
}
