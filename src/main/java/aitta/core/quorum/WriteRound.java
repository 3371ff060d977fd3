package aitta.core.quorum;

import aitta.core.model.Invariant;
import aitta.core.model.NodeId;
import aitta.core.ring.Route;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the replication of one version: which owners it was sent to, which owners have it on disk,
 * and which nodes hold a hint for an owner. Dynamo, SOSP 2007, sections 4.5 and 4.6. Not
 * thread-safe.
 *
 * <p>A hint counts towards w only if its target owner is not already counted. Suppose that B is
 * slow, so D gets a hint for B, and then both acknowledge. D deletes its hint as soon as it has
 * delivered it, so B and D count as one copy. If the write still needs a copy, D is asked to hold a
 * hint for an owner that has neither the version nor a hint.
 *
 * <p>All owners receive the version at once, but a sloppy write counts owners in other regions only
 * after the local owners have all responded or become overdue. Otherwise A1 and a quick B1 could
 * complete a write that a read of A2 and A3 would miss.
 *
 * <p>A {@linkplain Busy busy} owner is treated like a slow one, except that it must be sent the
 * version again. It gets a hint only if that hint can count towards w, because other hints would
 * add to the work of disks that are already behind.
 */
public final class WriteRound {
  /** A message that the coordinator must send to a node. */
  public sealed interface Send extends WriteStep {
    NodeId to();
  }

  /** Asks an owner to store the version in its replica. */
  public record SendStore(NodeId to) implements Send {}

  /**
   * Asks a node to store the version as a hint for the owners in {@code targets}. The node is a
   * fallback node, the coordinator itself, or an owner whose replica is {@linkplain Sealed sealed}.
   */
  public record SendHint(NodeId to, Set<NodeId> targets) implements Send {
    public SendHint {
      targets = Set.copyOf(targets);
    }
  }

  /**
   * Asks the coordinator to keep a hint for remote owners if it has plenty of space. No quorum
   * needs this hint, so the round expects no response. Without the hint, anti-entropy repairs those
   * owners.
   */
  public record SendOptionalHint(NodeId to, Set<NodeId> targets) implements Send {
    public SendOptionalHint {
      targets = Set.copyOf(targets);
    }
  }

  /**
   * The nodes that may receive a version, and the quorum that the write needs.
   *
   * @param self the coordinator, which is an owner or, if no owner responds, a fallback node
   * @param owners all owners of the range, the local ones first
   * @param reachable the reachable nodes
   * @param fallbacks nodes other than {@code self} that may hold hints, in order of preference
   * @param w number of nodes that must store the version durably, 1 to the number of owners
   * @param caughtUp how many of those nodes must be caught-up owners, 0 to {@code w}
   * @param remote the nodes in other regions
   */
  public record Plan(
      NodeId self,
      List<NodeId> owners,
      Set<NodeId> reachable,
      List<NodeId> fallbacks,
      int w,
      boolean strict,
      int caughtUp,
      Set<NodeId> remote) {

    public static Plan of(NodeId self, Route route, int w, boolean strict, int caughtUp) {
      List<NodeId> fallbacks = new ArrayList<>(route.fallbacks());
      fallbacks.remove(self);
      return new Plan(
          self,
          route.localFirst(route.owners()),
          route.reachable(),
          fallbacks,
          w,
          strict,
          caughtUp,
          route.remote());
    }

    /** Returns the owners for which a coordinator that acts as a fallback node must hold hints. */
    List<NodeId> hintTargets() {
      return owners.stream().filter(owner -> !isHintOptional(owner)).toList();
    }

    private boolean isHintOptional(NodeId owner) {
      return remote.contains(owner) && (strict || localAmong(owners) >= w);
    }

    private int localAmong(Collection<NodeId> nodes) {
      return (int) nodes.stream().filter(node -> !remote.contains(node)).count();
    }
  }

  /** A node's response to a request to store the version or a hint. */
  public sealed interface Reply {
    NodeId from();
  }

