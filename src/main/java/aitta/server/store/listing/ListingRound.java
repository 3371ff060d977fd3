package aitta.server.store.listing;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.ListEntry;
import aitta.core.request.ListOutcome;
import aitta.core.ring.Route;
import aitta.server.cluster.peer.message.ListingMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one attempt to build a page of a key listing: which nodes are asked for which ranges, and
 * the merge of their responses. It uses no actor and no clock. Not thread-safe.
 *
 * <p>A <em>portion</em> is a group of ranges that is requested from one node. If several owners of
 * a range must respond, the range appears in one portion per owner. The page is a k-way merge of
 * the portions' rows. The merge pauses while a portion has no buffered row but may still have rows
 * to fetch.
 *
 * <p>Requests are hedged (Dean and Barroso, The Tail at Scale, 2013): if node A is slow, B and C
 * are also asked for A's ranges, and the first response is used.
 */
final class ListingRound {
  /**
   * A request that the coordinator must send to {@code node}, for the rows of one portion (a group
   * of ranges that are requested from one node).
   */
  record RowRequest(
      int portion, NodeId node, List<Integer> ranges, String from, int limit, int maxBytes) {}

  /** The coordinator's next action: wait for responses, or finish. */
  sealed interface Step {}

  enum Wait implements Step {
    INSTANCE
  }

  record Done(ListOutcome outcome) implements Step {}

  /**
   * The owners of one range.
   *
   * @param reachable the reachable owners, in the order in which to ask them
   * @param needed the number of owners that must respond
   * @param n the total number of owners
   */
  record RangeOwners(List<NodeId> reachable, int needed, int n) {
    static RangeOwners of(Route route, Comparator<NodeId> order, int needed) {
      Stream<NodeId> reachable = route.reachableOwners().stream();
      return new RangeOwners(reachable.sorted(order).toList(), needed, route.owners().size());
    }
  }

  /** The first row and the size limits of the page. */
  record Plan(String from, int limit, int maxBytes) {}

  // Maximum number of ranges per request to a node. It limits the tables that the node opens at
  // once.
  private static final int MAX_RANGES = 128;
  private static final int MAX_ASKED = 64;
  private static final int MIN_BYTES = 64 * 1024;

  private static final class Portion {
    private final NodeId node;
    private final List<Integer> ranges;
    private final @Nullable Portion
        replaced; // the failed or slow portion that this one replaces, or null
    private final Deque<ListEntry> rows = new ArrayDeque<>();
    private String from; // the first row that has not been fetched yet
    private boolean asked;
    private boolean complete;

    Portion(NodeId node, List<Integer> ranges, String from, @Nullable Portion replaced) {
      this.replaced = replaced;
      this.node = node;
      this.ranges = new ArrayList<>(ranges);
      this.from = from;
    }

    boolean replaces(Portion other) {
      return replaced != null && (replaced == other || replaced.replaces(other));
    }

    /**
     * Returns whether the merge must wait for this group of ranges: no rows are buffered, but the
     * node may have more.
     */
    boolean isOpen() {
      return rows.isEmpty() && !complete;
    }
  }

  private final Plan plan;
  private final List<RangeOwners> owners;
  private final int needed; // the largest number of responses that any range needs
  private final ToIntFunction<ListEntry> neededFor;
  private final Map<Integer, Set<NodeId>> tried = new HashMap<>();
  private final Map<Integer, Set<NodeId>> withoutLog = new HashMap<>();
  private final Map<Integer, Portion> portions = new LinkedHashMap<>();
  // slow portions whose ranges were also requested elsewhere; a response may still arrive
  private final Map<Integer, Portion> hedged = new HashMap<>();
  private final List<ListEntry> entries = new ArrayList<>();
  private final Set<String> disputed = new HashSet<>();
  private int unconfirmed; // number of owners that must still return the page's last entry
  private int lastPortion;
  private int asked;
  private long bytes;
  private int lost = -1; // a range that has no responding owner, or -1

  /**
   * Creates a round and assigns each range to its preferred owners.
   *
   * @param owners the owners of each range, indexed by range
   * @param keyOf returns the key of an entry; used only if ranges need different quorums
   */
  ListingRound(Plan plan, List<RangeOwners> owners, Function<ListEntry, Key> keyOf) {
    this.plan = plan;
    this.owners = owners;
    this.needed = owners.stream().mapToInt(RangeOwners::needed).max().orElse(1);
    // Ranges have different numbers of owners while the replication factor changes.
    boolean isUniform = needed == 1 || owners.stream().allMatch(its -> its.needed() == needed);
    this.neededFor =
        entry -> isUniform ? needed : owners.get(keyOf.apply(entry).range(owners.size())).needed();
    for (int number = 1; number <= needed; number++) {
      List<Integer> ranges = new ArrayList<>(owners.size());
      for (int range = 0; range < owners.size(); range++) {
        if (owners.get(range).needed() >= number) {
          ranges.add(range);
        }
      }
      assign(ranges, plan.from(), null);
    }
  }

