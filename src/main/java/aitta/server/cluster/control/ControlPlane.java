package aitta.server.cluster.control;

import aitta.api.MissingNode;
import aitta.core.model.NodeId;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.ControlMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.config.TimeLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends administrative requests between nodes, each with a {@link Topic}. Handlers must not block.
 * They run slow work on their own threads, so that one topic never delays another.
 */
public final class ControlPlane implements ControlRequests {
  private static final Logger LOG = LoggerFactory.getLogger(ControlPlane.class);

  private final SharedContext shared;
  private final TimeLimits timeLimits;
  private final Map<String, Function<String, CompletionStage<String>>> topics = new HashMap<>();

  public ControlPlane(SharedContext shared, TimeLimits timeLimits) {
    this.shared = shared;
    this.timeLimits = timeLimits;
  }

  /**
   * Registers the handler for a topic. All handlers must be registered before the first request
   * arrives.
   */
  public <Q, R> void on(Topic<Q, R> topic, Function<Q, CompletionStage<R>> handler) {
    topics.put(topic.name(), document -> topic.serve(document, handler));
  }

  /** Registers a handler that runs on {@code executor}. */
  public <Q, R> void on(Topic<Q, R> topic, Executor executor, Function<Q, R> handler) {
    on(topic, request -> CompletableFuture.supplyAsync(() -> handler.apply(request), executor));
  }

  public void answer(
      ControlMessage.ControlRequest ask, ActorRef<PeerMessage.PeerResponse> replyTo) {
    Function<String, CompletionStage<String>> topic = topics.get(ask.topic());
    if (topic == null) {
      String why = "this node has no handler for the topic '" + ask.topic() + "'";
      replyTo.tell(new PeerMessage.Refused(ask.id(), PeerMessage.Reason.NOT_UNDERSTOOD, why));
      return;
    }
    topic
        .apply(ask.document())
        .<PeerMessage.PeerResponse>thenApply(
            document -> new ControlMessage.ControlResponse(ask.id(), document))
        .exceptionally(failure -> refusal(ask, Stages.cause(failure)))
        .thenAccept(replyTo::tell);
  }

  /**
   * Logs a handler's failure, and returns a refusal that release 2.0.0 treats like a timeout. That
   * release would read a new reason as {@code NOT_UNDERSTOOD}, and take this node for an older one.
   */
  private static PeerMessage.Refused refusal(ControlMessage.ControlRequest ask, Throwable failure) {
    LOG.error("The handler for the administrative request '{}' failed", ask.topic(), failure);
    String type = failure.getClass().getSimpleName(); // The message may be long or confidential.
    return ask.refusal(
        PeerMessage.Reason.INTERNAL_ERROR,
        "the request '" + ask.topic() + "' threw " + type + " (see that node's log)");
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
  public TimeLimits timeLimits() {
    return timeLimits;
  }

  @Override
  public <Q, R> CompletionStage<ControlOutcome<R>> ask(
      NodeId node, Topic<Q, R> topic, Q request, int millis) {
    return ask(node, topic, request, millis, timeLimits);
  }

  /** Sends a request whose response is ignored. */
  public <Q> void tell(NodeId node, Topic<Q, ?> topic, Q request) {
    shared.peers().ask(node, topic.message(0, request), 0);
  }

  /** Sends a request with other limits, for a timeout that the client has chosen. */
  public <Q, R> CompletionStage<ControlOutcome<R>> ask(
      NodeId node, Topic<Q, R> topic, Q request, int millis, TimeLimits limits) {
    return request(node, topic, request, millis, limits).thenApply(topic::outcomeOf);
  }

  /**
   * Sends a request to all reachable members, including this node, and parses their responses.
   *
   * @param millis how long to wait for each node
   * @param executor parses the responses, and completes the stage
   */
  public <Q, R> CompletionStage<NodeResponses<R>> askAll(
      Topic<Q, R> topic, Q request, int millis, Executor executor) {
    return askEach(members(), topic, request, millis, executor);
  }

  /** Like {@link #askAll}, for some of the members. */
  public <Q, R> CompletionStage<NodeResponses<R>> askEach(
      Set<NodeId> nodes, Topic<Q, R> topic, Q request, int millis, Executor executor) {

    Set<NodeId> members = new TreeSet<>(nodes);
    List<NodeId> asked = members.stream().filter(this::isReachable).toList();
    return Stages.fanOut(asked, node -> request(node, topic, request, millis, timeLimits))
        .thenApplyAsync(
            responses -> {
              SortedMap<String, R> byNode = new TreeMap<>();
              List<MissingNode> missing = new ArrayList<>();
              for (NodeId node : members) {
                ControlOutcome<R> outcome = topic.outcomeOf(responses.get(node));
                if (!asked.contains(node)) {
                  missing.add(new MissingNode(node.value(), MissingNode.Reason.UNREACHABLE));
                } else if (outcome instanceof ControlOutcome.Responded<R> responded) {
                  byNode.put(node.value(), responded.value());
                } else {
                  missing.add(outcome.asMissing(node));
                }
              }
              return new NodeResponses<>(byNode, missing);
            },
            executor);
  }

  private <Q, R> CompletableFuture<PeerMessage.PeerResponse> request(
      NodeId node, Topic<Q, R> topic, Q request, int millis, TimeLimits limits) {
    return new DilatedRequests(shared.peers(), shared.owners(), limits)
        .request(node, id -> topic.message(id, request), millis);
  }
}
