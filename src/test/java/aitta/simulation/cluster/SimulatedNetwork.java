package aitta.simulation.cluster;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.Backlog;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.PeerFormat;
import aitta.server.cluster.peer.PeerTransport;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RelayMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.simulation.runtime.Timeline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;

/**
 * A network that delays, reorders, duplicates and loses messages, and whose links can be cut.
 * Forwarded writes are not duplicated, since they would be executed twice. Messages on a cut link
 * are either lost or delivered after its repair. Each link has its own random generator, so that
 * links do not influence each other.
 *
 * <p>Links are infinitely fast unless {@link #limit} gives them a bandwidth.
 */
public final class SimulatedNetwork {
  private record Link(NodeId from, NodeId to) {}

  /** As in Artery, large messages have a connection of their own, so they delay no small ones. */
  private record Connection(Link link, boolean isForLargeMessages) {}

  private static final int LARGE_BYTES = (128 << 10) / ScaledLimits.SIZE_DIVISOR;

  /** A connection drops messages that would wait longer than this in its send queue. */
  private static final long MAX_BACKLOG_NANOS = 20_000_000_000L;

  private static final long MICRO = 1_000;
  private static final long MILLI = 1_000_000;
  private static final int MAX_HELD = 1_000; // per link, like a connection's send queue

  private final Timeline timeline;
  private final long seed;
  private final boolean asBytes;
  private final boolean holds;
  private final long betweenRegionsNanos;
  private final Map<NodeId, String> regions = new HashMap<>();
  private final Map<Link, List<Envelope>> held = new HashMap<>();
  private final BiConsumer<NodeId, Envelope> arrive;
  private final Map<Link, SplittableRandom> links = new HashMap<>();
  private final Set<Link> cut = new HashSet<>();
  private final Map<Link, Long> late = new HashMap<>(); // additional delay in ns
  private final Map<Connection, Long> busyUntil = new HashMap<>(); // in simulated ns
  private long bytesPerSecond; // of each link, or 0 for no limit
  private double loss;
  private double twice;
  private double slow;
  private long slowestNanos = 200 * MILLI;
  public long sent;

  /**
   * Creates a network with no faults.
   *
   * @param asBytes whether messages are serialized and deserialized, as on a real network
   * @param holds whether messages on a cut link are delivered after its repair
   * @param roundTripMillis the additional round-trip time between two regions
   */
  public SimulatedNetwork(
      Timeline timeline,
      long seed,
      boolean asBytes,
      boolean holds,
      long roundTripMillis,
      BiConsumer<NodeId, Envelope> arrive) {
    this.timeline = timeline;
    this.seed = seed;
    this.asBytes = asBytes;
    this.holds = holds;
    this.betweenRegionsNanos = roundTripMillis * MILLI / 2;
    this.arrive = arrive;
  }

  public void place(NodeId node, String region) {
    regions.put(node, region);
  }

  private long distanceNanos(Link link) {
    return Objects.equals(regions.get(link.from()), regions.get(link.to()))
        ? 0
        : betweenRegionsNanos;
  }

  /**
   * Sets the fractions of messages that are lost, duplicated and delayed.
   *
   * @param slowRate the fraction of messages that take up to {@code slowestMillis}
   */
  public void disturb(double lossRate, double twiceRate, double slowRate, long slowestMillis) {
    loss = lossRate;
    twice = twiceRate;
    slow = slowRate;
    slowestNanos = slowestMillis * MILLI;
  }

  public void calm() {
    disturb(0, 0, 0.02, 50);
    List.copyOf(cut).forEach(link -> repair(link.from(), link.to()));
    late.clear();
  }

  public void set(NodeId from, NodeId to, boolean isCut) {
    if (isCut) {
      cut(from, to);
    } else {
      repair(from, to);
    }
  }

  public void cut(NodeId from, NodeId to) {
    cut.add(new Link(from, to));
  }

  public void repair(NodeId from, NodeId to) {
    Link link = new Link(from, to);
    cut.remove(link);
    List<Envelope> waiting = held.remove(link);
    if (waiting != null) {
      waiting.forEach(envelope -> travel(link, envelope, delay(randomOf(link))));
    }
  }

  /** Adds a delay to all messages sent on this link from now on. */
  public void delay(NodeId from, NodeId to, long millis) {
    late.put(new Link(from, to), millis * MILLI);
  }

  /** Sets the bandwidth of each link. Each of a link's two connections gets half of it. */
  public void limit(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Returns the large messages on a link, as {@link PeerTransport#backlog} does. */
  Backlog backlog(NodeId from, NodeId to, long bytes) {
    if (bytes < LARGE_BYTES / 2) {
      return Backlog.NONE;
    }
    long sentAt = busyUntil.getOrDefault(new Connection(new Link(from, to), true), 0L);
    return () -> timeline.now() > sentAt + slowestNanos + distanceNanos(new Link(from, to));
  }

  /**
   * Carries a message of Pekko Cluster or of the membership actors. Such messages are small, so
   * they use no bandwidth.
   *
   * @param arrival runs when the message arrives, unless the message is lost
   */
  void carry(NodeId from, NodeId to, Runnable arrival) {
    Link link = new Link(from, to);
    SplittableRandom random = randomOf(link);
    if (!cut.contains(link) && random.nextDouble() >= loss) {
      timeline.after(
          delay(random) + distanceNanos(link),
          () -> {
            if (!cut.contains(link)) {
              arrival.run();
            }
          });
    }
  }

  public boolean isCut(NodeId from, NodeId to) {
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
    return message instanceof EventualMessage.Forward
        || message instanceof StrongMessage.ForwardToLeader;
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
    byte[] bytes = asBytes || bytesPerSecond > 0 ? PeerFormat.encode(envelope) : null;
    long sentAt = timeline.now();
    if (bytesPerSecond > 0) {
      Connection connection = new Connection(link, bytes.length > LARGE_BYTES);
      long start = Math.max(sentAt, busyUntil.getOrDefault(connection, 0L));
      if (start - sentAt > MAX_BACKLOG_NANOS) {
        return;
      }
      sentAt = start + 2_000 * MILLI * bytes.length / bytesPerSecond;
      busyUntil.put(connection, sentAt);
    }
    timeline.at(
        sentAt + delay + distanceNanos(link),
        () -> {
          if (cut.contains(link)) {
            hold(link, envelope);
          } else {
            arrive.accept(link.to(), asBytes ? PeerFormat.decode(bytes) : envelope);
          }
        });
  }
}
