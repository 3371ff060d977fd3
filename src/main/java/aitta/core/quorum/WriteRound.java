package aitta.core.quorum;

import aitta.core.model.NodeId;
import aitta.core.ring.Route;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the replication of one version: which owners were sent it, which have it on disk, and
 * which nodes hold a hint for them. Dynamo, SOSP 2007, sections 4.5 and 4.6. Not thread-safe.
 *
 * <p>A hint counts towards w only in place of an owner that is not counted otherwise. Suppose that
 * B is slow, so D gets a hint for B, and then both acknowledge. D deletes its hint as soon as it
 * has delivered it, so B and D are one copy and not two. If the write still needs a copy, D is
 * asked to hold a hint for an owner that has none.
 */
public final class WriteRound {
  /** Message to send. */
  public sealed interface Send extends WriteStep {
    NodeId to();
  }

  /** Store the version at an owner. */
  public record SendStore(NodeId to) implements Send {}

  /** Store a hint for {@code targets} at a fallback node, a sealed owner or the coordinator. */
  public record SendHint(NodeId to, Set<NodeId> targets) implements Send {
    public SendHint {
      targets = Set.copyOf(targets);
    }
  }

  /**
   * Destinations of a version.
   *
   * @param self the coordinator: an owner, or a fallback node where no owner answers
   * @param owners all owners of the range
   * @param reachable nodes that can be reached
   * @param fallbacks nodes that may hold hints, in the order in which to use them, without {@code
   *     self}
   * @param w nodes that must have it durably, 1 to the number of owners
   * @param caughtUp owners with the version that must have caught up, 0 to {@code w}
   */
  public record Plan(
      NodeId self,
      List<NodeId> owners,
      Set<NodeId> reachable,
      List<NodeId> fallbacks,
      int w,
      boolean strict,
      int caughtUp) {
    public static Plan of(NodeId self, Route route, int w, boolean strict, int caughtUp) {
      List<NodeId> fallbacks = new ArrayList<>(route.fallbacks());
      fallbacks.remove(self);
      return new Plan(self, route.owners(), route.reachable(), fallbacks, w, strict, caughtUp);
    }
  }

  /** Word of a node about the version, or about a hint for it. */
  public sealed interface Reply {
    NodeId from();
  }

  /**
   * An owner has it on disk.
   *
   * @param concurrent whether it has other versions beside it
   * @param newestTimestamp highest timestamp of the key there
   */
  public record Stored(NodeId from, boolean caughtUp, boolean concurrent, long newestTimestamp)
      implements Reply {}

  /** A node has a hint for {@code targets} on disk. */
  public record HintStored(NodeId from, Set<NodeId> targets) implements Reply {}

  /** An owner refused it, or failed. */
  public record NotStored(NodeId from) implements Reply {}

  /** An owner refused it because of a change of owners that the write no longer waits for. */
  public record Sealed(NodeId from) implements Reply {}

  /** A node refused a hint, or failed. */
  public record HintNotStored(NodeId from) implements Reply {}

  private enum Place {
    SENT, // to the owner itself
    HINTED, // as a hint to a holder, not acknowledged yet
    DONE // the owner has it, a holder has the hint
  }

  private final Plan plan;
  private final Map<NodeId, Place> places = new LinkedHashMap<>(); // of each owner
  private final Map<NodeId, Set<NodeId>> hinted = new LinkedHashMap<>(); // holder -> targets
  private final Set<NodeId> storing = new HashSet<>(); // owners that may still store it
  private final Set<NodeId> storingHints = new HashSet<>(); // holders that may still store the hint
  private final Set<NodeId> replicas = new HashSet<>(); // owners that have it on disk
  private final Set<NodeId> caughtUp = new HashSet<>(); // those of them that have caught up
  private final Map<NodeId, Set<NodeId>> storedHints = new LinkedHashMap<>(); // holder -> targets
  private final Set<NodeId> refusingHints = new HashSet<>();
  private final Deque<NodeId> fallbacks;
  private boolean slow;

  public WriteRound(Plan plan) {
    this.plan = plan;
    this.fallbacks = new ArrayDeque<>(plan.fallbacks());
  }

  /**
   * Starts the replication. The coordinator's own replica or hint is not among the messages:
   * assigning the version has stored it.
   */
  public List<Send> start() {
    return plan.owners().contains(plan.self()) ? startAsOwner() : startAsFallback();
  }

  /** Stores it at the coordinator, where assigning the version has not. */
  public List<Send> startHere() {
    boolean isOwner = plan.owners().contains(plan.self());
    return List.of(
        isOwner
            ? new SendStore(plan.self())
            : new SendHint(plan.self(), Set.copyOf(plan.owners())));
  }

  /** Sends it again to owners that did not store it, or had to catch up first. */
  public List<Send> again() {
    List<Send> sends = new ArrayList<>();
    Set<NodeId> done = lacksCaughtUp() ? caughtUp : replicas;
    for (NodeId owner : plan.owners()) {
      boolean isHere = owner.equals(plan.self()) || plan.reachable().contains(owner);
      if (isHere && !done.contains(owner)) {
        storing.add(owner);
        sends.add(new SendStore(owner));
      }
    }
    return sends;
  }

