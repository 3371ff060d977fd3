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
 * Sends operators' requests between nodes, as JSON documents with a topic. Handlers must not block:
 * what takes long goes to threads of its own, so that one topic never waits for another.
 */
public final class ControlPlane implements ControlRequests {
  private static final Logger LOG = LoggerFactory.getLogger(ControlPlane.class);

  private final SharedContext shared;
  private final Map<String, Function<String, CompletionStage<String>>> topics = new HashMap<>();

  public ControlPlane(SharedContext shared) {
    this.shared = shared;
  }

  /** Registers the handler of a topic. To be called before the first question. */
  public void on(String topic, Function<String, CompletionStage<String>> answer) {
    topics.put(topic, answer);
  }

  public void answer(ControlMessage.Ask ask, ActorRef<PeerMessage.Reply> replyTo) {
    Function<String, CompletionStage<String>> topic = topics.get(ask.topic());
    if (topic == null) {
      String why = "topic '" + ask.topic() + "' is unknown here";
      replyTo.tell(new PeerMessage.Refused(ask.id(), PeerMessage.Reason.NOT_UNDERSTOOD, why));
      return;
    }
    CompletableFuture.completedStage(ask.document())
        .thenCompose(topic)
        .thenAccept(document -> replyTo.tell(new ControlMessage.Told(ask.id(), document)))
        .exceptionally(
            failure -> {
              LOG.error("Cannot answer '{}'", ask.topic(), failure);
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
        .request(node, id -> new ControlMessage.Ask(id, topic, document), millis)
        .thenApply(reply -> reply instanceof ControlMessage.Told told ? told.document() : null);
  }
}
