package aitta.core.ring;

import aitta.core.model.KeyRange;
import aitta.core.model.NodeId;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Computes which nodes should own each range. The result is a pure function of the members, the
 * number of ranges (Q) and the replication factor (N), so every node computes the same placement.
 * The package documentation describes its properties.
 */
public final class Placement {
  /** The highest supported replication factor (N). */
  public static final int MAX_REPLICAS = 16;

  private final int ranges;
  private final RingMember[] members;
  private final int wanted;
  private final NodeTokens[] tokens;
  private final int[] zones;
  private final FairShares fair;

  private Placement(Collection<RingMember> members, int ranges, int replicas) {
    this.ranges = ranges;
    this.members =
        members.stream().sorted(Comparator.comparing(RingMember::id)).toArray(RingMember[]::new);
    this.wanted = Math.min(replicas, members.size());
    this.tokens =
        Arrays.stream(this.members)
            .map(m -> new NodeTokens(m.id(), ranges))
            .toArray(NodeTokens[]::new);
    this.zones = zones(this.members);
    double[] weights = Arrays.stream(this.members).mapToDouble(RingMember::weight).toArray();
    this.fair = new FairShares(ranges, wanted, weights, zones);
  }

  /**
   * Computes the owners of every range in preference order, the primary first.
   *
   * @param members the members, in any order
   * @param ranges the number of ranges (Q), a power of two from 16 to 65,536
   * @param replicas the replication factor (N), 1 to 16
   * @return for each range, min(N, members) distinct nodes in as many different zones as possible
   * @throws IllegalArgumentException if an argument is out of bounds or two members have the same
   *     id
   */
  public static List<List<NodeId>> owners(
      Collection<RingMember> members, int ranges, int replicas) {
    KeyRange.checkCount(ranges);
    checkReplicas(replicas);
    if (members.stream().map(RingMember::id).distinct().count() != members.size()) {
      throw new IllegalArgumentException("two members of the ring have the same id: " + members);
    }
    return new Placement(members, ranges, replicas).owners();
  }

  /**
   * Validates a replication factor.
   *
   * @throws IllegalArgumentException unless {@code replicas} is from 1 to {@link #MAX_REPLICAS}
   */
  static void checkReplicas(int replicas) {
    if (replicas < 1 || replicas > MAX_REPLICAS) {
      throw new IllegalArgumentException(
          "the number of replicas must be from 1 to " + MAX_REPLICAS + ", not " + replicas);
    }
  }

  private List<List<NodeId>> owners() {
    Candidates near = Candidates.of(tokens, fair.rates(), zones, ranges, wanted, fair.extras());
    int[][] owners =
        new BoundedMatching(
                wanted, fair.extras(), zones, fair.bounds(), near.nodes(), near.distances(), true)
            .solve();
    putInOrder(owners);
    return Arrays.stream(owners)
        .map(nodes -> Arrays.stream(nodes).mapToObj(v -> members[v].id()).toList())
        .toList();
  }

  /**
   * Puts the owners of each range into preference order. The owners are first sorted by their
   * {@linkplain NodeTokens token rank}, divided by the number of ranges that they should own. Then
   * one owner is moved to the front as the primary. It is chosen so that every node is the primary
   * of about 1/n of the ranges that it owns.
   */
  private void putInOrder(int[][] owners) {
    if (wanted < 2) {
      return;
    }
    int[] load = new int[members.length];
    double[][] distances = new double[ranges][wanted];
    for (int range = 0; range < ranges; range++) {
      sortByNeed(range, owners[range], distances[range]);
      Arrays.stream(owners[range]).forEach(v -> load[v]++);
    }
    int[] bounds = Arrays.stream(load).map(this::primariesAtMost).toArray();
    int[][] primaries = new BoundedMatching(1, 0, zones, bounds, owners, distances, false).solve();
    for (int range = 0; range < ranges; range++) {
      moveToFront(owners[range], primaries[range][0]);
    }
  }

  private void sortByNeed(int range, int[] owners, double[] distances) {
    for (int i = 0; i < wanted; i++) {
      int node = owners[i];
      double distance = tokens[node].scaledRank(range) * ranges / fair.share(node);
      int at = i;
      for (; at > 0 && distances[at - 1] > distance; at--) {
        owners[at] = owners[at - 1];
        distances[at] = distances[at - 1];
      }
      owners[at] = node;
      distances[at] = distance;
    }
  }

  /**
   * Returns the maximum number of ranges for which a node that owns {@code load} ranges may be the
   * primary. The bound allows 10 % more than an even share, so that primaries seldom change. It is
   * at least the even share rounded up, so that a solution always exists.
   */
  private int primariesAtMost(int load) {
    return Math.max((load + wanted - 1) / wanted, (int) (1.1 * load / wanted));
  }

  private static void moveToFront(int[] nodes, int first) {
    int at =
        IntStream.range(0, nodes.length).filter(i -> nodes[i] == first).findFirst().orElseThrow();
    System.arraycopy(nodes, 0, nodes, 1, at);
    nodes[0] = first;
  }

  private static int[] zones(RingMember[] members) {
    Map<String, Integer> numbers = new HashMap<>();
    return Arrays.stream(members)
        .mapToInt(m -> numbers.computeIfAbsent(m.zone(), zone -> numbers.size()))
        .toArray();
  }
}