  /**
   * Records a reply.
   *
   * @return hints to send because of it
   */
  public List<Send> replied(Reply reply) {
    List<Send> sends = new ArrayList<>();
    if (reply instanceof Stored stored) {
      stored(stored.from(), stored.caughtUp());
    } else if (reply instanceof HintStored hint) {
      hintStored(hint.from(), hint.targets());
    } else if (reply instanceof NotStored) {
      notStored(reply.from(), sends);
    } else if (reply instanceof Sealed) {
      sealed(reply.from(), sends);
    } else {
      refusingHints.add(reply.from());
      replaceHolder(reply.from(), sends);
    }
    useSpareHolders(sends);
    return sends;
  }

  private List<Send> startAsOwner() {
    List<Send> sends = new ArrayList<>();
    for (NodeId owner : plan.owners()) {
      boolean self = owner.equals(plan.self());
      if (self || plan.reachable().contains(owner)) {
        places.put(owner, Place.SENT);
        storing.add(owner);
        if (!self) {
          sends.add(new SendStore(owner));
        }
      } else {
        hint(owner, sends);
      }
    }
    return sends;
  }

  /** Starts the replication of a version that the coordinator holds as a hint for every owner. */
  List<Send> startAsFallback() {
    List<Send> sends = new ArrayList<>();
    plan.owners().forEach(owner -> places.put(owner, Place.HINTED));
    hinted.put(plan.self(), Set.copyOf(plan.owners()));
    storingHints.add(plan.self());
    for (NodeId owner : plan.owners()) {
      if (plan.reachable().contains(owner)) { // too slow to coordinate, but may still store it
        storing.add(owner);
        sends.add(new SendStore(owner));
      }
    }
    for (NodeId owner : plan.owners()) {
      if (storingHints.size() < plan.w()) {
        spread(owner, sends);
      }
    }
    return sends;
  }

  private void stored(NodeId owner, boolean hasCaughtUp) {
    storing.remove(owner);
    replicas.add(owner);
    if (hasCaughtUp) {
      caughtUp.add(owner);
    }
    places.put(owner, Place.DONE);
  }

  private void hintStored(NodeId holder, Set<NodeId> targets) {
    storedHints.computeIfAbsent(holder, any -> new HashSet<>()).addAll(targets);
    targets.forEach(target -> places.replace(target, Place.DONE));
    if (storedHints.get(holder).containsAll(hinted.getOrDefault(holder, Set.of()))) {
      storingHints.remove(holder);
    }
  }

  private void notStored(NodeId owner, List<Send> sends) {
    storing.remove(owner);
    if (places.get(owner) == Place.SENT) {
      hint(owner, sends);
    }
  }

  /** Asks a sealed owner to hold the hint for itself, since there may be no other node to ask. */
  private void sealed(NodeId owner, List<Send> sends) {
    storing.remove(owner);
    places.replace(owner, Place.SENT, Place.HINTED);
    addHint(owner, owner, sends);
  }

  private void replaceHolder(NodeId holder, List<Send> sends) {
    storingHints.remove(holder);
    Set<NodeId> orphans = hinted.remove(holder);
    for (NodeId owner : plan.owners()) {
      if (orphans != null && orphans.contains(owner) && places.get(owner) == Place.HINTED) {
        hint(owner, sends);
      }
    }
  }

  /** Sends a hint to a fallback node for each owner that has not answered. */
  public List<Send> slow() {
    slow = true;
    List<Send> sends = new ArrayList<>();
    for (NodeId owner : plan.owners()) {
      if (places.get(owner) == Place.SENT) {
        hint(owner, sends);
      }
    }
    useSpareHolders(sends);
    return sends;
  }

  /** Replaces holders that have not answered: they may be down as well. */
  public List<Send> holdersAreSilent() {
    List<Send> sends = new ArrayList<>();
    for (NodeId holder : List.copyOf(storingHints)) {
      if (!holder.equals(plan.self())) {
        replaceHolder(holder, sends);
      }
    }
    useSpareHolders(sends);
    return sends;
  }

  private void hint(NodeId owner, List<Send> sends) {
    places.put(owner, Place.HINTED);
    if (!spread(owner, sends)
        && !owner.equals(plan.self())
        && !refusingHints.contains(plan.self())) {
      addHint(
          plan.self(),
          owner,
          sends); // no node is left: the coordinator stores the hint, and counts once
    }
  }

  private boolean spread(NodeId owner, List<Send> sends) {
    NodeId holder = fallbacks.poll();
    if (holder == null) {
      return false;
    }
    addHint(holder, owner, sends);
    return true;
  }

  private void addHint(NodeId holder, NodeId owner, List<Send> sends) {
    Set<NodeId> targets = new HashSet<>(hinted.getOrDefault(holder, Set.of()));
    if (targets.add(owner)) {
      hinted.put(holder, targets);
      storingHints.add(holder);
      sends.add(new SendHint(holder, Set.of(owner)));
    }
  }

