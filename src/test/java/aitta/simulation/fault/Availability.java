package aitta.simulation.fault;

import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.simulation.check.Check;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.scenario.Option;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Injects the network and disk faults under which requests must still succeed, and verifies that
 * the requests do succeed. A plan that contains one of these faults contains no other fault.
 */
public final class Availability {
  /** How long each fault lasts, unless the plan ends earlier. */
  public static final long FAULT_MILLIS = 16_000;

  private static final long MILLI = 1_000_000;

  /**
   * Time that nodes have to route around a failed link. After that, requests must succeed again.
   */
  private static final long BYPASSED_NANOS = 10_000 * MILLI;

  /**
   * An availability requirement: every request that {@code covers} matches must succeed within
   * {@code maxNanos}, or {@code check} fails.
   */
  private record Requirement(
      Check check, BiPredicate<SimulatedNode, Request> covers, long maxNanos) {
    Requirement(Check check, BiPredicate<SimulatedNode, Request> covers) {
      this(check, covers, Long.MAX_VALUE);
    }
  }

  private final SimulatedCluster cluster;
  private Requirement requirement; // null while no requirement is in force

  public Availability(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Registers a request that a client is sending. Returns a callback that checks the outcome, if
   * the request is required to succeed.
   */
  public Consumer<Outcome> onRequest(SimulatedNode node, Request request) {
    if (cluster.has(Option.PLANNED_WORK)) {
      return cluster.plannedWork().onRequest(node, request);
    }
    Requirement active = requirement;
    if (active == null || !active.covers().test(node, request)) {
      return outcome -> {};
    }
    long begunNanos = cluster.timeline().now();
    return outcome -> {
      long nanos = cluster.timeline().now() - begunNanos;
      if (requirement == active) {
        cluster
            .audit()
            .require(
                active.check(),
                isServed(outcome) && nanos <= active.maxNanos(),
                () ->
                    node.id
                        + " ended a request for "
                        + request.key()
                        + " after "
                        + nanos / MILLI
                        + " ms: "
                        + outcome);
      }
    };
  }

  public static boolean isServed(Outcome outcome) {
    return outcome instanceof Outcome.ReadDone
        || outcome instanceof Outcome.WriteDone
        || outcome instanceof Outcome.CommandsDone;
  }

  /**
   * Cuts random links in one or both directions, but leaves every node a direct link to a majority
   * of the owners. Sometimes one non-owner also reports all other nodes as unreachable, as an
   * overloaded node would.
   */
  void cutLinks(int range, SplittableRandom random) {
    List<SimulatedNode> nodes = cluster.nodes();
    List<SimulatedNode> owners = cluster.ownersOf(range);
    for (int attempts = 1 + random.nextInt(2 * nodes.size()); attempts > 0; attempts--) {
      SimulatedNode from = nodes.get(random.nextInt(nodes.size()));
      SimulatedNode to = nodes.get(random.nextInt(nodes.size()));
      if (from != to && keepsMajority(from, to, owners) && keepsMajority(to, from, owners)) {
        cut(from, to);
        if (random.nextBoolean()) {
          cut(to, from);
        }
      }
    }
    cluster.detect();
    List<SimulatedNode> suspicious =
        nodes.stream().filter(node -> !owners.contains(node)).limit(random.nextInt(2)).toList();
    cluster
        .timeline()
        .after(SimulatedCluster.DETECTION_NANOS, () -> suspicious.forEach(this::suspectAll));
    requireAfter(
        BYPASSED_NANOS,
        new Requirement(
            Check.SERVES_DESPITE_FAILED_LINKS, (node, any) -> !suspicious.contains(node)));
  }

  /** Makes the disk of one owner, usually the leader, take 0.8 s for each fsync or hang. */
  void slowDownOneDisk(int range, SplittableRandom random) {
    List<SimulatedNode> owners = cluster.ownersOf(range);
    SimulatedNode sick = owners.get(random.nextBoolean() ? 0 : random.nextInt(owners.size()));
    sick.process().slowDownDisk(random.nextBoolean() ? 800 : FAULT_MILLIS, FAULT_MILLIS);
    requireAfter(
        5_000 * MILLI,
        new Requirement(Check.SERVES_DESPITE_SICK_DISK, (node, any) -> true, 600 * MILLI));
  }

  private boolean keepsMajority(
      SimulatedNode node, SimulatedNode without, List<SimulatedNode> owners) {
    long reached =
        owners.stream()
            .filter(owner -> owner != without && cluster.isReachable(node, owner))
            .count();
    return reached > owners.size() / 2;
  }

  private void suspectAll(SimulatedNode node) {
    cluster.log(() -> node.id + " reports all others as unreachable");
    cluster.nodes().stream()
        .filter(other -> other != node)
        .forEach(other -> node.setReachable(other.id, false));
  }

  /**
   * Partitions a sealed owner (one that has just voted for the next replica set) from the other
   * owners, so that it cannot learn the result of the vote. Each non-owner is put on a random side.
   */
  void isolateSealed(SimulatedNode sealed, List<SimulatedNode> owners, SplittableRandom random) {
    List<SimulatedNode> with = new ArrayList<>();
    List<SimulatedNode> without = new ArrayList<>();
    for (SimulatedNode node : cluster.nodes()) {
      boolean isWith = node == sealed || !owners.contains(node) && random.nextInt(4) != 0;
      (isWith ? with : without).add(node);
    }
    cluster.log(() -> sealed.id + " is sealed");
    for (SimulatedNode one : with) {
      for (SimulatedNode other : without) {
        cut(one, other);
        cut(other, one);
      }
    }
    cluster.detect();
    requireAfter(
        SimulatedCluster.DETECTION_NANOS,
        new Requirement(
            Check.SLOPPY_DESPITE_SEAL,
            (node, request) ->
                isSloppyWithin(
                    request, (with.contains(node) ? with : without).size(), owners.size())));
  }

  private static boolean isSloppyWithin(Request request, int nodes, int n) {
    boolean isStrict =
        request instanceof Request.Write write ? write.strict() : ((Request.Read) request).strict();
    ConsistencyLevel level =
        request instanceof Request.Write write ? write.w() : ((Request.Read) request).r();
    return !isStrict && level.of(n) <= nodes;
  }

  private void cut(SimulatedNode from, SimulatedNode to) {
    cluster.log(() -> "cut: from " + from.id + " to " + to.id);
    cluster.network().cut(from.id, to.id);
  }

  private void requireAfter(long nanos, Requirement next) {
    cluster.timeline().after(nanos, () -> requirement = next);
    cluster.timeline().after(FAULT_MILLIS * MILLI, this::heal);
  }

  private void heal() {
    cluster.log(() -> "links are repaired");
    requirement = null;
    cluster.network().calm();
    cluster.detect();
  }
}
