package aitta.scale;

import aitta.core.model.NodeId;
import aitta.core.ring.Moves;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.core.ring.RingFormat;
import aitta.core.ring.RingMember;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.PeerFormat;
import aitta.server.cluster.peer.message.NodeReport;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures the costs of a ring of a given size, using the production code.
 *
 * @param fullest the highest number of ranges on one node, divided by the mean
 * @param moved the number of replicas that move when one node joins the cluster
 * @param leastMoved the minimum possible number of moves, which is the number of replicas that the
 *     new node must receive
 * @param ringBytes the size of the encoded ring
 * @param replicaSetMillis the time to update the ring with the new owners of one range
 * @param reportBytes the size of the status report that each node sends to every other node every
 *     two seconds
 * @param fallbackSkew the number of hints on the busiest fallback node, divided by the mean, while
 *     one of three zones is down
 */
record RingStatistics(
    int nodes,
    int ranges,
    double computeMillis,
    double fullest,
    double joinMillis,
    int moved,
    double leastMoved,
    int ringBytes,
    double encodeMillis,
    double decodeMillis,
    double replicaSetMillis,
    int reportBytes,
    double fallbackSkew) {
  static final int REPLICAS = 3;
  private static final int ZONES = 3;
  private static final int REPETITIONS = 3;
  private static final int MAX_RANGES_CHECKED = 4096;

  private record Timed<T>(T result, double millis) {}

  /** Runs {@code what} a few times and returns its result with the lowest CPU time measured. */
  private static <T> Timed<T> timed(Supplier<T> what) {
    ThreadMXBean processor = ManagementFactory.getThreadMXBean();
    long least = Long.MAX_VALUE;
    T result = null;
    for (int i = 0; i < REPETITIONS; i++) {
      long start = processor.getCurrentThreadCpuTime();
      result = what.get();
      least = Math.min(least, processor.getCurrentThreadCpuTime() - start);
    }
    return new Timed<>(result, least / 1e6);
  }

  private static RingMember member(int number) {
    return new RingMember(new NodeId("node-" + number), "zone-" + number % ZONES, 1);
  }

  static RingStatistics of(int nodes, int ranges) {
    List<RingMember> members = IntStream.range(0, nodes).mapToObj(RingStatistics::member).toList();
    Timed<Ring> made = timed(() -> Ring.create("scale", members, ranges, REPLICAS));
    Ring ring = made.result();
    Ring joined = ring.withMember(member(nodes));
    Timed<List<List<NodeId>>> target = timed(() -> ring.withMember(member(nodes)).target());
    Timed<byte[]> encoded = timed(() -> RingFormat.encode(ring));
    Timed<Ring> decoded = timed(() -> RingFormat.decode(encoded.result()));
    if (!decoded.result().equals(ring)) {
      throw new IllegalStateException("a decoded ring differs from the encoded one");
    }
    ReplicaSet next = new ReplicaSet(0, 2, ring.replicaSetOf(0).owners());
    Timed<Ring> taken = timed(() -> ring.withReplicaSets(next));
    return new RingStatistics(
        nodes,
        ranges,
        made.millis(),
        fullestOf(ring),
        target.millis(),
        Moves.between(ring, joined).size(),
        (double) ranges * REPLICAS / (nodes + 1),
        encoded.result().length,
        encoded.millis(),
        decoded.millis(),
        taken.millis(),
        sizeOfReport(),
        fallbackSkewOf(ring));
  }

  private static double fullestOf(Ring ring) {
    Map<NodeId, Integer> owned = new HashMap<>();
    ring.replicaSets().forEach(list -> list.owners().forEach(o -> owned.merge(o, 1, Integer::sum)));
    double mean = (double) ring.ranges() * REPLICAS / ring.members().size();
    return owned.values().stream().mapToInt(Integer::intValue).max().orElse(0) / mean;
  }

  private static int sizeOfReport() {
    NodeReport report =
        new NodeReport(
            0, 1_000_000, 1L << 36, Map.of(), Map.of(), 0, false, 0, List.of(), 0, "", "", 0, 0, 0,
            List.of(), 0, 0, 0, Map.of());
    return PeerFormat.encode(new Envelope(new NodeId("node-1"), 1L << 40, 1L << 40, 0, report))
        .length;
  }

  private static double fallbackSkewOf(Ring ring) {
    Set<NodeId> down =
        ring.members().values().stream()
            .filter(one -> one.zone().equals("zone-0"))
            .map(RingMember::id)
            .collect(Collectors.toSet());
    int step = Math.max(1, ring.ranges() / MAX_RANGES_CHECKED);
    Map<NodeId, Integer> hints = new HashMap<>();
    int all = 0;
    for (int range = 0; range < ring.ranges(); range += step) {
      long away = ring.replicaSetOf(range).owners().stream().filter(down::contains).count();
      List<NodeId> fallbacks = ring.fallbacks(ring.replicaSetOf(range), down);
      for (int i = 0; i < Math.min(away, fallbacks.size()); i++) {
        hints.merge(fallbacks.get(i), 1, Integer::sum);
        all++;
      }
    }
    double mean = (double) all / (ring.members().size() - down.size());
    return all == 0
        ? 1
        : hints.values().stream().mapToInt(Integer::intValue).max().orElse(0) / mean;
  }
}