  /**
   * Asks fallback nodes whose hints do not count to hold a hint for an owner that nothing counts
   * for.
   */
  private void useSpareHolders(List<Send> sends) {
    if (plan.strict() || hinted.isEmpty() && storedHints.isEmpty() || isMet()) {
      return;
    }
    Map<NodeId, Set<NodeId>> expected = new LinkedHashMap<>(storedHints);
    hinted.forEach((holder, targets) -> expected.merge(holder, targets, WriteRound::union));
    Map<NodeId, NodeId> holderOf = match(expected);
    Deque<NodeId> spare = new ArrayDeque<>(expected.keySet());
    spare.removeIf(
        node ->
            plan.owners().contains(node)
                || holderOf.containsValue(node)
                || refusingHints.contains(node));
    for (NodeId owner : plan.owners()) {
      boolean isCovered =
          replicas.contains(owner)
              || holderOf.containsKey(owner)
              || places.get(owner) == Place.SENT;
      if (!isCovered && !spare.isEmpty()) {
        addHint(spare.remove(), owner, sends);
      }
    }
  }

  /**
   * Pairs as many owners without the version as possible with a node that has a hint for them,
   * using each node once. A sealed owner with a hint for itself needs no other node. This is a
   * maximum bipartite matching.
   *
   * @param hints the targets of each holder
   * @return the holder of each paired owner
   */
  private Map<NodeId, NodeId> match(Map<NodeId, Set<NodeId>> hints) {
    Map<NodeId, NodeId> holderOf = new HashMap<>();
    for (NodeId owner : plan.owners()) {
      if (!replicas.contains(owner) && hints.getOrDefault(owner, Set.of()).contains(owner)) {
        holderOf.put(owner, owner);
      }
    }
    Set<NodeId> covered = union(replicas, holderOf.keySet());
    for (NodeId holder : hints.keySet()) {
      if (!plan.owners().contains(holder)) {
        pair(holder, hints, holderOf, new HashSet<>(covered));
      }
    }
    return holderOf;
  }

  /** Pairs a holder with one of its targets, moving other holders to other targets if necessary. */
  private boolean pair(
      NodeId holder,
      Map<NodeId, Set<NodeId>> hints,
      Map<NodeId, NodeId> holderOf,
      Set<NodeId> excluded) {
    for (NodeId owner : plan.owners()) {
      if (hints.get(holder).contains(owner)
          && excluded.add(owner)
          && (!holderOf.containsKey(owner)
              || pair(holderOf.get(owner), hints, holderOf, excluded))) {
        holderOf.put(owner, holder);
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the number of copies on disk that count towards w. An owner counts for its replica or a
   * hint for itself, not for hints that it holds for others. While too few owners have caught up,
   * only those count.
   */
  public int count() {
    if (lacksCaughtUp()) {
      return caughtUp.size();
    }
    return replicas.size()
        + (plan.strict() || storedHints.isEmpty() ? 0 : match(storedHints).size());
  }

  private boolean lacksCaughtUp() {
    return caughtUp.size() < plan.caughtUp();
  }

  /** Owners that have it, but do not count before they have caught up. */
  public Set<NodeId> catchingUp() {
    Set<NodeId> others = new HashSet<>(lacksCaughtUp() ? replicas : Set.of());
    others.removeAll(caughtUp);
    return others;
  }

  private Set<NodeId> fallbacksAmong(Set<NodeId> nodes) {
    Set<NodeId> others = new HashSet<>(nodes);
    plan.owners().forEach(others::remove);
    return others;
  }

  public boolean isMet() {
    return count() >= plan.w();
  }

  /** Whether w can no longer be met: the usual time is over, and too few nodes may still answer. */
  public boolean isHopeless() {
    if (storing.isEmpty() && storingHints.isEmpty()) {
      return !isMet();
    }
    Set<NodeId> possible = union(replicas, storing);
    if (!plan.strict()) {
      possible = union(possible, fallbacksAmong(union(storedHints.keySet(), storingHints)));
      plan.owners().stream()
          .filter(owner -> hinted.getOrDefault(owner, Set.of()).contains(owner))
          .forEach(possible::add);
    }
    return slow
        && (possible.size() < plan.w() || union(caughtUp, storing).size() < plan.caughtUp());
  }

  private static Set<NodeId> union(Set<NodeId> some, Set<NodeId> more) {
    Set<NodeId> all = new HashSet<>(some);
    all.addAll(more);
    return all;
  }

  /** Whether every owner has the version, or a hint for it is stored. */
  boolean isSettled() {
    return plan.owners().stream().allMatch(owner -> places.get(owner) == Place.DONE);
  }

  /** Whether it is settled, or no node is left that may still store it or a hint. */
  public boolean isOver() {
    return isSettled() || storing.isEmpty() && storingHints.isEmpty();
  }
}
