package aitta.server.cluster.membership.view;

import aitta.core.model.NodeId;
import aitta.server.support.config.HostPort;

/**
 * The reason why an actor system terminates. It also determines whether the process exits or starts
 * a new actor system.
 */
public sealed interface ExitReason {
  /** Why a node keeps its data and exits, although another node says that it was removed. */
  String MUTUAL_REMOVAL =
      "two groups of nodes seem to have removed each other; stop all nodes, start only the group"
          + " whose data you want to keep, and add the others with an empty AITTA_DATA_DIR";

  /** Returns the explanation that is logged for the operator. */
  String reason();

  /**
   * The process exits.
   *
   * @param code the exit code; 0 if the exit was requested
   */
  record Exit(int code, String reason) implements ExitReason {}

  /**
   * The process exits, because another cluster counts this node as a member. The node does not
   * start on the same data again until an operator has decided between the two clusters.
   */
  record SecondCluster(String reason) implements ExitReason {}

  /**
   * The process starts a new actor system.
   *
   * @param port the port on which the new actor system listens for its peers
   * @param merging whether the purpose of the restart is to merge split clusters
   * @param asNew whether the node was removed from its ring; if so, its data is moved aside and it
   *     joins as a new node
   */
  record Restart(Port port, boolean merging, boolean asNew, String reason) implements ExitReason {
    public Restart(Port port, boolean merging, String reason) {
      this(port, merging, false, reason);
    }

    public static Restart asNew(String reason) {
      return new Restart(Port.SAME, false, true, reason);
    }
  }

  /** Selects the port on which the restarted actor system listens. */
  enum Port {
    /** The port stays the same. */
    SAME,
    /** A fallback port is used, because the cluster did not admit the current address. */
    OTHER
  }

  /**
   * Returns the reason for restarting as a new node after a removal from the ring.
   *
   * @param knownBy the node that reported the removal, for the log message
   */
  static ExitReason removed(String knownBy) {
    return Restart.asNew(
        "this node was removed from the ring, according to "
            + knownBy
            + "; it rejoins as a new node");
  }

  /** Returns the reason for exiting after {@code aitta leave} has completed. */
  static ExitReason left() {
    return new Exit(0, "left the ring after handing off all its data");
  }

  static ExitReason idInUse(NodeId node, HostPort elsewhere) {
    return failure(
        String.format(
            "node id %s is in use at %s by a process with another data directory; stop that"
                + " process, or give this node another AITTA_NODE_ID",
            node, elsewhere));
  }

  /** Returns a reason to restart on the same port with the same identity and data. */
  static ExitReason restart(String reason) {
    return new Restart(Port.SAME, false, reason);
  }

  static ExitReason failure(String reason) {
    return new Exit(1, reason);
  }
}