  /**
   * Assigns each range to its first owner that has not been tried yet, and groups the ranges by
   * node into new requests (portions).
   */
  private void assign(List<Integer> ranges, String from, @Nullable Portion replaced) {
    Map<NodeId, List<Integer>> byNode = new LinkedHashMap<>();
    for (int range : ranges) {
      if (withoutLog.getOrDefault(range, Set.of()).size() > owners.get(range).n() / 2) {
        // No entry was ever committed if a majority of the owners has no Raft log, so the range is
        // empty.
        continue;
      }
      Optional<NodeId> next = untried(range).findFirst();
      if (next.isEmpty()) {
        lost = range;
        return;
      }
      tried.computeIfAbsent(range, any -> new HashSet<>()).add(next.get());
      byNode.computeIfAbsent(next.get(), node -> new ArrayList<>()).add(range);
    }
    byNode.forEach((node, its) -> {
      for (int at = 0; at < its.size(); at += MAX_RANGES) {
        List<Integer> part = its.subList(at, Math.min(its.size(), at + MAX_RANGES));
        portions.put(++lastPortion, new Portion(node, part, from, replaced));
      }
    });
  }

  private Stream<NodeId> untried(int range) {
    Set<NodeId> without = tried.getOrDefault(range, Set.of());
    return owners.get(range).reachable().stream().filter(owner -> !without.contains(owner));
  }

  /**
   * Returns whether a range could not be listed although enough of its owners are reachable. The
   * range may be moving to other owners, so a new attempt with the current ring may succeed.
   */
  boolean isMoving() {
    return lost >= 0 && owners.get(lost).reachable().size() >= owners.get(lost).needed();
  }

  /** Returns the names on the page that some owners omitted or reported differently. */
  Set<String> disputed() {
    return disputed;
  }

  /** Returns the nodes that have not responded yet. */
  Set<NodeId> awaited() {
    Set<NodeId> awaited = new HashSet<>();
    portions.values().stream().filter(p -> p.asked).forEach(p -> awaited.add(p.node));
    return awaited;
  }

  /** Returns the requests to send now. Each request is returned only once. */
  List<RowRequest> nextRequests() {
    List<RowRequest> asks = new ArrayList<>();
    int wanted = plan.limit() - entries.size() + 1;
    int share = portions.size() == 1 ? wanted : wanted * 3 * needed / (2 * portions.size()) + 16;
    int maxBytes = Math.max(MIN_BYTES, plan.maxBytes() / Math.max(1, portions.size()));
    for (Map.Entry<Integer, Portion> entry : portions.entrySet()) {
      Portion portion = entry.getValue();
      if (asked < MAX_ASKED && !portion.asked && portion.isOpen()) {
        portion.asked = true;
        portion.from = position(portion);
        asked++;
        asks.add(
            new RowRequest(
                entry.getKey(),
                portion.node,
                List.copyOf(portion.ranges),
                portion.from,
                Math.min(wanted, share),
                maxBytes));
      }
    }
    return asks;
  }

  void onResponse(int number, ListingMessage.Rows answer) {
    Portion slow = hedged.remove(number);
    if (slow != null && answer.missing().isEmpty()) {
      reinstate(number, slow);
    }
    Portion portion = portions.get(number);
    if (portion == null || !portion.asked) {
      return; // a late response; other owners have taken over
    }
    boolean complete = answer.reached().isEmpty();
    if (!complete && answer.reached().compareTo(portion.from) <= 0) {
      failed(number); // a response without progress would cause an endless loop
      return;
    }
    portion.asked = false;
    asked--;
    for (int range : answer.withoutLog()) {
      withoutLog.computeIfAbsent(range, any -> new HashSet<>()).add(portion.node);
    }
    if (!answer.missing().isEmpty()) {
      portion.ranges.removeAll(answer.missing());
      // The new request is for other ranges, so it does not replace this portion.
      assign(answer.missing(), portion.from, portion.replaced);
    }
    portion.rows.addAll(answer.entries());
    portion.from = answer.reached();
    portion.complete = complete;
  }

  /**
   * Cancels a hedge, because the slow node has responded before the nodes that were asked in its
   * place. This is safe only while the page is waiting for a hedged request that starts at the same
   * row: the page then contains none of the hedged requests' rows, and they can all be dropped.
   */
  private void reinstate(int number, Portion slow) {
    List<Portion> replacements =
        portions.values().stream().filter(portion -> portion.replaces(slow)).toList();
    if (replacements.stream().noneMatch(one -> one.isOpen() && one.from.equals(slow.from))) {
      return;
    }
    Stream.concat(replacements.stream(), hedged.values().stream().filter(one -> one.replaces(slow)))
        .forEach(one ->
            one.ranges.forEach(range -> Objects.requireNonNull(tried.get(range)).remove(one.node)));
    asked += 1 - (int) replacements.stream().filter(one -> one.asked).count();
    portions.values().removeAll(replacements);
    hedged.values().removeIf(one -> one.replaces(slow));
    portions.put(number, slow);
  }

