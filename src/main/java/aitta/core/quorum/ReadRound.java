package aitta.core.quorum;

import aitta.core.model.Invariant;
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
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one quorum read. It tracks which nodes were asked and what they returned,
 * and decides the coordinator's next step. Dynamo, SOSP 2007, section 4.5. Not thread-safe.
 */
public final class ReadRound {
  /** The next action that the coordinator of a read must take. */
  public sealed interface Step {}

  /** The coordinator must send these requests, if there are any, and wait for responses. */
  public record SendRequests(List<ReplicaRequest> requests) implements Step {}

  /**
   * The read is complete, and the coordinator must respond to the client.
   *
   * @param repairs stale owners, to which the coordinator then sends {@code merged} as read repair
   */
  public record Respond(Siblings merged, int answered, List<NodeId> repairs) implements Step {}

  /**
   * The read has failed, because too few replicas can respond.
   *
   * @param catchingUp owners that responded but did not count, because they are still catching up
   */
  public record GiveUp(int required, int received, List<NodeId> catchingUp) implements Step {
    public GiveUp {
      catchingUp = List.copyOf(catchingUp);
    }
  }

  /**
   * A read request to one node.
   *
   * @param fallback whether to read the node's hints instead of its replica
   * @param full whether to fetch the values, or only a digest
   */
  public record ReplicaRequest(NodeId node, boolean fallback, boolean full) {}

  /**
   * The nodes that a read may contact, and the quorum that it needs.
   *
   * @param reachable reachable owners, in the order in which to ask them
   * @param unreachable owners that appear to be down, which are asked last
   * @param fallbacks nodes that may hold hints for owners that are down; empty for strict reads
   * @param r number of responses needed, 1 to the number of owners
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
    final int askedAt; // number of timeouts that had passed when the node was asked
    boolean waiting = true;
    boolean failed;
    boolean catchingUp;
    @Nullable Siblings full;
    @Nullable Digest digest;

    Slot(boolean fallback, boolean away, int askedAt) {
      this.fallback = fallback;
      this.away = away;
      this.askedAt = askedAt;
    }

    boolean hasReplied() {
      return !failed && (full != null || digest != null);
    }

    Digest known() {
      return full != null ? full.digest() : Objects.requireNonNull(digest);
    }
  }

  private record Candidate(NodeId node, boolean fallback, boolean away) {}

  private final Plan plan;
  private final long nowMillis;
  private final Map<NodeId, Slot> slots = new LinkedHashMap<>();
  private final Deque<Candidate> candidates = new ArrayDeque<>();
  private int slow; // number of timeouts so far; each one adds a hedged request
  private boolean late;
  private Siblings hinted = Siblings.EMPTY;

  /**
   * Creates a round that has not sent any request yet.
   *
   * @param nowMillis wall-clock time at the start of the read, which determines which versions have
   *     expired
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
   * Records a node's response with the full values.
   *
   * @param caughtUp whether the replica has caught up, so that a strict read may count it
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

  /**
   * Merges an owner's hints into the result. An owner stores writes as hints while a change of
   * owners is pending. The response from its replica arrives separately.
   */
  public void hinted(Siblings siblings) {
    hinted = hinted.join(siblings);
  }

  /** Records that a node refused the request or will never respond. */
  public void failed(NodeId from) {
    Slot slot = slots.get(from);
    if (slot != null && slot.full == null) {
      slot.failed = true;
      slot.waiting = false;
    }
  }

  /**
   * Records that responses are overdue, so that the next step sends a hedged request to one more
   * node.
   */
  public void slow() {
    slow++;
  }

  /** Returns the node that the next hedged request would go to, or null if all were asked. */
  public @Nullable NodeId nextCandidate() {
    Candidate next = candidates.peek();
    return next == null ? null : next.node();
  }

  /** Records that the deadline has passed. */
  public void late() {
    late = true;
  }

  /**
   * Returns the next action, given all responses so far. Each request is returned only once.
   *
   * <p>An owner that is catching up may still hold deleted versions whose tombstones were
   * garbage-collected elsewhere. Its response therefore counts only if fewer than r caught-up
   * owners can be reached.
   */
  public Step step() {
    boolean enoughCaughtUp = plan.strict() || ownersAnswered(false) >= plan.r();
    boolean all = !enoughCaughtUp && !isWaitingForCaughtUp();
    int answered = answered(all);
    Siblings merged = merged(all);
    List<ReplicaRequest> asks = new ArrayList<>();
    if (answered >= plan.r()) {
      if (fetchesMissing(merged, all, asks)) {
        askMore(
            // hedge: if the fetch is slow, another owner may have the same value
            answered, plan.r() + slow, asks);
      } else {
        boolean ownerAnswered = merged.hasLive(nowMillis) || ownersAnswered(all) > 0;
        if (ownerAnswered) {
          Invariant.check(
              !plan.strict() || ownersAnswered(false) >= plan.r(),
              "a strict read would succeed without r caught-up owners: %s",
              plan);
          return new Respond(merged, answered, repairs(merged));
        }
        askMore(answered, plan.r() + 1 + slow, asks);
      }
    } else {
      askMore(answered, plan.r() + slow, asks);
    }
    boolean hopeless = asks.isEmpty() && count(s -> s.waiting && !(s.away && slow > 0)) == 0;
    return late || hopeless ? new GiveUp(plan.r(), answered, catchingUp()) : new SendRequests(asks);
  }

