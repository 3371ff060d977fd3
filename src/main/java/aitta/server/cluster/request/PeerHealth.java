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
import org.jspecify.annotations.Nullable;

/**
 * Tracks the recent response times of other nodes. A node that failed to respond in time is
 * contacted last until it responds again, although one request per second still probes it. A single
 * slow request therefore changes the routing, whereas the failure detector needs seconds. This
 * class is thread-safe.
 */
public final class PeerHealth {
  private static final class Peer {
    volatile double p99Micros = 10_000;
    volatile boolean silent;
    volatile @Nullable Long ledNanos; // when the peer last responded as a Raft leader, or null
    final AtomicLong triedNanos = new AtomicLong(); // when the peer last timed out or was probed

    /**
     * Updates the moving estimate of the 99th percentile of the latency. A higher sample raises the
     * estimate by 99 % of a step, and a lower sample reduces it by 1 % of a step. A step is a
     * quarter of the estimate.
     */
    synchronized void sample(long micros) {
      double step = p99Micros / 4;
      double change = micros > p99Micros ? step * QUANTILE : -step * (1 - QUANTILE);
      p99Micros = Math.max(100, p99Micros + change);
    }
  }

  /**
   * The time since which a range has had too few caught-up owners to form a read quorum.
   *
   * @param epoch the epoch of the range's replica set at that time
   */
  private record CatchingUp(int epoch, long sinceNanos) {}

  private static final double QUANTILE = 0.99;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long SOON_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Map<NodeId, Peer> peers = new ConcurrentHashMap<>();
  private final Map<Integer, CatchingUp> catchingUp = new ConcurrentHashMap<>(); // keyed by range
  private final RandomGenerator random;

  public PeerHealth(RandomGenerator random) {
    this.random = random;
  }

  public void answered(NodeId node, long micros) {
    peer(node).sample(micros);
    answered(node);
  }

  /** Marks a node as responsive without recording a latency sample. */
  public void answered(NodeId node) {
    Peer peer = peers.get(node);
    if (peer != null) {
      peer.silent = false;
    }
  }

  /** Records that a node responded to a request sent to it as the leader of a range. */
  public void answeredAsLeader(NodeId node, long nowNanos) {
    peer(node).ledNanos = nowNanos;
    answered(node);
  }

  /** Returns whether the node has responded as the leader of a range after {@code sinceNanos}. */
  public boolean hasAnsweredAsLeader(NodeId node, long sinceNanos) {
    Long last = peer(node).ledNanos;
    return last != null && last - sinceNanos > 0;
  }

  /** Records that a node has not responded within its usual response time. */
  public void silent(NodeId node, long nowNanos) {
    Peer peer = peer(node);
    peer.triedNanos.set(nowNanos);
    peer.silent = true;
  }

  /** Returns whether the node failed to respond to the last request. */
  public boolean isSilent(NodeId node) {
    Peer peer = peers.get(node);
    return peer != null && peer.silent;
  }

  /**
   * Returns whether to prefer other nodes to an unresponsive peer. Once per second it returns
   * false, so that one request probes the peer.
   */
  private static boolean isAvoided(@Nullable Peer peer, long nowNanos) {
    if (peer == null || !peer.silent) {
      return false;
    }
    long tried = peer.triedNanos.get();
    return nowNanos - tried < RETRY_NANOS || !peer.triedNanos.compareAndSet(tried, nowNanos);
  }

  /**
   * Returns the highest estimated p99 latency among {@code nodes}, in microseconds. A response that
   * takes longer is considered overdue.
   */
  public long usualMicros(Collection<NodeId> nodes) {
    long most = 0;
    for (NodeId node : nodes) {
      Peer peer = peers.get(node);
      if (peer != null) {
        most = Math.max(most, (long) peer.p99Micros);
      }
    }
    return most;
  }

  /**
   * Returns the order in which to contact nodes: {@code first}, then the others in random order to
   * spread the load. Unresponsive nodes come last.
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
    List<NodeId> order = new ArrayList<>(ranked.size());
    ranked.forEach(one -> order.add(one.node()));
    return order;
  }

  /**
   * Returns whether a request should wait for the owners of a range to catch up on missed writes.
   * After a handoff, the new owner needs less than a second, but an owner that lost its disk may
   * need hours. This method therefore returns true only during the first two seconds after it is
   * first called for the range and replica set epoch.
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
}
