package aitta.server.cluster.control;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.ControlMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends administrative requests between nodes, as JSON documents with a topic. Handlers must not
 * block. They run slow work on their own threads, so that one topic never delays another.
 */
public final class ControlPlane implements ControlRequests {
  private static final Logger LOG = LoggerFactory.getLogger(ControlPlane.class);

  private final SharedContext shared;
  private final Map<String, Function<String, CompletionStage<String>>> topics = new HashMap<>();

  public ControlPlane(SharedContext shared) {
    this.shared = shared;
  }

  /**
   * Registers the handler for a topic. All handlers must be registered before the first request
   * arrives.
   */
  public void on(String topic, Function<String, CompletionStage<String>> answer) {
    topics.put(topic, answer);
  }

  public void answer(
      ControlMessage.ControlRequest ask, ActorRef<PeerMessage.PeerResponse> replyTo) {
    Function<String, CompletionStage<String>> topic = topics.get(ask.topic());
    if (topic == null) {
      String why = "this node has no handler for the topic '" + ask.topic() + "'";
      replyTo.tell(new PeerMessage.Refused(ask.id(), PeerMessage.Reason.NOT_UNDERSTOOD, why));
      return;
    }
    CompletableFuture.completedStage(ask.document())
        .thenCompose(topic)
        .thenAccept(
            document -> replyTo.tell(new ControlMessage.ControlResponse(ask.id(), document)))
        .exceptionally(
            failure -> {
              LOG.error(
                  "The handler for the administrative request '{}' failed", ask.topic(), failure);
              return null;
            });
  }

  @Override
  public Set<NodeId> members() {
    return shared.owners().members();
  }

  @Override
  public boolean isReachable(NodeId node) {
    return shared.owners().isReachable(node);
  }

  @Override
  public CompletionStage<String> ask(NodeId node, String topic, String document, int millis) {
    return shared
        .peers()
        .request(node, id -> new ControlMessage.ControlRequest(id, topic, document), millis)
        .thenApply(
            reply ->
                reply instanceof ControlMessage.ControlResponse response
                    ? response.document()
                    : null);
  }
}
