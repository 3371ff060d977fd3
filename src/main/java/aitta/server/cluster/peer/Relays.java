package aitta.server.cluster.peer;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.RelayMessage;
import aitta.server.support.clock.NodeClock;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes messages around a failed network link. This class is thread-safe.
 *
 * <p>Suppose that the link between A and C fails, and B reaches both. A keeps probing C through
 * other nodes, like the indirect ping of SWIM (Das et al., 2002). While C responds through B, A
 * considers C reachable and sends all messages for C to B, which forwards them. C does the same for
 * A. The layers above therefore never see the partial partition (Alfatafta et al., OSDI 2020).
 *
 * <p>A message passes through at most one relay. That is enough for a node that reaches a majority
 * of a range's owners, because the leader also reaches a majority, and the two majorities share an
 * owner. The relay forwards the envelope unchanged, so the receiver detects a delay in the relay
 * like any other delay.
 */
public final class Relays implements PeerTransport {
  /**
   * The failure detector's view of the links to other nodes. Implementations must be thread-safe.
   */
  public interface Links {
    /** Returns all known nodes, possibly including the local node. */
    Collection<NodeId> nodes();

    /** Returns whether the local node reaches {@code node} without a relay. */
    boolean isDirect(NodeId node);
  }

  /**
   * The relay through which a node is currently reached.
   *
   * @param probedNanos when the latest successful probe through the relay was sent
   */
  private record Path(NodeId relay, long probedNanos) {}

  private enum Tick {
    INSTANCE
  }

  static final Duration PROBE_INTERVAL = Duration.ofMillis(500);

  /**
   * If the current relay has had no successful probe for this long, another working relay replaces
   * it.
   */
  private static final long REPLACE_NANOS = Duration.ofMillis(1_500).toNanos();

  /**
   * A relayed path is dropped after this long without a successful probe. The value is similar to
   * the failure detector's timeout for direct links.
   */
  private static final long EXPIRE_NANOS = Duration.ofSeconds(3).toNanos();

  /** The number of alternative relays to probe in each round, in addition to the relay in use. */
  private static final int CANDIDATES = 3;

  private static final Logger LOG = LoggerFactory.getLogger(Relays.class);

  private final NodeId self;
  private final NodeClock clock;
  private final PeerTransport direct;
  private final Links links;
  private final Consumer<Set<NodeId>> onChange;
  // Modified only while holding this object's lock.
  private final Map<NodeId, Path> paths = new ConcurrentHashMap<>();
  private long round;

  /**
   * Creates a transport that adds relaying to {@code direct}.
   *
   * @param onChange receives the set of nodes that are reachable through a relay whenever it
   *     changes; must not block
   */
  public Relays(
      NodeId self,
      NodeClock clock,
      PeerTransport direct,
      Links links,
      Consumer<Set<NodeId>> onChange) {
    this.self = self;
    this.clock = clock;
    this.direct = direct;
    this.links = links;
    this.onChange = onChange;
  }

  @Override
  public boolean send(NodeId to, Envelope envelope) {
    Path path = paths.get(to);
    return path == null || links.isDirect(to)
        ? direct.send(to, envelope)
        : sendTo(path.relay(), new RelayMessage.Carried(0, to, PeerFormat.encode(envelope)));
  }

  /** Returns the backlog of the first link. The messages on a link that has failed are lost. */
  @Override
  public Backlog backlog(NodeId to, long bytes) {
    Path path = paths.get(to);
    NodeId neighbour = path == null || links.isDirect(to) ? to : path.relay();
    Backlog backlog = direct.backlog(neighbour, bytes);
    return () -> !links.isDirect(neighbour) || backlog.isCleared();
  }

  /**
   * Handles an envelope from the network.
   *
   * @param local receives the messages that are addressed to this node, except relay probes
   * @throws aitta.core.codec.MalformedException if a relayed envelope cannot be decoded
   */
  public void received(Envelope envelope, Consumer<Envelope> local) {
    if (!(envelope.message() instanceof RelayMessage message)) {
      local.accept(envelope);
    } else if (!message.target().equals(self)) {
      if (links.isDirect(message.target())) {
        sendTo(message.target(), message);
      }
    } else {
      switch (message) {
        case RelayMessage.Carried carried -> local.accept(PeerFormat.decode(carried.envelope()));
        case RelayMessage.Probe probe ->
            sendTo(
                envelope.from(),
                new RelayMessage.ProbeResponse(0, self, probe.origin(), probe.sentNanos()));
        case RelayMessage.ProbeResponse response ->
            confirm(response.origin(), new Path(envelope.from(), response.sentNanos()));
      }
    }
  }

  /** Returns the behavior of an actor that periodically probes for relayed paths. */
  public Behavior<?> prober() {
    return Behaviors.<Tick>withTimers(timers -> {
      timers.startTimerWithFixedDelay(Tick.INSTANCE, PROBE_INTERVAL);
      return Behaviors.receiveMessage(tick -> {
        probe();
        return Behaviors.same();
      });
    });
  }

  /**
   * Drops the paths that are broken or no longer needed, and probes each node that is not directly
   * reachable.
   */
  synchronized void probe() {
    long now = clock.nanos();
    if (paths.entrySet().removeIf(entry -> !isUsable(entry.getKey(), entry.getValue(), now))) {
      onChange.accept(Set.copyOf(paths.keySet()));
    }
    List<NodeId> others = links.nodes().stream().filter(node -> !node.equals(self)).toList();
    List<NodeId> neighbours = others.stream().filter(links::isDirect).sorted().toList();
    for (NodeId target : others) {
      if (!neighbours.contains(target)) {
        for (NodeId relay : relaysToTry(target, neighbours)) {
          sendTo(relay, new RelayMessage.Probe(0, self, target, now));
        }
      }
    }
    round++;
  }

  private Set<NodeId> relaysToTry(NodeId target, List<NodeId> neighbours) {
    Set<NodeId> relays = new HashSet<>();
    for (int i = 0; i < Math.min(CANDIDATES, neighbours.size()); i++) {
      relays.add(neighbours.get(Math.floorMod(round * CANDIDATES + i, neighbours.size())));
    }
    Path inUse = paths.get(target);
    if (inUse != null) {
      relays.add(inUse.relay());
    }
    return relays;
  }

  private boolean isUsable(NodeId target, Path path, long nowNanos) {
    long age = nowNanos - path.probedNanos(); // negative for a probe from before a restart
    return age >= 0
        && age < EXPIRE_NANOS
        && links.isDirect(path.relay())
        && !links.isDirect(target);
  }

  /**
   * Records a successful probe. A working relay is not replaced, so that messages stay in order.
   */
  private synchronized void confirm(NodeId target, Path path) {
    if (!isUsable(target, path, clock.nanos())) {
      return;
    }
    Path inUse = paths.get(target);
    if (inUse == null) {
      LOG.warn(
          "Node {} is not directly reachable; relaying through {}. Check the network link",
          target,
          path.relay());
      paths.put(target, path);
      onChange.accept(Set.copyOf(paths.keySet()));
    } else {
      long newerBy = path.probedNanos() - inUse.probedNanos();
      if (newerBy > (path.relay().equals(inUse.relay()) ? 0 : REPLACE_NANOS)) {
        paths.put(target, path);
      }
    }
  }

  /**
   * Sends a relay message over a direct link. The envelope's timestamps are 0, because only {@link
   * Peers} reads them, and relay messages are not passed to that class.
   */
  private boolean sendTo(NodeId neighbour, RelayMessage message) {
    return direct.send(neighbour, new Envelope(self, 0, 0, 0, message));
  }
}