  /**
   * Returns whether an owner that is catching up has responded, and a caught-up owner may still
   * respond soon.
   */
  private boolean isWaitingForCaughtUp() {
    Candidate next = candidates.peek();
    boolean more = next != null && !next.fallback() && !next.away();
    return !late
        && count(slot -> slot.hasReplied() && slot.catchingUp) > 0
        && (more || count(this::isDueSoon) > 0);
  }

  private boolean isDueSoon(Slot slot) {
    boolean owner = !slot.fallback && !slot.away;
    return owner && slot.waiting && !slot.hasReplied() && slot.askedAt == slow;
  }

  /**
   * Returns the owners that responded to a strict read but did not count, because they are catching
   * up.
   */
  private List<NodeId> catchingUp() {
    return nodes(slot -> plan.strict() && slot.hasReplied() && slot.catchingUp);
  }

  private List<NodeId> nodes(Predicate<Slot> matches) {
    return count(matches) == 0
        ? List.of()
        : slots.keySet().stream().filter(node -> matches.test(slots.get(node))).toList();
  }

  /**
   * Returns the number of responses that count towards r.
   *
   * @param all whether owners that are catching up count
   */
  private int answered(boolean all) {
    return count(slot -> isHeard(slot, all));
  }

  private int ownersAnswered(boolean all) {
    return count(slot -> isHeard(slot, all) && !slot.fallback);
  }

  private int count(Predicate<Slot> matches) {
    int count = 0;
    for (Slot slot : slots.values()) {
      count += matches.test(slot) ? 1 : 0;
    }
    return count;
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
    do { // Repeat until stable: removing a version can make another digest applicable.
      before = merged;
      for (Slot slot : slots.values()) {
        if (slot.full == null && isHeard(slot, all)) {
          merged = merged.informedBy(Objects.requireNonNull(slot.digest));
        }
      }
    } while (!merged.equals(before));
    return merged;
  }

  /**
   * Adds requests for the values that are known only from a digest. Each value is requested from
   * one owner, or from all owners that have it if responses are slow.
   *
   * @return whether any value is missing
   */
  private boolean fetchesMissing(Siblings merged, boolean all, List<ReplicaRequest> asks) {
    boolean missing = false;
    Context known = merged.context();
    for (Map.Entry<NodeId, Slot> entry : slots.entrySet()) {
      Slot slot = entry.getValue();
      if (slot.full == null && isHeard(slot, all) && !known.coversAll(slot.known().dots())) {
        missing = true;
        known = slow > 0 ? known : known.join(slot.known().context());
        if (!slot.waiting) {
          slot.waiting = true;
          asks.add(new ReplicaRequest(entry.getKey(), slot.fallback, true));
        }
      }
    }
    return missing;
  }

  private void askMore(int answered, int wanted, List<ReplicaRequest> asks) {
    int outstanding = count(s -> s.waiting && !s.hasReplied());
    boolean fullOnItsWay =
        count(s -> s.full != null && !s.catchingUp || s.waiting && !s.fallback) > 0;
    while (answered + outstanding < wanted && !candidates.isEmpty()) {
      Candidate next = candidates.poll();
      boolean full = next.fallback() || !fullOnItsWay || slow > 0;
      fullOnItsWay |= full && !next.fallback();
      Slot earlier = slots.put(next.node(), new Slot(next.fallback(), next.away(), slow));
      Invariant.check(earlier == null, "node %s appears twice in %s", next.node(), plan);
      asks.add(new ReplicaRequest(next.node(), next.fallback(), full));
      outstanding++;
    }
  }

  /**
   * Returns the owners that need read repair.
   *
   * <p>A replica that is catching up may still hold deleted versions whose tombstones were
   * garbage-collected elsewhere. Read repair would resurrect those versions, so it is skipped if
   * only such a replica has some version. Anti-entropy repairs the key instead.
   */
  private List<NodeId> repairs(Siblings merged) {
    boolean allCaughtUp = count(slot -> slot.catchingUp) == 0;
    if (!allCaughtUp && !merged(false).includes(merged)) {
      return List.of();
    }
    Digest target = merged.digest();
    return nodes(slot -> slot.hasReplied() && !slot.fallback && !slot.known().includes(target));
  }
}
