package aitta.core.quorum;

import aitta.core.model.NodeId;
import aitta.core.version.Context;
import aitta.core.version.Digest;
import aitta.core.version.Siblings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Read in progress: who was asked, and what came back. Dynamo, SOSP 2007, section 4.5. For one
 * thread.
 */
public final class ReadRound {
  /** Next action of the coordinator. */
  public sealed interface Step {}

  /** Send these questions, then wait. May be empty. */
  public record Asking(List<Ask> asks) implements Step {}

  /**
   * Answer the client.
   *
   * @param repairs owners with stale data, to be sent {@code merged} afterwards
   */
  public record Answer(Siblings merged, int answered, List<NodeId> repairs) implements Step {}

  /**
   * Too few replicas can answer.
   *
   * @param catchingUp owners that answered, but do not count before they have caught up
   */
  public record GiveUp(int required, int received, List<NodeId> catchingUp) implements Step {
    public GiveUp {
      catchingUp = List.copyOf(catchingUp);
    }
  }

  /**
   * Question to one node.
   *
   * @param fallback whether to ask for hints that the node holds, instead of an owner's replica
   * @param full whether to return values, or only a digest
   */
  public record Ask(NodeId node, boolean fallback, boolean full) {}

  /**
   * Nodes that a read may ask.
   *
   * @param reachable owners that can be reached, in the order in which to ask them
   * @param unreachable owners that seem to be down: asked last
   * @param fallbacks nodes that may hold hints for owners that are down; empty for strict reads
   * @param r replies needed, 1 to the number of owners
   */
  public record Plan(
      List<NodeId> reachable,
      List<NodeId> unreachable,
      List<NodeId> fallbacks,
      int r,
      boolean strict) {}

  private static final class Slot {
    final boolean fallback;
    final boolean away;
    final int askedAt; // value of slow at that time
    boolean waiting = true;
    boolean failed;
    boolean catchingUp;
    Siblings full;
    Digest digest;

    Slot(boolean fallback, boolean away, int askedAt) {
      this.fallback = fallback;
      this.away = away;
      this.askedAt = askedAt;
    }

    boolean hasReplied() {
      return !failed && (full != null || digest != null);
    }

    Digest known() {
      return full != null ? full.digest() : digest;
    }
  }

  private record Candidate(NodeId node, boolean fallback, boolean away) {}

  private final Plan plan;
  private final long nowMillis;
  private final Map<NodeId, Slot> slots = new LinkedHashMap<>();
  private final Deque<Candidate> candidates = new ArrayDeque<>();
  private int slow; // number of timeouts; as many nodes are asked beyond r
  private boolean late;
  private Siblings hinted = Siblings.EMPTY;

  /**
   * @param nowMillis wall clock at the start of the request: decides what has expired
   */
  public ReadRound(Plan plan, long nowMillis) {
    this.plan = plan;
    this.nowMillis = nowMillis;
    plan.reachable().forEach(node -> candidates.add(new Candidate(node, false, false)));
    if (!plan.strict()) {
      plan.fallbacks().forEach(node -> candidates.add(new Candidate(node, true, false)));
    }
    plan.unreachable().forEach(node -> candidates.add(new Candidate(node, false, true)));
  }

  /**
   * @param caughtUp whether a strict read may count the replica
   */
  public void replied(NodeId from, Siblings full, boolean caughtUp) {
    Slot slot = slots.get(from);
    if (slot != null) {
      slot.full = full;
      slot.catchingUp = !caughtUp;
      slot.waiting = false;
    }
  }

  public void replied(NodeId from, Digest digest, boolean caughtUp) {
    Slot slot = slots.get(from);
    if (slot != null && slot.full == null) {
      slot.digest = digest;
      slot.catchingUp = !caughtUp;
      slot.waiting = false;
    }
  }

  /** Adds the hints that a sealed owner holds to the result. Its replica replies separately. */
  public void hinted(Siblings siblings) {
    hinted = hinted.join(siblings);
  }

  /** Records that a node refused or will never answer. */
  public void failed(NodeId from) {
    Slot slot = slots.get(from);
    if (slot != null && slot.full == null) {
      slot.failed = true;
      slot.waiting = false;
    }
  }

  /** Records that replies are overdue: one more node is asked. */
  public void slow() {
    slow++;
  }

  /** Records that the deadline has passed. */
  public void late() {
    late = true;
  }

  /**
   * Next action, given all replies so far. Each question is returned once.
   *
   * <p>Owners that are catching up count only where r others cannot be reached: they may hold
   * deleted versions whose tombstones are already collected elsewhere.
   */
  public Step step() {
    boolean enoughCaughtUp = plan.strict() || ownersAnswered(false) >= plan.r();
    boolean all = !enoughCaughtUp && !isWaitingForCaughtUp();
    int answered = answered(all);
    Siblings merged = merged(all);
    List<Ask> asks = new ArrayList<>();
    if (answered >= plan.r()) {
      if (fetchesMissing(merged, all, asks)) {
        askMore(
            answered, plan.r() + slow, asks); // another owner may have it too, if this one is slow
      } else {
        boolean ownerAnswered = merged.hasLive(nowMillis) || ownersAnswered(all) > 0;
        if (ownerAnswered) {
          return new Answer(merged, answered, repairs(merged));
        }
        askMore(answered, plan.r() + 1 + slow, asks);
      }
    } else {
      askMore(answered, plan.r() + slow, asks);
    }
    boolean hopeless =
        asks.isEmpty()
            && slots.values().stream().noneMatch(s -> s.waiting && !(s.away && slow > 0));
    return late || hopeless ? new GiveUp(plan.r(), answered, catchingUp()) : new Asking(asks);
  }

