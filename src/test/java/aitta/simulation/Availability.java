package aitta.simulation;

import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Injects the faults under which requests must still succeed, and verifies that they do. A plan has
 * at most one of these faults, and no other.
 */
final class Availability {
  /** How long each fault lasts, unless the plan ends earlier. */
  static final long FAULT_MILLIS = 16_000;

  private static final long MILLI = 1_000_000;

  /** Time after a link fails from which every node must serve all requests again. */
  private static final long BYPASSED_NANOS = 10_000 * MILLI;

  /** The requests that must succeed now, by the node that receives them. */
  private record Promise(Check check, BiPredicate<SimulatedNode, Request> covers) {}

  private final SimulatedCluster cluster;
  private Promise promise; // null for none

  Availability(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** Called when a client sends a request. Returns the check of its outcome. */
  Consumer<Outcome> asked(SimulatedNode node, Request request) {
    Promise made = promise;
    if (made == null || !made.covers().test(node, request)) {
      return outcome -> {};
    }
    return outcome -> {
      if (promise == made) {
        boolean isServed =
            outcome instanceof Outcome.ReadDone
                || outcome instanceof Outcome.WriteDone
                || outcome instanceof Outcome.CommandsDone;
        cluster
            .audit()
            .require(
                made.check(),
                isServed,
                () -> node.id + " failed a request for " + request.key() + ": " + outcome);
      }
    };
  }

  /**
   * Cuts random links in one or both directions, as long as every node keeps a direct link to a
   * majority of the owners. Sometimes a node that is not an owner also suspects all others, as an
   * overloaded one does.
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
    promiseAfter(
        BYPASSED_NANOS,
        new Promise(Check.SERVES_DESPITE_FAILED_LINKS, (node, any) -> !suspicious.contains(node)));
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
    cluster.tell(() -> node.id + " reports all others as unreachable");
    cluster.nodes().stream()
        .filter(other -> other != node)
        .forEach(other -> node.sees(other.id, false));
  }

  /**
   * Separates an owner that has just been sealed from the other owners, so that it cannot learn the
   * decision. Every other node ends up on a random side.
   */
  void isolateSealed(SimulatedNode sealed, List<SimulatedNode> owners, SplittableRandom random) {
    List<SimulatedNode> with = new ArrayList<>();
    List<SimulatedNode> without = new ArrayList<>();
    for (SimulatedNode node : cluster.nodes()) {
      boolean isWith = node == sealed || !owners.contains(node) && random.nextInt(4) != 0;
      (isWith ? with : without).add(node);
    }
    cluster.tell(() -> sealed.id + " is sealed");
    for (SimulatedNode one : with) {
      for (SimulatedNode other : without) {
        cut(one, other);
        cut(other, one);
      }
    }
    cluster.detect();
    promiseAfter(
        SimulatedCluster.DETECTION_NANOS,
        new Promise(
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
    cluster.tell(() -> "cut: from " + from.id + " to " + to.id);
    cluster.network().cut(from.id, to.id);
  }

  private void promiseAfter(long nanos, Promise next) {
    cluster.timeline().after(nanos, () -> promise = next);
    cluster.timeline().after(FAULT_MILLIS * MILLI, this::heal);
  }

  private void heal() {
    cluster.tell(() -> "links are repaired");
    promise = null;
    cluster.network().calm();
    cluster.detect();
  }
}
