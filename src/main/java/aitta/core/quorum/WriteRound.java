package aitta.core.quorum;

import aitta.core.model.NodeId;
import aitta.core.ring.Route;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Replication of one version to the owners of its range: who was sent it, who has it durably, who
 * holds a hint for whom. Dynamo, SOSP 2007, sections 4.5 and 4.6. For one thread.
 */
public final class WriteRound {
  /** Message to send. */
  public sealed interface Send extends WriteStep {
    NodeId to();
  }

  /** Store the version at an owner. */
  public record SendStore(NodeId to) implements Send {}

  /** Store a hint for {@code targets} at a fallback node, or at the coordinator itself. */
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
  private final Set<NodeId> holders = new HashSet<>(); // nodes with a hint on disk
  private final Deque<NodeId> fallbacks;
  private boolean slow;
  private boolean selfRefusesHints;

  public WriteRound(Plan plan) {
    this.plan = plan;
    this.fallbacks = new ArrayDeque<>(plan.fallbacks());
  }

  /**
   * Starts the replication. The coordinator's own replica or hint is not among the messages:
   * assigning the version has stored it.
   */
  public List<Send> start() {
    List<Send> sends = new ArrayList<>();
    if (plan.owners().contains(plan.self())) {
      startAsOwner(sends);
    } else {
      startAsFallback(sends);
    }
    return sends;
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
   * @return hints to send instead
   */
  public List<Send> replied(Reply reply) {
    if (reply instanceof Stored stored) {
      stored(stored.from(), stored.caughtUp());
    } else if (reply instanceof HintStored hint) {
      hintStored(hint.from(), hint.targets());
    } else {
      return reply instanceof NotStored ? notStored(reply.from()) : hintNotStored(reply.from());
    }
    return List.of();
  }

  private void startAsOwner(List<Send> sends) {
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
  }

  private void startAsFallback(List<Send> sends) {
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
    holders.add(holder);
    targets.forEach(target -> places.replace(target, Place.DONE));
    Set<NodeId> hintedFor = hinted.getOrDefault(holder, Set.of());
    if (hintedFor.stream().allMatch(target -> places.get(target) == Place.DONE)) {
      storingHints.remove(holder);
    }
  }

  private List<Send> notStored(NodeId owner) {
    storing.remove(owner);
    List<Send> sends = new ArrayList<>();
    if (places.get(owner) == Place.SENT) {
      hint(owner, sends);
    }
    return sends;
  }

  private List<Send> hintNotStored(NodeId holder) {
    storingHints.remove(holder);
    selfRefusesHints |= holder.equals(plan.self());
    List<Send> sends = new ArrayList<>();
    Set<NodeId> orphans = hinted.remove(holder);
    for (NodeId owner : plan.owners()) {
      if (orphans != null && orphans.contains(owner) && places.get(owner) == Place.HINTED) {
        hint(owner, sends);
      }
    }
    return sends;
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
    return sends;
  }

  /** Replaces holders that have not answered: they may be down as well. */
  public List<Send> holdersAreSilent() {
    List<Send> sends = new ArrayList<>();
    for (NodeId holder : List.copyOf(storingHints)) {
      if (!holder.equals(plan.self())) {
        sends.addAll(hintNotStored(holder));
      }
    }
    return sends;
  }

  private void hint(NodeId owner, List<Send> sends) {
    places.put(owner, Place.HINTED);
    if (!spread(owner, sends) && !owner.equals(plan.self()) && !selfRefusesHints) {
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
   * Number of nodes that have it durably and count. An owner counts for its replica only, not for
   * hints that it holds for others. While too few owners have caught up, only those count.
   */
  public int count() {
    if (lacksCaughtUp()) {
      return caughtUp.size();
    }
    return plan.strict() ? replicas.size() : union(replicas, fallbacksAmong(holders)).size();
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
    Set<NodeId> possible = union(replicas, storing);
    if (!plan.strict()) {
      possible = union(possible, fallbacksAmong(union(holders, storingHints)));
    }
    boolean waited = slow || storing.isEmpty() && storingHints.isEmpty();
    return waited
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
