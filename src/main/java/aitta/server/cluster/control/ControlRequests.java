package aitta.server.cluster.control;

import aitta.core.model.NodeId;
import aitta.server.support.config.TimeFactor;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Lists the nodes of the cluster and sends administrative requests to them. Implementations are
 * thread-safe.
 */
public interface ControlRequests {
  Set<NodeId> members();

  boolean isReachable(NodeId node);

  /** Returns the factor by which {@link #ask} extends its timeout while the node is reachable. */
  default TimeFactor timeFactor() {
    return TimeFactor.ONE;
  }

  /** Sends a request to a node, and waits at most {@code millis} for its response. */
  <Q, R> CompletionStage<ControlOutcome<R>> ask(
      NodeId node, Topic<Q, R> topic, Q request, int millis);
}
