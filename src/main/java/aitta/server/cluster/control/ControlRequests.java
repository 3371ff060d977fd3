package aitta.server.cluster.control;

import aitta.core.model.NodeId;
import aitta.server.support.config.TimeLimits;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Lists the nodes of the cluster and sends administrative requests to them. Implementations are
 * thread-safe.
 */
public interface ControlRequests {
  Set<NodeId> members();

  boolean isReachable(NodeId node);

  /** Returns this node's limits; {@link #ask} applies {@link TimeLimits#whileReachable}. */
  default TimeLimits timeLimits() {
    return TimeLimits.DEFAULT;
  }

  /** Sends a request to a node, and waits at most {@code millis} for its response. */
  <Q, R> CompletionStage<ControlOutcome<R>> ask(
      NodeId node, Topic<Q, R> topic, Q request, int millis);
}