  /** Records that a node refused or was too slow, and reassigns its ranges to other owners. */
  void failed(int number) {
    Portion portion = portions.get(number);
    if (portion == null || !portion.asked) {
      return;
    }
    asked--;
    portions.remove(number);
    assign(portion.ranges, portion.from, portion);
  }

  /**
   * Hedges the outstanding requests by also assigning their ranges to other owners, where untried
   * owners exist.
   *
   * @return whether any request was hedged
   */
  boolean hedge() {
    boolean found = false;
    for (int number : List.copyOf(portions.keySet())) {
      Portion portion = Objects.requireNonNull(portions.get(number));
      if (portion.asked
          && portion.ranges.stream().allMatch(range -> untried(range).findAny().isPresent())) {
        hedged.put(number, portion);
        failed(number);
        found = true;
      }
    }
    return found;
  }

  /**
   * Merges the buffered rows into the page and returns the next action. The result does not depend
   * on the order in which responses arrived.
   */
  Step step() {
    while (lost < 0) {
      Portion lowest = null;
      String open = null; // the lowest row that may still arrive
      for (Portion portion : portions.values()) {
        if (portion.isOpen()) {
          open = lower(open, position(portion));
        } else if (!portion.rows.isEmpty()
            && (lowest == null || nameOf(portion).compareTo(nameOf(lowest)) < 0)) {
          lowest = portion;
        }
      }
      if (lowest == null) {
        return open == null ? new Done(new ListOutcome.Page(entries, null)) : Wait.INSTANCE;
      }
      // The same entry from another owner, or a bucket that has keys in several ranges.
      if (isLast(nameOf(lowest))) {
        join(lowest.rows.poll());
        continue;
      }
      if (open != null && nameOf(lowest).compareTo(open) >= 0) {
        return Wait.INSTANCE;
      }
      if (entries.size() >= plan.limit() || bytes >= plan.maxBytes()) {
        return new Done(new ListOutcome.Page(entries, nameOf(lowest)));
      }
      take(lowest.rows.poll());
    }
    return new Done(incomplete());
  }

  private static String lower(@Nullable String one, String other) {
    return one == null || other.compareTo(one) < 0 ? other : one;
  }

  /**
   * Returns the first row that is still needed from a portion (the ranges requested from one node).
   * In a listing of buckets, the remaining rows of a bucket are skipped once that bucket is on the
   * page.
   */
  private String position(Portion portion) {
    if (entries.isEmpty()) {
      return portion.from;
    }
    String last = entries.get(entries.size() - 1).name();
    boolean isBucket = last.indexOf('\0') < 0;
    return isBucket && portion.from.startsWith(last + '\0') ? last + '\u0001' : portion.from;
  }

  private void join(ListEntry entry) {
    int last = entries.size() - 1;
    if (entries.get(last).equals(entry) && --unconfirmed == 0) {
      disputed.remove(entry.name());
    }
    entries.set(last, entries.get(last).joined(entry));
  }

  private void take(ListEntry entry) {
    unconfirmed = neededFor.applyAsInt(entry) - 1;
    if (unconfirmed > 0) {
      disputed.add(entry.name());
    }
    entries.add(entry);
    bytes += entry.bytes();
  }

  private boolean isLast(String name) {
    return !entries.isEmpty() && entries.get(entries.size() - 1).name().equals(name);
  }

  private static String nameOf(Portion portion) {
    return portion.rows.peek().name();
  }

  /**
   * Returns the outcome of a listing that has reached its deadline. This is a partial page that
   * ends at the lowest row up to which all nodes have responded, or an error if there was no
   * progress.
   */
  ListOutcome outcomeAtDeadline() {
    String reached = null;
    for (Portion portion : portions.values()) {
      if (portion.isOpen()) {
        reached = lower(reached, position(portion));
      } else if (!portion.rows.isEmpty()) {
        reached = lower(reached, nameOf(portion));
      }
    }
    boolean progress = lost < 0 && reached != null && reached.compareTo(plan.from()) > 0;
    return progress ? new ListOutcome.Page(entries, reached) : incomplete();
  }

  private ListOutcome.Incomplete incomplete() {
    return new ListOutcome.Incomplete(
        lost >= 0
            ? "too few owners of range " + lost + " are available to list it; try again"
            : "the owners " + awaited() + " of some ranges did not respond in time; try again");
  }
}