  /**
   * An owner has stored the version durably.
   *
   * @param concurrent whether the owner holds siblings of the version
   * @param newestTimestamp highest timestamp that the owner has for the key
   */
  public record Stored(NodeId from, boolean caughtUp, boolean concurrent, long newestTimestamp)
      implements Reply {}

  /** A node has durably stored a hint for {@code targets}. */
  public record HintStored(NodeId from, Set<NodeId> targets) implements Reply {}

  /** An owner refused or failed to store the version. */
  public record NotStored(NodeId from) implements Reply {}

  /** An owner refused the version because its disk is behind, and may accept it later. */
  public record Busy(NodeId from) implements Reply {}

  /**
   * An owner refused the version because a change of owners is pending, and the write has stopped
   * waiting for that change.
   */
  public record Sealed(NodeId from) implements Reply {}

  /** A node refused or failed to store a hint. */
  public record HintNotStored(NodeId from) implements Reply {}

  private enum Delivery {
    SENT, // the version was sent to the owner
    HINTED, // a hint for the owner was sent but not yet acknowledged
    DONE // the owner has the version, or a hint for the owner is stored or optional
  }

  private final Plan plan;
  private final Map<NodeId, Delivery> deliveries = new LinkedHashMap<>(); // by owner
  private final Map<NodeId, Set<NodeId>> hinted = new LinkedHashMap<>(); // holder -> targets
  private final Set<NodeId> storing = new HashSet<>(); // owners that may still acknowledge
  private final Set<NodeId> busy = new HashSet<>(); // the subset of storing that was busy last time
  private final Set<NodeId> toResend = new HashSet<>(); // the subset of busy with no open request
  // Nodes that were sent a hint and have not responded yet.
  private final Set<NodeId> storingHints = new HashSet<>();
  private final Set<NodeId> replicas = new HashSet<>(); // owners that have the version on disk
  private final Set<NodeId> caughtUp = new HashSet<>(); // the caught-up subset of replicas
  private final Map<NodeId, Set<NodeId>> storedHints = new LinkedHashMap<>(); // holder -> targets
  private final Set<NodeId> refusingHints = new HashSet<>();
  private final Deque<NodeId> fallbacks;
  private boolean slow;

  public WriteRound(Plan plan) {
    Invariant.check(
        plan.w() >= 1 && plan.w() <= plan.owners().size() && plan.caughtUp() <= plan.w(),
        "no write can meet %s",
        plan);
    Invariant.check(
        Collections.disjoint(plan.owners(), plan.fallbacks()),
        "a node would count both as an owner and as a fallback node: %s",
        plan);
    this.plan = plan;
    this.fallbacks = new ArrayDeque<>(plan.fallbacks());
  }

  /**
   * Starts the replication and returns the messages to send. There is no message for the
   * coordinator's own replica or hint, because assigning the version has already stored it there.
   */
  public List<Send> start() {
    return plan.owners().contains(plan.self()) ? startAsOwner() : startAsFallback();
  }

  /**
   * Returns the message that stores the version on the coordinator itself, for a version that was
   * assigned without being stored.
   */
  public List<Send> startHere() {
    boolean isOwner = plan.owners().contains(plan.self());
    return List.of(
        isOwner
            ? new SendStore(plan.self())
            : new SendHint(plan.self(), Set.copyOf(plan.hintTargets())));
  }

  /**
   * Returns the messages that resend the version to owners that did not store it, or that did not
   * count because they were catching up.
   */
  public List<Send> resend() {
    List<Send> sends = new ArrayList<>();
    Set<NodeId> done = lacksCaughtUp() ? caughtUp : replicas;
    toResend.clear();
    for (NodeId owner : plan.owners()) {
      boolean isHere = owner.equals(plan.self()) || plan.reachable().contains(owner);
      if (isHere && !done.contains(owner)) {
        storing.add(owner);
        sends.add(new SendStore(owner));
      }
    }
    return sends;
  }

  /** Returns the messages that resend the version to the owners that have refused it as busy. */
  List<Send> resendToBusy() {
    List<Send> sends =
        plan.owners().stream().filter(toResend::contains).<Send>map(SendStore::new).toList();
    toResend.clear();
    return sends;
  }

