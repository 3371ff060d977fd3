package aitta.simulation;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.PeerFormat;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RelayMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;

/**
 * A network that delays, reorders, duplicates and loses messages, and whose links can be cut.
 * Forwarded writes are not duplicated, since they would be executed twice. Messages on a cut link
 * are either lost or delivered after its repair. Each link has its own random generator, so that
 * links do not influence each other.
 */
final class SimulatedNetwork {
  private record Link(NodeId from, NodeId to) {}

  private static final long MICRO = 1_000;
  private static final long MILLI = 1_000_000;
  private static final int MAX_HELD = 1_000; // per link, like a connection's send queue

  private final Timeline timeline;
  private final long seed;
  private final boolean asBytes;
  private final boolean holds;
  private final Map<Link, List<Envelope>> held = new HashMap<>();
  private final BiConsumer<NodeId, Envelope> arrive;
  private final Map<Link, SplittableRandom> links = new HashMap<>();
  private final Set<Link> cut = new HashSet<>();
  private final Map<Link, Long> late = new HashMap<>(); // additional delay in ns
  private double loss;
  private double twice;
  private double slow;
  private long slowestNanos = 200 * MILLI;
  long sent;

  /**
   * Creates a network with no faults.
   *
   * @param asBytes whether messages are serialized and deserialized, as on a real network
   * @param holds whether messages on a cut link are delivered after its repair
   */
  SimulatedNetwork(
      Timeline timeline,
      long seed,
      boolean asBytes,
      boolean holds,
      BiConsumer<NodeId, Envelope> arrive) {
    this.timeline = timeline;
    this.seed = seed;
    this.asBytes = asBytes;
    this.holds = holds;
    this.arrive = arrive;
  }

  /**
   * Sets the fractions of messages that are lost, duplicated and delayed.
   *
   * @param slowRate the fraction of messages that take up to {@code slowestMillis}
   */
  void disturb(double lossRate, double twiceRate, double slowRate, long slowestMillis) {
    loss = lossRate;
    twice = twiceRate;
    slow = slowRate;
    slowestNanos = slowestMillis * MILLI;
  }

  void calm() {
    disturb(0, 0, 0.02, 50);
    List.copyOf(cut).forEach(link -> repair(link.from(), link.to()));
    late.clear();
  }

  void set(NodeId from, NodeId to, boolean isCut) {
    if (isCut) {
      cut(from, to);
    } else {
      repair(from, to);
    }
  }

  void cut(NodeId from, NodeId to) {
    cut.add(new Link(from, to));
  }

  void repair(NodeId from, NodeId to) {
    Link link = new Link(from, to);
    cut.remove(link);
    List<Envelope> waiting = held.remove(link);
    if (waiting != null) {
      waiting.forEach(envelope -> travel(link, envelope, delay(randomOf(link))));
    }
  }

  /** Adds a delay to all messages sent on this link from now on. */
  void delay(NodeId from, NodeId to, long millis) {
    late.put(new Link(from, to), millis * MILLI);
  }

  boolean isCut(NodeId from, NodeId to) {
    return cut.contains(new Link(from, to));
  }

  void send(NodeId to, Envelope envelope) {
    sent++;
    Link link = new Link(envelope.from(), to);
    SplittableRandom random = randomOf(link);
    double draw = random.nextDouble();
    long first = delay(random) + late.getOrDefault(link, 0L);
    if (cut.contains(link)) {
      hold(link, envelope);
    } else if (draw >= loss) {
      travel(link, envelope, first);
      if (draw > 1 - twice && !isDoneTwice(envelope.message())) {
        travel(link, envelope, delay(random));
      }
    }
  }

  private static boolean isDoneTwice(PeerMessage message) {
    if (message instanceof RelayMessage.Carried carried) {
      return isDoneTwice(PeerFormat.decode(carried.envelope()).message());
    }
    return message instanceof PeerMessage.Forward || message instanceof PeerMessage.ForwardToLeader;
  }

  private SplittableRandom randomOf(Link link) {
    return links.computeIfAbsent(
        link, l -> new SplittableRandom(seed ^ 31L * l.from().hashCode() + l.to().hashCode()));
  }

  private void hold(Link link, Envelope envelope) {
    if (holds) {
      List<Envelope> waiting = held.computeIfAbsent(link, l -> new ArrayList<>());
      if (waiting.size() < MAX_HELD) {
        waiting.add(envelope);
      }
    }
  }

  private long delay(SplittableRandom random) {
    return random.nextDouble() < slow
        ? random.nextLong(MILLI, slowestNanos + MILLI + 1)
        : random.nextLong(100 * MICRO, 3 * MILLI);
  }

  private void travel(Link link, Envelope envelope, long delay) {
    byte[] bytes = asBytes ? PeerFormat.encode(envelope) : null;
    timeline.after(
        delay,
        () -> {
          if (cut.contains(link)) {
            hold(link, envelope);
          } else {
            arrive.accept(link.to(), asBytes ? PeerFormat.decode(bytes) : envelope);
          }
        });
  }
}
