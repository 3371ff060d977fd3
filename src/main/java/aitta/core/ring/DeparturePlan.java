package aitta.core.ring;

import aitta.core.model.NodeId;
import aitta.core.ring.ReplicationPlan.Region;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides whether a node may leave or be removed from the cluster, and computes the resulting ring.
 * The decision is based on one node's view of the ring.
 */
public final class DeparturePlan {
  /**
   * The number of epochs that a range skips when an operator forces new owners on it. The lost
   * owners may have decided later epochs that no surviving node knows. The gap keeps the forced
   * epoch from colliding with those.
   */
  public static final int FORCED_EPOCH_GAP = 16;

  private DeparturePlan() {}

  /** The decision on a request to let a node leave or to remove it. */
  public sealed interface Verdict {}

  /** The ring has no such node. */
  public enum Unknown implements Verdict {
    INSTANCE
  }

  /**
   * The departure is refused.
   *
   * @param reason a message for the operator that says what prevents the departure and what to do
   */
  public record Refused(String reason) implements Verdict {}

  /**
   * The departure is allowed.
   *
   * @param moves the replicas that must move to other nodes
   * @param forced the ranges that have lost a majority of their owners and need a forced
   *     reconfiguration; empty unless the departure is forced
   */
  public record Granted(List<Moves.Move> moves, List<Integer> forced) implements Verdict {
    public Granted {
      moves = List.copyOf(moves);
      forced = List.copyOf(forced);
    }
  }

  /** Decides whether {@code node} may hand off its data and leave the cluster. */
  public static Verdict evaluateLeave(Ring ring, NodeId node, boolean force) {
    if (!ring.members().containsKey(node)) {
      return Unknown.INSTANCE;
    }
    Ring next = leaving(ring, node, force);
    String tooFewNodesReason = tooFewNodesReason(ring, staying(next), node, force);
    return tooFewNodesReason.isEmpty()
        ? new Granted(Moves.between(ring, next), List.of())
        : new Refused(tooFewNodesReason);
  }

  /** Returns the ring with {@code node} marked as leaving. */
  public static Ring leaving(Ring ring, NodeId node, boolean force) {
    return force ? ring.withLeavingByForce(node) : ring.withLeaving(node);
  }

  /**
   * Re-checks a granted departure against the current ring, and reverts it if it is no longer
   * allowed.
   *
   * <p>Two nodes may each grant a departure without knowing of the other departure, which could
   * leave too few nodes. Both nodes therefore check again after gossip has spread, and at least one
   * of them then sees both departures.
   *
   * @param current the current ring
   * @param before the ring in which the departure was granted without force
   */
  public static Ring revertIfNoLongerAllowed(Ring current, Ring before, NodeId node) {
    Ring without = current.withEntryOf(node, before);
    boolean removed = current.isRemoved(node);
    Verdict again =
        removed
            ? evaluateRemoval(without, node, other -> !other.equals(node), false)
            : evaluateLeave(without, node, false);
    return again instanceof Refused ? without : current;
  }

  /**
   * Decides whether {@code node} may be removed permanently, without handing off its data.
   *
   * @param reachable tests whether a node is currently reachable
   */
  public static Verdict evaluateRemoval(
      Ring ring, NodeId node, Predicate<NodeId> reachable, boolean force) {
    boolean member = ring.members().containsKey(node);
    if (!member && ring.rangesOwnedBy(node).isEmpty()) {
      return Unknown.INSTANCE;
    }
    Ring next = ring.withoutMember(node);
    String tooFewNodesReason = member ? tooFewNodesReason(ring, staying(next), node, force) : "";
    if (!tooFewNodesReason.isEmpty()) {
      return new Refused(tooFewNodesReason);
    }
    if (reachable.test(node) && !force) {
      return new Refused(
          "node "
              + node
              + " is alive. Use leave instead, so that it hands off its data, or repeat"
              + " this with force=true to discard the data that only this node has");
    }
    List<ReplicaSet> withoutMajority = withoutMajority(next);
    if (!withoutMajority.isEmpty() && !force) {
      return new Refused(reason(next, withoutMajority));
    }
    Set<NodeId> away = unreachableCoOwners(ring, node, reachable);
    if (member && !away.isEmpty() && !force) {
      return new Refused(
          "the ranges of node "
              + node
              + " cannot get new owners while "
              + names(away)
              + " can't be reached, because a majority of their owners must agree. Start "
              + names(away)
              + " and retry, or remove all permanently lost nodes with force=true");
    }
    return new Granted(
        Moves.between(ring, next), withoutMajority.stream().map(ReplicaSet::range).toList());
  }