  /** Stops waiting for the busy owners, and returns the hints for them. */
  List<Send> giveUpOnBusy() {
    return plan.owners().stream()
        .filter(busy::contains)
        .flatMap(owner -> replied(new NotStored(owner)).stream())
        .toList();
  }

  /** Returns the owners whose latest response was {@link Busy}. */
  Set<NodeId> busyOwners() {
    return Collections.unmodifiableSet(busy);
  }

  /**
   * Returns whether only a busy owner can complete the quorum, so that waiting is all that helps.
   */
  boolean needsBusyOwner() {
    return !busy.isEmpty()
        && (plan.strict() || plan.fallbacks().isEmpty())
        && union(replicas, storing).size() - busy.size() < plan.w();
  }

  /** Records a node's response, and returns any hints that must be sent as a result. */
  public List<Send> replied(Reply reply) {
    List<Send> sends = new ArrayList<>();
    switch (reply) {
      case Stored stored -> stored(stored.from(), stored.caughtUp());
      case Busy _ -> {
        if (storing.contains(reply.from())) {
          busy.add(reply.from());
          toResend.add(reply.from());
        }
      }
      case HintStored hint -> hintStored(hint.from(), hint.targets());
      case NotStored _ -> notStored(reply.from(), sends);
      case Sealed _ -> sealed(reply.from(), sends);
      case HintNotStored _ -> {
        refusingHints.add(reply.from());
        replaceHolder(reply.from(), sends);
      }
    }
    useSpareHolders(sends);
    return sends;
  }

