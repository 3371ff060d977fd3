package aitta.server.cluster.control;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.ControlMessage.ControlResponse;
import java.util.concurrent.CompletionStage;

/** A base for fake networks, which carry the same documents as the real one. */
public interface EncodedRequests extends ControlRequests {
  /** Returns the node's response, or null for a timeout. A failed stage is a failed handler. */
  CompletionStage<String> send(NodeId node, String topic, String document, int millis);

  @Override
  default <Q, R> CompletionStage<ControlOutcome<R>> ask(
      NodeId node, Topic<Q, R> topic, Q request, int millis) {
    return send(node, topic.name(), topic.request().encoder().apply(request), millis)
        .thenApply(sent -> topic.outcomeOf(sent == null ? null : new ControlResponse(1, sent)))
        .exceptionally(failure -> new ControlOutcome.Failed<>(failure.toString()));
  }
}
