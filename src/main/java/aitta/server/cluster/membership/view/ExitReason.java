package aitta.server.cluster.membership.view;

import aitta.core.model.NodeId;
import aitta.server.support.config.HostPort;

/**
 * The reason why an actor system terminates. It also determines whether the process exits or starts
 * a new actor system.
 */
public sealed interface ExitReason {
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
   * The process exits, because this node is no longer a member of its ring. The node never starts
   * on the same data again, because its replicas lack the writes and deletes that follow.
   */
  record Departed(String reason) implements ExitReason {}

  /** The process starts a new actor system. */
  record Restart(String reason) implements ExitReason {}

  /**
   * Returns the reason for exiting after a removal from the ring.
   *
   * @param knownBy the node that reported the removal, for the log message
   */
  static ExitReason removed(String knownBy) {
    return new Departed("it was removed from the cluster, according to " + knownBy);
  }

  /** Returns the reason for exiting after {@code aitta leave} has completed. */
  static ExitReason left() {
    return new Departed("it has left the ring after handing off all its data");
  }

  static ExitReason idInUse(NodeId node, HostPort elsewhere) {
    return refusal(
        String.format(
            "node id %s is in use at %s by a process with another data directory; stop that"
                + " process, or give this node another AITTA_NODE_ID",
            node, elsewhere));
  }

  /** Returns a reason to restart on the same port with the same identity and data. */
  static ExitReason restart(String reason) {
    return new Restart(reason);
  }

  /** Returns a reason that a restart cannot cure. Its exit code, 2, stops systemd from trying. */
  static Exit refusal(String reason) {
    return new Exit(2, reason);
  }

  static ExitReason failure(String reason) {
    return new Exit(1, reason);
  }
}
