package aitta.core.ring;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides whether a node may leave or be removed, and computes the ring after it. Judged on one
 * node's view of the ring.
 */
public final class DeparturePlan {
  /**
   * Epochs skipped by a forced reconfiguration, so that it never has the epoch of one that was
   * decided.
   */
  static final int FORCED_BEYOND = 16;

  private DeparturePlan() {}

  /** Decision on a departure. */
  public sealed interface Verdict {}

  /** The ring has no such node. */
  public enum Unknown implements Verdict {
    INSTANCE
  }

  /**
   * The departure is refused.
   *
   * @param reason for the operator: what prevents it, and what can be done
   */
  public record Refused(String reason) implements Verdict {}

  /**
   * The departure is allowed.
   *
   * @param moves ranges that move
   * @param forced ranges that have lost a majority of their owners and need a forced
   *     reconfiguration; empty without force
   */
  public record Granted(List<Moves.Move> moves, List<Integer> forced) implements Verdict {
    public Granted {
      moves = List.copyOf(moves);
      forced = List.copyOf(forced);
    }
  }

  /** Judges whether {@code node} may hand off its data and leave. */
  public static Verdict judgeLeave(Ring ring, NodeId node, boolean force) {
    if (!ring.members().containsKey(node)) {
      return Unknown.INSTANCE;
    }
    Ring next = leaving(ring, node, force);
    String tooFew = tooFew(ring, staying(next), node, force);
    return tooFew.isEmpty()
        ? new Granted(Moves.between(ring, next), List.of())
        : new Refused(tooFew);
  }

  /** Returns the ring with {@code node} leaving. */
  public static Ring leaving(Ring ring, NodeId node, boolean force) {
    return force ? ring.withLeavingByForce(node) : ring.withLeaving(node);
  }

  /**
   * Withdraws the departure of {@code node} if this ring would not allow it. Two departures
   * requested at the same time are each judged without the other. Each requester checks again once
   * gossip has spread, so at least one of them sees both.
   *
   * @param told the ring now
   * @param before the ring in which the departure was granted, without force
   */
  public static Ring unlessTooMany(Ring told, Ring before, NodeId node) {
    Ring without = told.withEntryOf(node, before);
    boolean removed = told.isRemoved(node);
    Verdict again =
        removed
            ? judgeRemoval(without, node, other -> !other.equals(node), false)
            : judgeLeave(without, node, false);
    return again instanceof Refused ? without : told;
  }

  /**
   * Judges whether {@code node} may be declared gone for good.
   *
   * @param reachable nodes that answer now
   */
  public static Verdict judgeRemoval(
      Ring ring, NodeId node, Predicate<NodeId> reachable, boolean force) {
    boolean member = ring.members().containsKey(node);
    if (!member && ring.rangesOwnedBy(node).isEmpty()) {
      return Unknown.INSTANCE;
    }
    Ring next = ring.withoutMember(node);
    String tooFew = member ? tooFew(ring, staying(next), node, force) : "";
    if (!tooFew.isEmpty()) {
      return new Refused(tooFew);
    }
    if (reachable.test(node) && !force) {
      return new Refused(
          "node "
              + node
              + " is alive: have it leave instead, so that it hands off its data; or repeat"
              + " this with force=true, and what only it knows is given up");
    }
    List<ReplicaSet> withoutMajority = withoutMajority(next);
    if (!withoutMajority.isEmpty() && !force) {
      return new Refused(reason(next, withoutMajority));
    }
    Set<NodeId> away = awayWith(ring, node, reachable);
    if (member && !away.isEmpty() && !force) {
      return new Refused(
          "ranges of node "
              + node
              + " can't get new owners while "
              + names(away)
              + " can't be reached, either, as a majority of their owners has to decide. Start "
              + names(away)
              + " again, then repeat this; or if that is gone for good, too, remove both with"
              + " force=true");
    }
    return new Granted(
        Moves.between(ring, next), withoutMajority.stream().map(ReplicaSet::range).toList());
  }

  /** Returns the ring without {@code node}; ranges without a majority keep their owners. */
  public static Ring removed(Ring ring, NodeId node) {
    return ring.withoutMember(node);
  }

  /**
   * Returns the ring without {@code node}, with a forced reconfiguration of each range that has
   * lost a majority of its owners: to the owners that are left, or where there are none, to those
   * of the target. Writes that only the lost owners had are given up once an operator accepts the
   * loss.
   *
   * <p>Skips {@value #FORCED_BEYOND} epochs: the lost owners may have decided the next ones
   * unheard, and may still do so if they are alive after all.
   */
  public static Ring removedByForce(Ring ring, NodeId node) {
    Ring next = ring.withoutMember(node);
    List<List<NodeId>> target = next.target();
    List<ReplicaSet> forced = new ArrayList<>();
    for (ReplicaSet replicaSet : withoutMajority(next)) {
      Set<NodeId> gone = next.goneFrom(replicaSet);
      List<NodeId> left =
          replicaSet.owners().stream().filter(owner -> !gone.contains(owner)).toList();
      forced.add(
          new ReplicaSet(
              replicaSet.range(),
              replicaSet.epoch() + FORCED_BEYOND,
              left.isEmpty() ? target.get(replicaSet.range()) : left,
              left));
    }
    return next.withForced(forced);
  }

  /**
   * Replica sets that have lost a majority of their owners for good, and can decide nothing any
   * more.
   */
  private static List<ReplicaSet> withoutMajority(Ring ring) {
    return ring.replicaSets().stream()
        .filter(
            replicaSet -> replicaSet.n() - ring.goneFrom(replicaSet).size() < replicaSet.majority())
        .toList();
  }

  /**
   * Other members that can't be reached, and without which ranges of {@code node} have no majority
   * to decide on new owners.
   */
  private static Set<NodeId> awayWith(Ring ring, NodeId node, Predicate<NodeId> reachable) {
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

  /** Reason why too few nodes would be left; empty if there are enough. */
  private static String tooFew(Ring before, Set<NodeId> left, NodeId node, boolean force) {
    if (left.isEmpty()) {
      return "without node " + node + " no node is left that could take what the ring holds";
    }
    if (left.size() >= before.replicas() || left.size() == staying(before).size() || force) {
      return "";
    }
    return String.format(
        "without node %s there are %s nodes left (%s), and %s replicas need as many nodes; start"
            + " another node first, or repeat this with force=true and go on with fewer replicas",
        node, left.size(), names(left), before.replicas());
  }

  private static String reason(Ring ring, List<ReplicaSet> withoutMajority) {
    ReplicaSet one = withoutMajority.get(0);
    return withoutMajority.size()
        + " of "
        + ring.ranges()
        + " ranges have lost a majority of their owners, such as range "
        + one.range()
        + " of "
        + names(one.owners())
        + ": what was acknowledged by the others alone would be lost. Start one of these nodes"
        + " again, or repeat this with force=true to go on with what is left; strict requests then"
        + " wait until a repair with accept-loss=true";
  }

  private static String names(Collection<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).sorted().collect(Collectors.joining(", "));
  }

  /** Whether the node is leaving and the ring does not need it any more. */
  public static boolean mayGo(Ring ring, NodeId self) {
    return ring.isLeaving(self)
        && ring.rangesOwnedBy(self).isEmpty()
        && ring.placed().stream().noneMatch(member -> member.id().equals(self));
  }
}
