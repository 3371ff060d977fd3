package aitta.simulation.cluster;

import aitta.core.model.NodeId;
import aitta.server.cluster.control.ControlOutcome;
import aitta.server.cluster.control.ControlRequests;
import aitta.server.cluster.control.Topic;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.ControlMessage;
import aitta.server.support.config.TimeLimits;
import aitta.simulation.runtime.Timeline;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Sends administrative requests whose timeouts pass in simulated time, on the node's thread. */
record SimulatedControlRequests(SharedContext shared, Timeline timeline, Executor node)
    implements ControlRequests {
  @Override
  public Set<NodeId> members() {
    return shared.owners().members();
  }

  @Override
  public boolean isReachable(NodeId peer) {
    return shared.owners().isReachable(peer);
  }

  @Override
  public TimeLimits timeLimits() {
    return TimeLimits.DEFAULT;
  }

  @Override
  public <Q, R> CompletionStage<ControlOutcome<R>> ask(
      NodeId peer, Topic<Q, R> topic, Q request, int millis) {
    String document = topic.request().encoder().apply(request);
    CompletableFuture<ControlOutcome<R>> response = new CompletableFuture<>();
    long id = shared.peers().open((from, reply) -> response.complete(topic.outcomeOf(reply)));
    shared.peers().ask(peer, new ControlMessage.ControlRequest(id, topic.name(), document), millis);
    timeline.after(
        millis * 1_000_000L, () -> node.execute(() -> response.complete(topic.outcomeOf(null))));
    return response.whenComplete((any, failure) -> shared.peers().close(id));
  }
}
