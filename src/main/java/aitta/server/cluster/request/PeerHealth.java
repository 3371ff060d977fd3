package aitta.server.cluster.request;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * Recent response times of other nodes. A node that left a request unanswered is asked last until
 * it answers again; one request a second still tries it. Reacts within one request, where the
 * failure detector needs seconds. Safe for use by many threads.
 */
public final class PeerHealth {
  private static final class Peer {
    final UsualLatency latency = new UsualLatency(10_000);
    volatile boolean silent;
    volatile Long ledNanos; // time of its last answer as a leader; null for none
    final AtomicLong triedNanos = new AtomicLong(); // time of the last timeout or trial
  }

  /**
   * Range with too few owners that have caught up.
   *
   * @param epoch of its replica set then
   */
  private record CatchingUp(int epoch, long sinceNanos) {}

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long SOON_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Map<NodeId, Peer> peers = new ConcurrentHashMap<>();
  private final Map<Integer, CatchingUp> catchingUp = new ConcurrentHashMap<>(); // by range
  private final RandomGenerator random;

  public PeerHealth(RandomGenerator random) {
    this.random = random;
  }

  public void answered(NodeId node, long micros) {
    Peer peer = peer(node);
    synchronized (peer.latency) {
      peer.latency.sample(micros);
    }
    answered(node);
  }

  /** Records an answer without a meaningful time. */
  public void answered(NodeId node) {
    Peer peer = peers.get(node);
    if (peer != null) {
      peer.silent = false;
    }
  }

  /** Records an answer of a node that was asked as the leader of a range. */
  public void answeredAsLeader(NodeId node, long nowNanos) {
    peer(node).ledNanos = nowNanos;
    answered(node);
  }

  /** Whether a node has given such an answer after a time. */
  public boolean hasAnsweredAsLeader(NodeId node, long sinceNanos) {
    Long last = peer(node).ledNanos;
    return last != null && last - sinceNanos > 0;
  }

  /** Records that a node has not answered in its usual time. */
  public void silent(NodeId node, long nowNanos) {
    Peer peer = peer(node);
    peer.triedNanos.set(nowNanos);
    peer.silent = true;
  }

  /** Whether a node has left its last request unanswered. */
  public boolean isSilent(NodeId node) {
    Peer peer = peers.get(node);
    return peer != null && peer.silent;
  }

  /** Whether to prefer other nodes now. */
  private static boolean isAvoided(Peer peer, long nowNanos) {
    if (peer == null || !peer.silent) {
      return false;
    }
    long tried = peer.triedNanos.get();
    return nowNanos - tried < RETRY_NANOS || !peer.triedNanos.compareAndSet(tried, nowNanos);
  }

  /** Usual response time of the slowest of {@code nodes}, in µs; an answer is overdue after it. */
  public long usualMicros(Collection<NodeId> nodes) {
    long most = 0;
    for (NodeId node : nodes) {
      Peer peer = peers.get(node);
      if (peer != null) {
        synchronized (peer.latency) {
          most = Math.max(most, peer.latency.p99Micros());
        }
      }
    }
    return most;
  }

  /**
   * Orders nodes for a request: {@code first}, then the others at random to spread the load,
   * unresponsive ones last.
   */
  public List<NodeId> order(Collection<NodeId> nodes, NodeId first, long nowNanos) {
    record Ranked(NodeId node, long rank) {}
    List<Ranked> ranked = new ArrayList<>(nodes.size());
    for (NodeId node : nodes) {
      long rank = node.equals(first) ? -1 : random.nextInt(1 << 20);
      boolean avoided = isAvoided(peers.get(node), nowNanos);
      ranked.add(new Ranked(node, rank + (avoided ? 1L << 32 : 0)));
    }
    ranked.sort(Comparator.comparingLong(Ranked::rank));
    return ranked.stream().map(Ranked::node).toList();
  }

  /**
   * Whether owners of the range that are catching up may finish within moments. A new owner lacks
   * little and needs less than a second, but one that lost its data may need hours. So this is true
   * only for two seconds after the first call for an epoch.
   */
  public boolean mayCatchUpSoon(int range, int epoch, long nowNanos) {
    CatchingUp first =
        catchingUp.compute(
            range,
            (r, known) ->
                known != null && known.epoch() >= epoch ? known : new CatchingUp(epoch, nowNanos));
    return nowNanos - first.sinceNanos() < SOON_NANOS;
  }

  private Peer peer(NodeId node) {
    return peers.computeIfAbsent(node, n -> new Peer());
  }

  /**
   * Estimate of the 99th percentile of a latency, in µs, that follows change. A sample above it
   * raises it by a step, one below lowers it by a ninety-ninth of a step; steps are a quarter of
   * the estimate. For one thread.
   */
  private static final class UsualLatency {
    private static final double STEP = 0.25;
    private static final double QUANTILE = 0.99;

    private double micros;

    UsualLatency(long initialMicros) {
      this.micros = initialMicros;
    }

    void sample(long sampleMicros) {
      double step = micros * STEP;
      micros += sampleMicros > micros ? step * QUANTILE : -step * (1 - QUANTILE);
      micros = Math.max(100, micros);
    }

    long p99Micros() {
      return (long) micros;
    }
  }
}
