package aitta.server.cluster.control;

import aitta.core.model.NodeId;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Lists the nodes of the cluster and sends requests to them. Safe for use by many threads. */
public interface ControlRequests {
  Set<NodeId> members();

  boolean isReachable(NodeId node);

  /**
   * Sends a request to a node.
   *
   * @param document JSON
   * @return answer; null if there is none within {@code millis}
   */
  CompletionStage<String> ask(NodeId node, String topic, String document, int millis);
}
