package aitta.server.store.listing;

import aitta.core.model.NodeId;
import aitta.core.quorum.ListEntry;
import aitta.core.quorum.ListOutcome;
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
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Listing in progress: which nodes are asked for which ranges, and their merged answers. Knows no
 * actor and no clock. For one thread.
 *
 * <p>Ranges asked of one node form a portion; a range is in one for each owner that must answer.
 * The page takes the lowest row of all portions, so it waits while one of them has no row yet and
 * may have more.
 *
 * <p>Questions are hedged (Dean and Barroso, The Tail at Scale, 2013): if A is slow, B and C are
 * asked for its ranges too, and whichever side has answered first counts.
 */
final class ListingRound {
  /** Question to send. */
  record Ask(
      int portion, NodeId node, List<Integer> ranges, String from, int limit, int maxBytes) {}

  /** Next action of the coordinator. */
  sealed interface Step {}

  enum Wait implements Step {
    INSTANCE
  }

  record Done(ListOutcome outcome) implements Step {}

  /**
   * Owners of a range.
   *
   * @param reachable in the order in which to ask them
   * @param needed number of them that must answer
   * @param n number of all of them
   */
  record RangeOwners(List<NodeId> reachable, int needed, int n) {
    static RangeOwners of(Route route, Comparator<NodeId> order, int needed) {
      Stream<NodeId> reachable = route.owners().stream().filter(route.reachable()::contains);
      return new RangeOwners(reachable.sorted(order).toList(), needed, route.owners().size());
    }
  }

  /** Start and size of the page. */
  record Plan(String from, int limit, int maxBytes) {}

  private static final int MAX_RANGES = 128; // per portion: a node opens as many tables at once
  private static final int MAX_ASKED = 64;
  private static final int MIN_BYTES = 64 * 1024;

  private static final class Portion {
    private final NodeId node;
    private final List<Integer> ranges;
    private final Portion replaced; // the failed or slow one that it stands in for; null for none
    private final Deque<ListEntry> rows = new ArrayDeque<>();
    private String from; // start of what is not in rows yet
    private boolean asked;
    private boolean complete;

    Portion(NodeId node, List<Integer> ranges, String from, Portion replaced) {
      this.replaced = replaced;
      this.node = node;
      this.ranges = new ArrayList<>(ranges);
      this.from = from;
    }

    boolean replaces(Portion other) {
      return replaced != null && (replaced == other || replaced.replaces(other));
    }

    /** Whether it has no rows now, but may have more. */
    boolean isOpen() {
      return rows.isEmpty() && !complete;
    }
  }

  private final Plan plan;
  private final List<RangeOwners> owners;
  private final int needed; // the most of any range
  private final Map<Integer, Set<NodeId>> tried = new HashMap<>();
  private final Map<Integer, Set<NodeId>> withoutLog = new HashMap<>();
  private final Map<Integer, Portion> portions = new LinkedHashMap<>();
  private final Map<Integer, Portion> hedged = new HashMap<>(); // replaced, but may still answer
  private final List<ListEntry> entries = new ArrayList<>();
  private final Set<String> disputed = new HashSet<>();
  private int agreeing; // owners that have sent the last entry
  private int lastPortion;
  private int asked;
  private long bytes;
  private int lost = -1; // a range without an owner that answers