  /**
   * Returns the ring with {@code node} removed, and with new owners forced on each range that has
   * lost a majority of its owners. Each of these ranges keeps its surviving owners. If none
   * survive, the range gets the owners that {@link Ring#target} computes. Writes that only the lost
   * owners had are abandoned once an operator accepts the loss.
   *
   * <p>The forced replica set skips {@value #FORCED_EPOCH_GAP} epochs, so that it outranks any
   * epochs that the lost owners have decided without this node's knowledge, or will decide if they
   * are in fact alive.
   */
  public static Ring removedByForce(Ring ring, NodeId node) {
    Ring next = ring.withoutMember(node);
    List<List<NodeId>> target = next.target();
    List<ReplicaSet> forced = new ArrayList<>();
    for (ReplicaSet replicaSet : withoutMajority(next)) {
      Set<NodeId> gone = next.removedOwnersOf(replicaSet);
      List<NodeId> left =
          replicaSet.owners().stream().filter(owner -> !gone.contains(owner)).toList();
      List<NodeId> owners = left.isEmpty() ? target.get(replicaSet.range()) : left;
      // If the last change of owners was unfinished, a former owner may have the only copy.
      Set<NodeId> before = new LinkedHashSet<>(replicaSet.owners());
      replicaSet.before().stream().filter(former -> !owners.contains(former)).forEach(before::add);
      int epoch = replicaSet.epoch() + FORCED_EPOCH_GAP;
      forced.add(new ReplicaSet(replicaSet.range(), epoch, owners, List.copyOf(before)));
    }
    return next.withForced(forced);
  }

  /**
   * Returns the replica sets that have permanently lost a majority of their owners, and so cannot
   * decide a successor.
   */
  private static List<ReplicaSet> withoutMajority(Ring ring) {
    return ring.replicaSets().stream()
        .filter(replicaSet ->
            replicaSet.n() - ring.removedOwnersOf(replicaSet).size() < replicaSet.majority())
        .toList();
  }

  /**
   * Returns the unreachable nodes that block the removal of {@code node}. Until these nodes return,
   * some ranges of {@code node} lack the majority of owners that must agree on new owners.
   */
  private static Set<NodeId> unreachableCoOwners(
      Ring ring, NodeId node, Predicate<NodeId> reachable) {
    Set<NodeId> away = new HashSet<>();
    for (ReplicaSet replicaSet : ring.replicaSets()) {
      List<NodeId> silent =
          replicaSet.owners().stream()
              .filter(owner -> owner.equals(node) || !reachable.test(owner))
              .toList();
      if (replicaSet.isOwner(node) && replicaSet.n() - silent.size() < replicaSet.majority()) {
        away.addAll(silent);
      }
    }
    away.remove(node);
    return away;
  }

  private static Set<NodeId> staying(Ring ring) {
    Set<NodeId> staying = new HashSet<>(ring.members().keySet());
    staying.removeIf(ring::isLeaving);
    return staying;
  }

  /**
   * Returns the refusal message if too few nodes would remain in the region of the departing node,
   * or an empty string if enough would remain.
   */
  private static String tooFewNodesReason(
      Ring before, Set<NodeId> left, NodeId node, boolean force) {
    if (left.isEmpty()) {
      return "without node " + node + " no node is left to hold the data; add another node first";
    }
    Optional<Region> region = before.regionOf(node);
    int replicas = region.map(Region::replicas).orElse(0);
    List<NodeId> inRegion =
        left.stream().filter(other -> before.regionOf(other).equals(region)).toList();
    if (inRegion.size() >= replicas || before.isLeaving(node) || force) {
      return "";
    }
    return String.format(
        "without node %s there would be %s nodes left%s%s, too few for %s replicas. Add another"
            + " node first, lower the number with `aitta replicas`, or repeat this with force=true"
            + " to continue with fewer replicas",
        node,
        inRegion.size(),
        before.plan().hasRegions() ? " in region " + region.orElseThrow().name() : "",
        inRegion.isEmpty() ? "" : " (" + names(inRegion) + ")",
        replicas);
  }

  private static String reason(Ring ring, List<ReplicaSet> withoutMajority) {
    ReplicaSet one = withoutMajority.get(0);
    return withoutMajority.size()
        + " of "
        + ring.ranges()
        + " ranges have lost a majority of their owners, such as range "
        + one.range()
        + " with owners "
        + names(one.owners())
        + ". Writes that only the lost owners acknowledged would be lost. Restart one of those"
        + " nodes, or repeat this with force=true to continue with the remaining data; strict"
        + " requests are then unavailable until you run a repair with accept-loss=true";
  }

  private static String names(Collection<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).sorted().collect(Collectors.joining(", "));
  }

  /**
   * Returns whether a leaving node can shut down, because it neither owns a range nor is needed to
   * keep N replicas.
   */
  public static boolean canShutDown(Ring ring, NodeId self) {
    return ring.isLeaving(self)
        && ring.rangesOwnedBy(self).isEmpty()
        && ring.placed().stream().noneMatch(member -> member.id().equals(self));
  }
}
