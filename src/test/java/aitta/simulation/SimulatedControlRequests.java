package aitta.simulation;

import aitta.core.model.NodeId;
import aitta.server.cluster.control.ControlRequests;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.ControlMessage;
import aitta.server.support.config.TimeFactor;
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
  public TimeFactor timeFactor() {
    return TimeFactor.ONE;
  }

  @Override
  public CompletionStage<String> ask(NodeId peer, String topic, String document, int millis) {
    CompletableFuture<String> response = new CompletableFuture<>();
    long id =
        shared
            .peers()
            .open(
                (from, reply) ->
                    response.complete(
                        reply instanceof ControlMessage.ControlResponse sent
                            ? sent.document()
                            : null));
    shared.peers().ask(peer, new ControlMessage.ControlRequest(id, topic, document), millis);
    timeline.after(millis * 1_000_000L, () -> node.execute(() -> response.complete(null)));
    return response.whenComplete((any, failure) -> shared.peers().close(id));
  }
}
