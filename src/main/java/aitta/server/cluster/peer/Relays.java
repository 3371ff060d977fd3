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
 * Routes messages around a failed link. Safe for use by many threads.
 *
 * <p>Say the link between A and C fails, and B reaches both. A keeps probing C through other nodes,
 * like the indirect ping of SWIM (Das et al., 2002). While C responds through B, A counts C as
 * reachable and sends all messages for C to B, which forwards them. C does the same for A. So the
 * layers above never see the partial partition (Alfatafta et al., OSDI 2020).
 *
 * <p>A message takes at most one relay. That is enough for a node that reaches a majority of a
 * range's owners, because the leader reaches a majority too, and the two majorities share an owner.
 * The relay passes the envelope on unchanged, so the receiver recognizes a message that was delayed
 * in the relay like any other late message.
 */
public final class Relays implements PeerTransport {
  /** What the failure detector says about the other nodes. Must be safe for use by many threads. */
  public interface Links {
    /** All known nodes; may include this one. */
    Collection<NodeId> nodes();

    /** Whether this node reaches another one without a relay. */
    boolean isDirect(NodeId node);
  }

  /**
   * The relay in use for a node.
   *
   * @param probedNanos when the latest successful probe through it was sent
   */
  private record Path(NodeId relay, long probedNanos) {}

  private enum Tick {
    INSTANCE
  }

  static final Duration PROBE_INTERVAL = Duration.ofMillis(500);

  /** Time without a successful probe after which another relay that works is preferred. */
  private static final long REPLACE_NANOS = Duration.ofMillis(1_500).toNanos();

  /** Time without a successful probe after which a path is given up, as in the failure detector. */
  private static final long EXPIRE_NANOS = Duration.ofSeconds(3).toNanos();

  /** Number of relays that are tried in each round, in addition to the one in use. */
  private static final int CANDIDATES = 3;

  private static final Logger LOG = LoggerFactory.getLogger(Relays.class);

  private final NodeId self;
  private final NodeClock clock;
  private final PeerTransport direct;
  private final Links links;
  private final Consumer<Set<NodeId>> onChange;
  private final Map<NodeId, Path> paths = new ConcurrentHashMap<>(); // changed under the lock
  private long round;

  /**
   * @param onChange receives the nodes that are reachable through a relay whenever that set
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

  /**
   * Handles an envelope from the network.
   *
   * @param local receives the messages that are for the rest of this node
   * @throws aitta.core.codec.MalformedException if a carried envelope cannot be decoded
   */
  public void received(Envelope envelope, Consumer<Envelope> local) {
    if (!(envelope.message() instanceof RelayMessage message)) {
      local.accept(envelope);
    } else if (!message.target().equals(self)) {
      if (links.isDirect(message.target())) {
        sendTo(message.target(), message);
      }
    } else if (message instanceof RelayMessage.Carried carried) {
      local.accept(PeerFormat.decode(carried.envelope()));
    } else if (message instanceof RelayMessage.Probe probe) {
      sendTo(
          envelope.from(),
          new RelayMessage.ProbeResponse(0, self, probe.origin(), probe.sentNanos()));
    } else if (message instanceof RelayMessage.ProbeResponse response) {
      confirm(response.origin(), new Path(envelope.from(), response.sentNanos()));
    }
  }

  /** Returns the actor that probes for as long as it runs. */
  public Behavior<?> prober() {
    return Behaviors.<Tick>withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(Tick.INSTANCE, PROBE_INTERVAL);
          return Behaviors.receiveMessage(
              tick -> {
                probe();
                return Behaviors.same();
              });
        });
  }

  /** Drops the paths that are broken or no longer needed, and probes each missing node. */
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

  /** Records a successful probe. A relay that works is kept, so that messages stay in order. */
  private synchronized void confirm(NodeId target, Path path) {
    if (!isUsable(target, path, clock.nanos())) {
      return;
    }
    Path inUse = paths.get(target);
    if (inUse == null) {
      LOG.warn("Node {} does not answer directly; sending through {}", target, path.relay());
      paths.put(target, path);
      onChange.accept(Set.copyOf(paths.keySet()));
    } else {
      long newerBy = path.probedNanos() - inUse.probedNanos();
      if (newerBy > (path.relay().equals(inUse.relay()) ? 0 : REPLACE_NANOS)) {
        paths.put(target, path);
      }
    }
  }

  /** The outer envelope needs no times, because it never reaches {@link Peers}. */
  private boolean sendTo(NodeId neighbour, RelayMessage message) {
    return direct.send(neighbour, new Envelope(self, 0, 0, 0, message));
  }
}
