package aitta.server.cluster.control;

import aitta.core.model.NodeId;
import aitta.server.support.config.TimeFactor;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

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

  /**
   * Sends a request to a node.
   *
   * @param document the request body, as JSON
   * @return the JSON response, or null if the node refuses or does not respond within {@code
   *     millis}
   */
  CompletionStage<@Nullable String> ask(NodeId node, String topic, String document, int millis);
}