  private List<Send> startAsOwner() {
    List<Send> sends = new ArrayList<>();
    for (NodeId owner : plan.owners()) {
      boolean self = owner.equals(plan.self());
      if (self || plan.reachable().contains(owner)) {
        deliveries.put(owner, Delivery.SENT);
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

  /**
   * Starts the replication of a version that the coordinator holds as hints for the {@link
   * Plan#hintTargets}.
   */
  List<Send> startAsFallback() {
    List<Send> sends = new ArrayList<>();
    List<NodeId> targets = plan.hintTargets();
    targets.forEach(owner -> deliveries.put(owner, Delivery.HINTED));
    hinted.put(plan.self(), Set.copyOf(targets));
    storingHints.add(plan.self());
    for (NodeId owner : plan.owners()) {
      // The owner was too slow to coordinate the write, but may still store the version.
      if (plan.reachable().contains(owner)) {
        deliveries.putIfAbsent(owner, Delivery.SENT);
        storing.add(owner);
        sends.add(new SendStore(owner));
      } else if (!targets.contains(owner)) {
        hintIfThereIsSpace(owner, sends);
      }
    }
    for (NodeId owner : targets) {
      if (storingHints.size() < plan.w()) {
        spread(owner, sends);
      }
    }
    return sends;
  }

  private void stopWaitingFor(NodeId owner) {
    storing.remove(owner);
    busy.remove(owner);
    toResend.remove(owner);
  }

  private void stored(NodeId owner, boolean hasCaughtUp) {
    Invariant.check(
        plan.owners().contains(owner), "node %s would count as an owner in %s", owner, plan);
    stopWaitingFor(owner);
    replicas.add(owner);
    if (hasCaughtUp) {
      caughtUp.add(owner);
    }
    deliveries.put(owner, Delivery.DONE);
  }

  private void hintStored(NodeId holder, Set<NodeId> targets) {
    storedHints.computeIfAbsent(holder, any -> new HashSet<>()).addAll(targets);
    targets.forEach(target -> deliveries.replace(target, Delivery.DONE));
    if (storedHints.get(holder).containsAll(hinted.getOrDefault(holder, Set.of()))) {
      storingHints.remove(holder);
    }
  }

  private void notStored(NodeId owner, List<Send> sends) {
    stopWaitingFor(owner);
    if (deliveries.get(owner) == Delivery.SENT) {
      hint(owner, sends);
    }
  }

  /**
   * Handles an owner whose replica rejects writes during a change of owners. That owner is asked to
   * store a hint for itself, because no fallback node may be available.
   */
  private void sealed(NodeId owner, List<Send> sends) {
    stopWaitingFor(owner);
    deliveries.replace(owner, Delivery.SENT, Delivery.HINTED);
    addHint(owner, owner, sends);
  }

  private void replaceHolder(NodeId holder, List<Send> sends) {
    storingHints.remove(holder);
    Set<NodeId> orphans = hinted.remove(holder);
    for (NodeId owner : plan.owners()) {
      if (orphans != null && orphans.contains(owner) && deliveries.get(owner) == Delivery.HINTED) {
        hint(owner, sends);
      }
    }
  }

  /**
   * Records that responses are overdue, and returns a hint to send for each owner that has not
   * responded. An owner without fallback nodes leaves that to {@link #replaceSilentHolders}. Its
   * own hints cannot count towards w, and would multiply the work of a cluster that is merely busy.
   */
  public List<Send> slow() {
    slow = true;
    boolean cannotCount = plan.fallbacks().isEmpty() && plan.owners().contains(plan.self());
    return cannotCount ? List.of() : hintSilentOwners(new ArrayList<>());
  }

  /** Returns the hints that {@link #slow} has deferred and that are still needed. */
  List<Send> deferredHints() {
    return slow ? hintSilentOwners(new ArrayList<>()) : List.of();
  }

  private List<Send> hintSilentOwners(List<Send> sends) {
    for (NodeId owner : plan.owners()) {
      if (deliveries.get(owner) == Delivery.SENT && (!busy.contains(owner) || mayHintCount())) {
        hint(owner, sends);
      }
    }
    useSpareHolders(sends);
    return sends;
  }

  private boolean mayHintCount() {
    return !plan.strict() && !fallbacks.isEmpty() && !isMet();
  }

  /**
   * Replaces the hint holders that have not responded, since they may be down too, and returns the
   * new hints to send, including those for silent owners that have none yet.
   */
  public List<Send> replaceSilentHolders() {
    List<Send> sends = new ArrayList<>();
    for (NodeId holder : List.copyOf(storingHints)) {
      if (!holder.equals(plan.self())) {
        replaceHolder(holder, sends);
      }
    }
    return hintSilentOwners(sends);
  }

  private void hint(NodeId owner, List<Send> sends) {
    if (plan.isHintOptional(owner)) {
      hintIfThereIsSpace(owner, sends);
      return;
    }
    deliveries.put(owner, Delivery.HINTED);
    if (!spread(owner, sends)
        && !owner.equals(plan.self())
        && !refusingHints.contains(plan.self())) {
      addHint(
          plan.self(),
          owner,
          sends); // no fallback node is left, so the coordinator stores the hint itself
    }
  }

  /**
   * Handles a remote owner whose hint the quorum can never need. During a long partition, such
   * hints would fill the fallback nodes, which must keep their space for the hints that count
   * towards w.
   */
  private void hintIfThereIsSpace(NodeId owner, List<Send> sends) {
    deliveries.put(owner, Delivery.DONE);
    int last = sends.size() - 1;
    if (last >= 0 && sends.get(last) instanceof SendOptionalHint hint) {
      sends.set(last, new SendOptionalHint(plan.self(), union(hint.targets(), Set.of(owner))));
    } else {
      sends.add(new SendOptionalHint(plan.self(), Set.of(owner)));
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
   * Reuses fallback nodes whose hints do not count towards w. Each one is asked to hold a hint for
   * an owner that has neither the version nor a hint that counts.
   */
  private void useSpareHolders(List<Send> sends) {
    if (plan.strict() || hinted.isEmpty() && storedHints.isEmpty() || isMet()) {
      return;
    }
    Map<NodeId, Set<NodeId>> expected = new LinkedHashMap<>(storedHints);
    hinted.forEach((holder, targets) -> expected.merge(holder, targets, WriteRound::union));
    Map<NodeId, NodeId> holderOf = match(expected);
    Deque<NodeId> spare = new ArrayDeque<>(expected.keySet());
    spare.removeIf(node ->
        plan.owners().contains(node)
            || holderOf.containsValue(node)
            || refusingHints.contains(node));
    for (NodeId owner : plan.owners()) {
      boolean isCovered =
          replicas.contains(owner)
              || holderOf.containsKey(owner)
              || (deliveries.get(owner) == Delivery.SENT && !(slow && busy.contains(owner)));
      if (!isCovered && !spare.isEmpty()) {
        addHint(spare.remove(), owner, sends);
      }
    }
  }

  /**
   * Computes a maximum bipartite matching between the owners that lack the version and the nodes
   * that hold hints for them. An owner that holds a hint for itself is matched with itself.
   *
   * @param hints for each node that holds hints, the owners for which it holds them
   * @return for each matched owner, the node whose hint counts for it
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

  /**
   * Searches for an augmenting path: matches a hint holder with one of the owners for which it has
   * a hint, and rematches other holders if necessary.
   */
  private boolean pair(
      NodeId holder,
      Map<NodeId, Set<NodeId>> hints,
      Map<NodeId, NodeId> holderOf,
      Set<NodeId> excluded) {
    for (NodeId owner : plan.owners()) {
      if (hints.getOrDefault(holder, Set.of()).contains(owner)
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
   * Returns the number of durable copies that count towards w. An owner counts for its replica or
   * for a hint for itself, but not for hints that it holds for other owners. While fewer owners
   * have caught up than the plan requires, only the caught-up owners count.
   */
  public int count() {
    if (lacksCaughtUp()) {
      return caughtUp.size();
    }
    Set<NodeId> copies =
        plan.strict() || storedHints.isEmpty()
            ? replicas
            : union(replicas, match(storedHints).keySet());
    int count = waitsForLocalOwners() ? plan.localAmong(copies) : copies.size();
    Invariant.check(
        count <= plan.owners().size(),
        "%d copies would count for %d owners",
        count,
        plan.owners().size());
    return count;
  }

  private boolean waitsForLocalOwners() {
    return !plan.remote().isEmpty()
        && !plan.strict()
        && !slow
        && plan.localAmong(storing) > plan.localAmong(busy);
  }

  private boolean lacksCaughtUp() {
    return caughtUp.size() < plan.caughtUp();
  }

  /** Returns the owners that have stored the version but do not count until they have caught up. */
  public Set<NodeId> catchingUp() {
    if (!lacksCaughtUp()) {
      return Set.of();
    }
    Set<NodeId> others = new HashSet<>(replicas);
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

  /**
   * Returns whether w can no longer be met: either no response is outstanding, or responses are
   * overdue and too few nodes could still acknowledge.
   */
  public boolean cannotMeetQuorum() {
    if (storing.isEmpty() && storingHints.isEmpty()) {
      return !isMet();
    }
    if (!slow) {
      return false;
    }
    Set<NodeId> possible = union(replicas, storing);
    if (!plan.strict()) {
      possible = union(possible, fallbacksAmong(union(storedHints.keySet(), storingHints)));
      plan.owners().stream()
          .filter(owner -> hinted.getOrDefault(owner, Set.of()).contains(owner))
          .forEach(possible::add);
    }
    return possible.size() < plan.w() || union(caughtUp, storing).size() < plan.caughtUp();
  }

  private static Set<NodeId> union(Set<NodeId> some, Set<NodeId> more) {
    Set<NodeId> all = new HashSet<>(some);
    all.addAll(more);
    return all;
  }

  /** Returns whether every owner either has the version or has a hint stored for it. */
  boolean isSettled() {
    for (NodeId owner : plan.owners()) {
      if (deliveries.get(owner) != Delivery.DONE) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns whether the round is finished: every owner has the version or a hint, or no response is
   * outstanding.
   */
  public boolean isOver() {
    return isSettled() || storing.isEmpty() && storingHints.isEmpty();
  }
}
