package aitta.core.quorum;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Siblings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Read of an object's fields in progress: which owners were asked, and their merged pages. With
 * them comes the object's own row, which says what has ended. Unlike a read of one key it asks no
 * fallback nodes; where fewer than r owners can be reached, it does with these, unless it is
 * strict. For one thread.
 *
 * <p>A field may be at different places in two pages, or in one alone: its number has changed, or
 * one owner has missed that it was deleted. So owners are asked again for fields that only others
 * have listed.
 */
public final class PartsRound {
  /** Next action of the coordinator. */
  public sealed interface Step {}

  /** Ask these questions, then wait. May be empty. */
  public record Asking(List<Ask> asks) implements Step {}

  /**
   * Question to one owner.
   *
   * @param parts fields to send; empty for a page
   */
  public record Ask(NodeId node, List<Key> parts) {}

  /**
   * Answer the client.
   *
   * @param answered owners that have told of all fields of the page; 1 at least
   * @param repairs fields that owners lack or have in an older state
   */
  public record Answer(PartPage page, int answered, Map<NodeId, List<PartPage.Part>> repairs)
      implements Step {}

  /** Too few owners can answer. */
  public record GiveUp(int required, int received) implements Step {}

  private static final int MAX_REPAIRS = 100;

  /** Answers of one owner. */
  private static final class Slot {
    private final boolean caughtUp;
    private final byte[] last;
    private final Map<Key, Siblings> parts = new HashMap<>();

    Slot(PartPage page, boolean caughtUp) {
      this.caughtUp = caughtUp;
      this.last = page.last();
      add(page);
    }

    void add(PartPage page) {
      page.parts().forEach(part -> parts.put(part.key(), part.siblings()));
    }
  }

  private final PartRange range;
  private final int r;
  private final boolean strict;
  private final Deque<NodeId> candidates;
  private final Set<NodeId> waiting = new HashSet<>();
  private final Map<NodeId, Slot> slots = new LinkedHashMap<>();
  private int slow;
  private boolean late;

  /**
   * @param owners in the order in which to ask them
   * @param r owners that must answer
   */
  public PartsRound(PartRange range, Collection<NodeId> owners, int r, boolean strict) {
    this.range = range;
    this.candidates = new ArrayDeque<>(owners);
    this.r = r;
    this.strict = strict;
  }

  /**
   * Takes a page, or the fields that were asked for after it.
   *
   * @param caughtUp whether a strict read may count the owner
   */
  public void replied(NodeId from, PartPage page, boolean caughtUp) {
    waiting.remove(from);
    Slot slot = slots.get(from);
    if (slot == null) {
      slots.put(from, new Slot(page, caughtUp));
    } else {
      slot.add(page);
    }
  }

  /** Records that an owner refused. */
  public void failed(NodeId from) {
    waiting.remove(from);
    slots.remove(from);
  }

  /** Records that answers are overdue: one more owner is asked. */
  public void slow() {
    slow++;
  }

  /** Records that the deadline has passed. */
  public void late() {
    late = true;
  }

  /** Next action, given all replies so far. */
  public Step step() {
    List<Slot> counted = slots.values().stream().filter(slot -> slot.caughtUp).toList();
    boolean enough = counted.size() >= r;
    List<Ask> asks = new ArrayList<>();
    while (counted.size() + newlyAsked() < r + slow && !candidates.isEmpty()) {
      NodeId next = candidates.poll();
      waiting.add(next);
      asks.add(new Ask(next, List.of()));
    }
    if (!enough && !late && !(waiting.isEmpty() && asks.isEmpty())) {
      return new Asking(asks);
    }
    if (strict && !enough || slots.isEmpty()) {
      return new GiveUp(strict ? r : 1, counted.size());
    }
    List<Slot> used = counted.isEmpty() ? List.copyOf(slots.values()) : counted;
    int whole = used.size() - askMissing(used, asks);
    if (whole >= Math.min(r, used.size()) || late && !strict) {
      return answer(used, Math.max(1, whole));
    }
    return late ? new GiveUp(r, whole) : new Asking(asks); // what is missing may be a delete
  }

