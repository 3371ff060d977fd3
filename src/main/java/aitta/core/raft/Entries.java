package aitta.core.raft;

import aitta.core.model.Invariant;
import java.util.ArrayList;
import java.util.List;

/**
 * The in-memory Raft log: the consecutive entries that follow the last compacted entry (the base).
 *
 * <p>Instances are immutable. To make appends cheap, they share one backing list. An instance
 * appends in place only if its last entry is the last element of that list; otherwise it copies the
 * list first.
 */
final class Entries {
  private final Position base;
  private final ArrayList<Entry> shared;
  private final int from;
  private final int to;
  private final long bytes;

  private Entries(Position base, ArrayList<Entry> shared, int from, int to, long bytes) {
    this.base = base;
    this.shared = shared;
    this.from = from;
    this.to = to;
    this.bytes = bytes;
  }

  static Entries after(Position base) {
    return new Entries(base, new ArrayList<>(), 0, 0, 0);
  }

  /**
   * Returns the log position of the last compacted entry, which directly precedes the first entry
   * in memory. All entries up to that position are committed.
   */
  Position base() {
    return base;
  }

  Position last() {
    return from == to ? base : shared.get(to - 1).at();
  }

  /**
   * Returns the log position of the last entry at or before index {@code upTo} that is not a no-op,
   * or {@link #base} if there is no such entry.
   */
  Position lastWithContent(long upTo) {
    long index = upTo;
    while (index > base.index() && get(index).content() == Entry.Content.NONE) {
      index--;
    }
    return at(index);
  }

  long bytes() {
    return bytes;
  }

  long lastIndex() {
    return base.index() + to - from;
  }

  /**
   * Returns the position of the entry at an index.
   *
   * @param index between the base index and the last index, inclusive
   */
  Position at(long index) {
    return index == base.index() ? base : get(index).at();
  }

  private Entry get(long index) {
    // The shared list may hold entries of other instances on both sides of this log.
    Invariant.check(
        index > base.index() && index <= lastIndex(),
        "entry %d is not in the log, which ends at %d",
        index,
        lastIndex());
    return shared.get(from + Math.toIntExact(index - base.index() - 1));
  }

  /**
   * Returns whether an entry in memory, or the last compacted entry, has the given epoch, term and
   * index.
   */
  boolean has(Position position) {
    long index = position.index();
    return index >= base.index() && index <= lastIndex() && at(index).equals(position);
  }

  /** Returns the entries from index {@code after} (exclusive) to index {@code upTo} (inclusive). */
  List<Entry> between(long after, long upTo) {
    int start = from + Math.toIntExact(after - base.index());
    return List.copyOf(shared.subList(start, start + Math.toIntExact(upTo - after)));
  }

  /**
   * Returns as many entries following index {@code after} as fit into the byte limit, but at least
   * one.
   */
  List<Entry> batch(long after, long maxBytes) {
    long upTo = after + 1;
    long size = get(upTo).content().sizeBytes();
    while (upTo < lastIndex() && size + get(upTo + 1).content().sizeBytes() <= maxBytes) {
      upTo++;
      size += get(upTo).content().sizeBytes();
    }
    return between(after, upTo);
  }

  Entries with(Entry entry) {
    if (entry.at().index() != lastIndex() + 1) {
      throw new IllegalArgumentException(
          "cannot append entry " + entry + ": it does not follow the last entry " + last());
    }
    Invariant.check(
        entry.at().compareTo(last()) > 0,
        "entry %s has an older epoch or term than the entry %s before it",
        entry.at(),
        last());
    Entries own = to == shared.size() ? this : copy(from, to, base);
    own.shared.add(entry);
    long size = bytes + entry.content().sizeBytes();
    return new Entries(base, own.shared, own.from, own.to + 1, size);
  }

  /** Returns a copy of this log without the entries after {@code index}. */
  Entries upTo(long index) {
    return copy(from, to - Math.toIntExact(lastIndex() - index), base);
  }

  /**
   * Compacts the log. Drops the entries that every replica has stored, and then further old entries
   * until the log fits into the byte limit.
   *
   * @param minMatchIndex highest index that every replica has stored
   * @param droppable index of the last entry that may be dropped
   */
  Entries trimmed(long minMatchIndex, long droppable, long maxBytes) {
    long index = Math.max(base.index(), Math.min(minMatchIndex, droppable));
    Entries rest = index == base.index() ? this : without(index);
    long size = rest.bytes;
    while (size > maxBytes && index < droppable) {
      index++;
      size -= get(index).content().sizeBytes();
    }
    return index == rest.base.index() ? rest : rest.without(index);
  }

  private Entries without(long index) {
    int start = from + Math.toIntExact(index - base.index());
    // Copy the rest, because the shared list would keep the dropped entries in memory.
    if (start > shared.size() / 8) {
      return copy(start, to, at(index));
    }
    long size = bytes;
    for (int i = from; i < start; i++) {
      size -= shared.get(i).content().sizeBytes();
    }
    return new Entries(at(index), shared, start, to, size);
  }

  private Entries copy(int start, int end, Position before) {
    ArrayList<Entry> own = new ArrayList<>(shared.subList(start, end));
    long size = 0;
    for (Entry entry : own) {
      size += entry.content().sizeBytes();
    }
    return new Entries(before, own, 0, own.size(), size);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Entries entries
        && base.equals(entries.base)
        && shared.subList(from, to).equals(entries.shared.subList(entries.from, entries.to));
  }

  @Override
  public int hashCode() {
    return 31 * base.hashCode() + shared.subList(from, to).hashCode();
  }

  @Override
  public String toString() {
    return base + ".." + shared.subList(from, to);
  }
}