  /**
   * @param owners of each range
   */
  ListingRound(Plan plan, List<RangeOwners> owners) {
    this.plan = plan;
    this.owners = owners;
    this.needed = owners.stream().mapToInt(RangeOwners::needed).max().orElse(1);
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

  /** Creates portions for these ranges, each for the first owner that was not asked yet. */
  private void assign(List<Integer> ranges, String from, Portion replaced) {
    Map<NodeId, List<Integer>> byNode = new LinkedHashMap<>();
    for (int range : ranges) {
      if (withoutLog.getOrDefault(range, Set.of()).size() > owners.get(range).n() / 2) {
        continue; // no entry was ever decided there, so the range needs no leader to be empty
      }
      Optional<NodeId> next = untried(range).findFirst();
      if (next.isEmpty()) {
        lost = range;
        return;
      }
      tried.computeIfAbsent(range, any -> new HashSet<>()).add(next.get());
      byNode.computeIfAbsent(next.get(), node -> new ArrayList<>()).add(range);
    }
    byNode.forEach(
        (node, its) -> {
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
   * Whether enough owners of a range can be reached, but too few answer for it. It may be moving: a
   * new round finds the new owners.
   */
  boolean isMoving() {
    return lost >= 0 && owners.get(lost).reachable().size() >= owners.get(lost).needed();
  }

  /** Names on the page that not all owners have sent in the same way. */
  Set<String> disputed() {
    return disputed;
  }

  /** Nodes that have not answered yet. */
  Set<NodeId> awaited() {
    Set<NodeId> awaited = new HashSet<>();
    portions.values().stream().filter(p -> p.asked).forEach(p -> awaited.add(p.node));
    return awaited;
  }

  /** Questions to send now. Each is returned once. */
  List<Ask> asks() {
    List<Ask> asks = new ArrayList<>();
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
            new Ask(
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

  void answered(int number, ListingMessage.Rows answer) {
    Portion slow = hedged.remove(number);
    if (slow != null && answer.missing().isEmpty()) {
      reinstate(number, slow);
    }
    Portion portion = portions.get(number);
    if (portion == null || !portion.asked) {
      return; // too late: others have answered instead
    }
    boolean complete = answer.reached().isEmpty();
    if (!complete && answer.reached().compareTo(portion.from) <= 0) {
      failed(number); // without progress this would never end
      return;
    }
    portion.asked = false;
    asked--;
    for (int range : answer.withoutLog()) {
      withoutLog.computeIfAbsent(range, any -> new HashSet<>()).add(portion.node);
    }
    if (!answer.missing().isEmpty()) {
      portion.ranges.removeAll(answer.missing());
      assign(answer.missing(), portion.from, portion.replaced); // beside it, not in its place
    }
    portion.rows.addAll(answer.entries());
    portion.from = answer.reached();
    portion.complete = complete;
  }

  /**
   * Takes a slow portion back, as it has answered while the page still waits for a replacement. No
   * row from its start on is on the page then, so all its replacements can go.
   */
  private void reinstate(int number, Portion slow) {
    List<Portion> replacements =
        portions.values().stream().filter(portion -> portion.replaces(slow)).toList();
    if (replacements.stream().noneMatch(one -> one.isOpen() && one.from.equals(slow.from))) {
      return;
    }
    Stream.concat(replacements.stream(), hedged.values().stream().filter(one -> one.replaces(slow)))
        .forEach(one -> one.ranges.forEach(range -> tried.get(range).remove(one.node)));
    asked += 1 - (int) replacements.stream().filter(one -> one.asked).count();
    portions.values().removeAll(replacements);
    hedged.values().removeIf(one -> one.replaces(slow));
    portions.put(number, slow);
  }

  /** Records that a node refused or is too slow, and asks others for its ranges. */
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
   * Asks other nodes too for the ranges of those that have not answered, if there are any.
   *
   * @return whether other nodes were found
   */
  boolean slow() {
    boolean found = false;
    for (int number : List.copyOf(portions.keySet())) {
      Portion portion = portions.get(number);
      if (portion.asked
          && portion.ranges.stream().allMatch(range -> untried(range).findAny().isPresent())) {
        hedged.put(number, portion);
        failed(number);
        found = true;
      }
    }
    return found;
  }

  /** Next action. Depends on the answers, not on their order. */
  Step step() {
    while (lost < 0) {
      Portion lowest = null;
      String open = null; // no more rows will come below it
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
      if (isLast(nameOf(lowest))) { // of another owner; or a bucket with keys in several ranges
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

  private static String lower(String one, String other) {
    return one == null || other.compareTo(one) < 0 ? other : one;
  }

  /**
   * First row that a portion still has to deliver. Skips the rest of a bucket that is on the page
   * already, however many deleted rows it has.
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
    if (entries.get(last).equals(entry) && ++agreeing == needed) {
      disputed.remove(entry.name());
    }
    entries.set(last, entries.get(last).joined(entry));
  }

  private void take(ListEntry entry) {
    agreeing = 1;
    if (needed > 1) {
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
   * Ends the round at the deadline: the page ends at the row that all portions have reached, if
   * there is any.
   */
  ListOutcome late() {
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
            ? "too few owners of range " + lost + " can answer for it now"
            : "the owners " + awaited() + " of some ranges did not answer in time");
  }
}