  private long newlyAsked() {
    return waiting.stream().filter(node -> !slots.containsKey(node)).count();
  }

  /** Asks owners for fields that others have listed; returns how many lack some. */
  private int askMissing(List<Slot> used, List<Ask> asks) {
    Set<Key> all = new HashSet<>();
    byte[] end = range.order() == PartOrder.NAME ? endOf(used) : new byte[0];
    for (Slot slot : used) { // values behind the shortest page are not needed, and may be large
      slot.parts.forEach(
          (key, siblings) -> {
            if (end.length == 0
                || !key.isPart()
                || Arrays.compareUnsigned(range.order().of(key, siblings), end) <= 0) {
              all.add(key);
            }
          });
    }
    int lacking = 0;
    for (Map.Entry<NodeId, Slot> entry : slots.entrySet()) {
      Slot slot = entry.getValue();
      if (!used.contains(slot) || slot.parts.keySet().containsAll(all)) {
        continue;
      }
      lacking++;
      if (waiting.add(entry.getKey())) {
        asks.add(
            new Ask(
                entry.getKey(), all.stream().filter(key -> !slot.parts.containsKey(key)).toList()));
      }
    }
    return lacking;
  }

  /** Where the shortest page ends; empty if all are the last ones. */
  private static byte[] endOf(List<Slot> used) {
    byte[] end = new byte[0];
    for (Slot slot : used) {
      boolean isShorter = end.length == 0 || Arrays.compareUnsigned(slot.last, end) < 0;
      end = slot.last.length > 0 && isShorter ? slot.last : end;
    }
    return end;
  }

  /** Merges pages up to where the shortest one ends. */
  private Answer answer(List<Slot> used, int answered) {
    byte[] end = endOf(used);
    Map<Key, Siblings> merged = new HashMap<>();
    for (Slot slot : used) {
      slot.parts.forEach((key, siblings) -> merged.merge(key, siblings, Siblings::join));
    }
    Map<NodeId, List<PartPage.Part>> repairs = repairs(merged);
    Siblings object = Siblings.EMPTY;
    for (Key key : List.copyOf(merged.keySet())) {
      object = key.isPart() ? object : merged.remove(key);
    }
    TreeMap<byte[], PartPage.Part> placed = new TreeMap<>(Arrays::compareUnsigned);
    for (Map.Entry<Key, Siblings> field : merged.entrySet()) {
      byte[] position = range.order().of(field.getKey(), field.getValue());
      if (position != null && range.has(position)) { // its number may have changed
        placed.put(
            position, new PartPage.Part(field.getKey(), field.getValue().withObject(object)));
      }
    }
    Collection<PartPage.Part> parts =
        (end.length == 0 ? placed : placed.headMap(end, true)).values();
    return new Answer(new PartPage(List.copyOf(parts), end), answered, repairs);
  }

  /** A field goes with its object's row, or it could end by a time to live that was deleted. */
  private Map<NodeId, List<PartPage.Part>> repairs(Map<Key, Siblings> merged) {
    Map<NodeId, List<PartPage.Part>> repairs = new LinkedHashMap<>();
    slots.forEach(
        (node, slot) -> {
          List<PartPage.Part> stale = new ArrayList<>();
          slot.parts.forEach(
              (key, siblings) -> {
                Siblings all = merged.get(key);
                if (all != null && stale.size() < MAX_REPAIRS && !siblings.includes(all)) {
                  Siblings object = merged.getOrDefault(key.object(), Siblings.EMPTY);
                  stale.add(new PartPage.Part(key, key.isPart() ? all.withObject(object) : all));
                }
              });
          if (!stale.isEmpty()) {
            repairs.put(node, stale);
          }
        });
    return repairs;
  }
}
