package aitta.core.raft;

import java.util.ArrayList;
import java.util.List;

/**
 * Entries after a base, without gaps. Immutable: versions share one list, and only the version that
 * ends where the list ends appends to it; any other one copies it first.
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

  /** Position before the first entry. All up to it is decided. */
  Position base() {
    return base;
  }

  Position last() {
    return from == to ? base : shared.get(to - 1).at();
  }

  /** Position of the last entry up to an index that is not empty, or else the base. */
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
   * @param index from the base's to the last one's
   */
  Position at(long index) {
    return index == base.index() ? base : get(index).at();
  }

  private Entry get(long index) {
    return shared.get(from + Math.toIntExact(index - base.index() - 1));
  }

  /** Whether {@code position} is known: that of the base, or of an entry. */
  boolean has(Position position) {
    long index = position.index();
    return index >= base.index() && index <= lastIndex() && at(index).equals(position);
  }

  /** Returns the entries after one index, up to another. */
  List<Entry> between(long after, long upTo) {
    int start = from + Math.toIntExact(after - base.index());
    return List.copyOf(shared.subList(start, start + Math.toIntExact(upTo - after)));
  }

  /** Returns the entries after an index, at least one and no more than fit. */
  List<Entry> batch(long after, long mostBytes) {
    long upTo = after + 1;
    long size = get(upTo).content().sizeBytes();
    while (upTo < lastIndex() && size + get(upTo + 1).content().sizeBytes() <= mostBytes) {
      upTo++;
      size += get(upTo).content().sizeBytes();
    }
    return between(after, upTo);
  }

  Entries with(Entry entry) {
    if (entry.at().index() != lastIndex() + 1) {
      throw new IllegalArgumentException(entry + " does not follow " + last());
    }
    Entries own = to == shared.size() ? this : copy(from, to, base);
    own.shared.add(entry);
    long size = bytes + entry.content().sizeBytes();
    return new Entries(base, own.shared, own.from, own.to + 1, size);
  }

  /** Returns the entries up to {@code index}. */
  Entries upTo(long index) {
    return copy(from, to - Math.toIntExact(lastIndex() - index), base);
  }

  /**
   * Drops entries that every owner has, and older ones above a size.
   *
   * @param droppable index of the last entry that may be dropped
   */
  Entries trimmed(long everywhere, long droppable, long mostBytes) {
    long index = Math.max(base.index(), Math.min(everywhere, droppable));
    Entries rest = index == base.index() ? this : without(index);
    long size = rest.bytes;
    while (size > mostBytes && index < droppable) {
      index++;
      size -= get(index).content().sizeBytes();
    }
    return index == rest.base.index() ? rest : rest.without(index);
  }

  private Entries without(long index) {
    int start = from + Math.toIntExact(index - base.index());
    if (start > shared.size() / 8) { // the shared list keeps dropped ones in memory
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