  /**
   * Whether an owner that is catching up has answered, and a caught-up one may still answer soon.
   */
  private boolean isWaitingForCaughtUp() {
    Candidate next = candidates.peek();
    boolean more = next != null && !next.fallback() && !next.away();
    return !late
        && slots.values().stream().anyMatch(slot -> slot.hasReplied() && slot.catchingUp)
        && (more || slots.values().stream().anyMatch(this::isDueSoon));
  }

  private boolean isDueSoon(Slot slot) {
    boolean owner = !slot.fallback && !slot.away;
    return owner && slot.waiting && !slot.hasReplied() && slot.askedAt == slow;
  }

  /** Owners that answered but did not count. */
  private List<NodeId> catchingUp() {
    List<NodeId> catchingUp = new ArrayList<>();
    slots.forEach(
        (node, slot) -> {
          if (plan.strict() && slot.hasReplied() && slot.catchingUp) {
            catchingUp.add(node);
          }
        });
    return catchingUp;
  }

  /**
   * @param all whether owners that are catching up count
   */
  private int answered(boolean all) {
    return (int) slots.values().stream().filter(slot -> isHeard(slot, all)).count();
  }

  private long ownersAnswered(boolean all) {
    return slots.values().stream().filter(slot -> isHeard(slot, all) && !slot.fallback).count();
  }

  private static boolean isHeard(Slot slot, boolean all) {
    return slot.hasReplied() && (all || !slot.catchingUp);
  }

  /**
   * Merges the full replies, and removes versions that the digests show to be superseded.
   *
   * @param all whether owners that are catching up count
   */
  private Siblings merged(boolean all) {
    Siblings merged = hinted;
    for (Slot slot : slots.values()) {
      if (slot.full != null && (all || !slot.catchingUp)) {
        merged = merged.join(slot.full);
      }
    }
    Siblings before;
    do { // a version removed by one digest may let another one apply
      before = merged;
      for (Slot slot : slots.values()) {
        if (slot.full == null && isHeard(slot, all)) {
          merged = merged.informedBy(slot.digest);
        }
      }
    } while (!merged.equals(before));
    return merged;
  }

  /**
   * Asks for values that are known only by digest: one owner for each, unless answers are slow.
   *
   * @return whether any are missing
   */
  private boolean fetchesMissing(Siblings merged, boolean all, List<Ask> asks) {
    boolean missing = false;
    Context known = merged.context();
    for (Map.Entry<NodeId, Slot> entry : slots.entrySet()) {
      Slot slot = entry.getValue();
      if (slot.full == null
          && isHeard(slot, all)
          && !slot.digest.dots().stream().allMatch(known::covers)) {
        missing = true;
        known = slow > 0 ? known : known.join(slot.digest.context());
        if (!slot.waiting) {
          slot.waiting = true;
          asks.add(new Ask(entry.getKey(), slot.fallback, true));
        }
      }
    }
    return missing;
  }

  private void askMore(int answered, int wanted, List<Ask> asks) {
    long outstanding = slots.values().stream().filter(s -> s.waiting && !s.hasReplied()).count();
    boolean fullOnItsWay =
        slots.values().stream()
            .anyMatch(s -> s.full != null && !s.catchingUp || s.waiting && !s.fallback);
    while (answered + outstanding < wanted && !candidates.isEmpty()) {
      Candidate next = candidates.poll();
      boolean full = next.fallback() || !fullOnItsWay || slow > 0;
      fullOnItsWay |= full && !next.fallback();
      slots.put(next.node(), new Slot(next.fallback(), next.away(), slow));
      asks.add(new Ask(next.node(), next.fallback(), full));
      outstanding++;
    }
  }

  /**
   * Owners to repair. A replica that is catching up may hold deleted versions whose tombstones are
   * already collected elsewhere; what it alone has is never spread by a read, but by its exchanges.
   */
  private List<NodeId> repairs(Siblings merged) {
    boolean allCaughtUp = slots.values().stream().noneMatch(slot -> slot.catchingUp);
    if (!allCaughtUp && !merged(false).includes(merged)) {
      return List.of();
    }
    List<NodeId> stale = new ArrayList<>();
    Digest target = merged.digest();
    for (Map.Entry<NodeId, Slot> entry : slots.entrySet()) {
      Slot slot = entry.getValue();
      if (slot.hasReplied() && !slot.fallback && !slot.known().includes(target)) {
        stale.add(entry.getKey());
      }
    }
    return stale;
  }
}
