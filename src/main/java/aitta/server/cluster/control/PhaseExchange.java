package aitta.server.cluster.control;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.Peer;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.peer.Phases;
import aitta.server.cluster.peer.message.PeerMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Keeps the {@link Phases} up to date. Two nodes exchange their phases when one of them changes,
 * and periodically unless both are serving. A lost or reordered message is therefore corrected, and
 * a healthy cluster sends nothing. This class is thread-safe.
 */
public final class PhaseExchange {
  /** The time between two calls of {@link #tick}. */
  public static final Duration INTERVAL = Duration.ofMillis(500);

  private static final Topic<Announcement, Announcement> TOPIC =
      Topic.json("phase", Announcement.class, Announcement.class);

  private record Announcement(String node, Phase phase) {}

  private final Peers peers;
  private final Phases phases;
  private final long maxSilenceNanos;
  // All requests share an id, so nothing piles up for a silent peer. It is 0 while all nodes serve.
  private long requestId;
  private volatile Map<NodeId, Long> reachable = Map.of(); // each peer with its number of starts

  /**
   * Registers the handler for other nodes' requests.
   *
   * @param onChange is called with each node whose phase has changed, and must not block
   */
  public PhaseExchange(Peers peers, ControlPlane control, Consumer<NodeId> onChange) {
    this.peers = peers;
    phases = peers.phases();
    maxSilenceNanos = control.timeLimits().whileReachable(Peers.SUSPECT_AFTER).toNanos();

    control.on(
        TOPIC,
        received -> {
          phases.noticedBy(learn(received)); // Requests go only to reachable peers.
          return CompletableFuture.completedStage(announcement());
        });
    phases.listen(
        node -> {
          if (node.equals(peers.self())) {
            reachable.keySet().forEach(this::exchange);
          }
          onChange.accept(node);
        },
        this::onSuspicion);
  }

  /** Forgets the phase of each peer that is unreachable, has returned or has restarted. */
  public void viewChanged(ClusterView view) {
    Map<NodeId, Long> before = reachable;
    Map<NodeId, Peer> others = new TreeMap<>(view.peers());
    others.remove(peers.self());
    Map<NodeId, Long> now = new TreeMap<>();
    others.values().stream()
        .filter(Peer::reachable)
        .forEach(peer -> now.put(peer.id(), peer.start()));
    reachable = now;
    for (NodeId peer : others.keySet()) {
      Long start = now.get(peer);
      if (start == null || !start.equals(before.get(peer))) {
        forget(peer);
      }
    }
    for (NodeId node : new TreeMap<>(phases.notServing()).keySet()) {
      if (!others.containsKey(node) && !node.equals(peers.self())) {
        phases.set(node, Phase.SERVING); // This deletes the entry of a former member.
      }
    }
  }

  /** Sends at most one request to each peer. */
  public void tick() {
    List<NodeId> due =
        reachable.keySet().stream()
            .filter(peer -> !phases.isServing(peer) || phases.own() != Phase.SERVING)
            .toList();
    due.forEach(this::exchange);
    if (due.isEmpty()) {
      closeRequestId();
    }
  }

  private synchronized long openRequestId() {
    if (requestId == 0) {
      requestId = peers.open(this::onResponse);
    }
    return requestId;
  }

  private synchronized void closeRequestId() {
    peers.close(requestId);
    requestId = 0;
  }

  /** A node that still sends any message is slow, not frozen, and keeps its phase. */
  private void onSuspicion(NodeId node) {
    if (reachable.containsKey(node)
        && phases.of(node) != Phase.UNKNOWN
        && peers.silentNanos(node) >= maxSilenceNanos) {
      forget(node);
    }
  }

  private void forget(NodeId peer) {
    phases.set(peer, Phase.UNKNOWN);
    if (reachable.containsKey(peer)) {
      exchange(peer);
    }
  }

  private void exchange(NodeId peer) {
    peers.ask(peer, TOPIC.message(openRequestId(), announcement()), 0);
  }

  private Announcement announcement() {
    return new Announcement(peers.self().value(), phases.own());
  }

  private void onResponse(NodeId from, PeerMessage.PeerResponse response) {
    ControlOutcome<Announcement> outcome = TOPIC.outcomeOf(response);
    if (outcome instanceof ControlOutcome.Responded<Announcement> responded) {
      learn(responded.value());
    } else if (outcome instanceof ControlOutcome.Unsupported<Announcement>) {
      phases.set(from, Phase.SERVING); // Release 2.0.0 has no phases.
      phases.noticedBy(from);
    }
  }

  private NodeId learn(Announcement received) {
    NodeId sender = new NodeId(received.node());
    phases.set(sender, received.phase());
    return sender;
  }
}
