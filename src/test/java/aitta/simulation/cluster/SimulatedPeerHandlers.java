package aitta.simulation.cluster;

import aitta.core.model.NodeId;
import aitta.core.raft.Message;
import aitta.server.cluster.control.ControlPlane;
import aitta.server.cluster.peer.LocalHandlers;
import aitta.server.cluster.peer.message.ControlMessage;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.FeedMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.store.PeerRequests;
import aitta.server.strong.table.RaftMessages;
import aitta.testing.DirectRef;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Handles a node's incoming peer requests with the production handlers, after applying message loss
 * and the run's {@link aitta.simulation.bug.BugHooks}.
 */
final class SimulatedPeerHandlers implements LocalHandlers {
  private final SimulatedNode node;
  private final SimulatedCluster cluster;
  private final BooleanSupplier dead;
  private SimulatedListings listings; // null in runs without listings
  private ControlPlane control; // null in runs in which no node sends it requests
  private final PeerRequests all = new PeerRequests();

  SimulatedPeerHandlers(SimulatedNode node, SimulatedCluster cluster, BooleanSupplier dead) {
    this.node = node;
    this.cluster = cluster;
    this.dead = dead;
  }

  /** Sets the components that handle requests. Must be called exactly once. */
  void by(PeerRequests.DataParts parts, SimulatedListings lists) {
    listings = lists;
    all.open(parts, this::answerOther);
  }

  void by(ControlPlane plane) {
    control = plane;
  }

  private void answerOther(
      NodeId from,
      PeerMessage.PeerRequest request,
      long deadlineNanos,
      ActorRef<PeerMessage.PeerResponse> reply) {
    if (request instanceof FeedMessage.Watch watch) {
      node.process().watchers().answer(from, watch, reply);
    } else if (request instanceof ControlMessage.ControlRequest ask) {
      control.answer(ask, reply);
    } else if (listings != null) {
      listings.answer(from, request, deadlineNanos, reply);
    }
  }

  /**
   * Whether this request is a replica write that the node must drop to simulate message loss. The
   * {@link aitta.simulation.check.WriteLedger} still records the version as sent, since it may
   * arrive later as a hint.
   */
  private boolean isLostVersion(PeerMessage.PeerRequest request) {
    return request instanceof EventualMessage.Store
        && cluster.timeline().now() < node.losesVersionsUntil;
  }

  private boolean isLost(PeerMessage.PeerRequest request) {
    return cluster.timeline().now() < node.losesEntriesUntil
        && request instanceof StrongMessage.RaftPayload ofLog
        && RaftMessages.of(ofLog).body() instanceof Message.Append append
        && !append.entries().isEmpty();
  }

  @Override
  public void answer(
      NodeId from,
      PeerMessage.PeerRequest asked,
      long deadlineNanos,
      ActorRef<PeerMessage.PeerResponse> replied) {
    if (dead.getAsBoolean() || isLost(asked)) {
      return;
    }
    long delay = cluster.trigger().delayOf(asked);
    if (delay > 0) {
      cluster
          .timeline()
          .after(delay, () -> node.run(() -> answer(from, asked, deadlineNanos, replied)));
      return;
    }
    cluster.onRequest(node, asked);
    PeerMessage.PeerRequest request = cluster.bug().rewriteRequest(node, from, asked, replied);
    if (request != null
        && !isLostVersion(request)
        && !cluster.trigger().drops(from, node.id, request)) {
      all.answer(
          from,
          request,
          cluster.bug().deadline(request, deadlineNanos),
          DirectRef.of(answer -> {
            if (!dead.getAsBoolean()) {
              cluster.onResponse(node, from, request, answer);
              replied.tell(cluster.bug().rewriteResponse(node, from, request, answer));
            }
          }));
    }
  }
}
