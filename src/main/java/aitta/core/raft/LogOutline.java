package aitta.core.raft;

import aitta.core.model.Invariant;
import java.util.Arrays;
import java.util.function.LongFunction;

/**
 * The positions and sizes of the entries in a Raft log, without their contents. Immutable.
 *
 * <p>A log on disk can have millions of entries, so consecutive entries of one term are described
 * together as a <em>span</em>. A span grows only while it is a small part of the log. The number of
 * spans is therefore logarithmic in the size of the log, plus a few for each term. Positions are
 * always exact. The size of a part of a span is estimated from the span's average.
 */
public final class LogOutline {
  /** A span takes a further entry only if it then has at most this fraction of the log's size. */
  private static final int MIN_SPANS = 16;

  /** The number of entries that {@link #sample} reads from a long log of one term. */
  private static final int SAMPLES = 64;

  /** The entries after the previous span and up to {@code last}. Only no-ops have no bytes. */
  private record Span(Position last, long bytes) {}

  private final Position base;
  private final Span[] spans;
  private final long bytes;

  private LogOutline(Position base, Span[] spans, long bytes) {
    this.base = base;
    this.spans = spans;
    this.bytes = bytes;
  }

  /** Returns the outline of an empty log that follows the compacted entry {@code base}. */
  public static LogOutline after(Position base) {
    return new LogOutline(base, new Span[0], 0);
  }

  /**
   * Builds the outline of a stored log from a few of its entries, so that the time to start a
   * replica does not depend on the length of its log. Terms never decrease along a log, so a binary
   * search finds where each term begins.
   *
   * @param last index of the last stored entry, or that of {@code base} if there is none
   * @param stored reads the entry with an index
   */
  public static LogOutline sample(Position base, long last, LongFunction<Entry> stored) {
    long stride = (last - base.index()) / SAMPLES + 1;
    LogOutline log = after(base);
    while (log.lastIndex() < last) {
      long count = Math.min(stride, last - log.lastIndex());
      Entry entry = stored.apply(log.lastIndex() + count);
      while (count > 1 && !isSameTerm(log.last(), entry.at())) {
        count /= 2;
        entry = stored.apply(log.lastIndex() + count);
      }
      log = log.with(new Span(entry.at(), count * entry.content().sizeBytes()));
    }
    return log;
  }

  private static boolean isSameTerm(Position one, Position other) {
    return one.epoch() == other.epoch() && one.term() == other.term();
  }

  /**
   * Returns the position of the last compacted entry, which directly precedes the first entry of
   * the log. All entries up to that position are committed.
   */
  public Position base() {
    return base;
  }

  /** Returns the position of the last entry, or {@link #base} if the log is empty. */
  public Position last() {
    return spans.length == 0 ? base : spans[spans.length - 1].last();
  }

  long lastIndex() {
    return last().index();
  }

  /** Returns the estimated size of the contents of all entries. */
  public long bytes() {
    return bytes;
  }

  /** Returns the estimated size of the entries from {@code after} (exclusive) to {@code upTo}. */
  long bytesBetween(long after, long upTo) {
    long sum = 0;
    for (int i = spanOf(after + 1); i < spans.length && startOf(i) < upTo; i++) {
      sum += part(i, Math.max(after, startOf(i)), Math.min(upTo, spans[i].last().index())).bytes();
    }
    return sum;
  }

  /**
   * Returns the position of the entry at an index.
   *
   * @param index between the base index and the last index, inclusive
   */
  Position at(long index) {
    if (index == base.index()) {
      return base;
    }
    Position last = spans[spanOf(index)].last();
    return index == last.index() ? last : new Position(last.epoch(), last.term(), index);
  }

  /** Returns whether an entry of the log, or the last compacted entry, has this position. */
  boolean has(Position position) {
    long index = position.index();
    return index >= base.index() && index <= lastIndex() && at(index).equals(position);
  }

  LogOutline with(Entry entry) {
    if (entry.at().index() != lastIndex() + 1) {
      throw new IllegalArgumentException(
          "cannot append entry " + entry + ": it does not follow the last entry " + last());
    }
    return with(new Span(entry.at(), entry.content().sizeBytes()));
  }

  private LogOutline with(Span added) {
    Invariant.check(
        added.last().compareTo(last()) > 0,
        "entry %s has an older epoch or term than the entry %s before it",
        added.last(),
        last());
    long tail = spans.length == 0 ? 0 : spans[spans.length - 1].bytes();
    boolean isMerged =
        tail > 0
            && added.bytes() > 0
            && isSameTerm(last(), added.last())
            && tail + added.bytes() <= bytes / MIN_SPANS;
    Span[] next = Arrays.copyOf(spans, isMerged ? spans.length : spans.length + 1);
    next[next.length - 1] = isMerged ? new Span(added.last(), tail + added.bytes()) : added;
    return new LogOutline(base, next, bytes + added.bytes());
  }

  /** Returns this log without the entries after {@code index}. */
  LogOutline upTo(long index) {
    if (index == base.index()) {
      return after(base);
    }
    int last = spanOf(index);
    Span[] kept = Arrays.copyOf(spans, last + 1);
    kept[last] = part(last, startOf(last), index);
    return of(base, kept);
  }

  /**
   * Compacts the log. Drops the entries that no replica needs, and then further old entries until
   * the log fits into the byte limit.
   *
   * @param unneeded index of the last entry that no replica needs
   * @param droppable index of the last entry that may be dropped
   */
  LogOutline trimmed(long unneeded, long droppable, long maxBytes) {
    LogOutline rest = without(Math.min(unneeded, droppable));
    while (rest.bytes > maxBytes && rest.base.index() < droppable) {
      rest = rest.without(Math.min(rest.spans[0].last().index(), droppable));
    }
    return rest;
  }

  private LogOutline without(long index) {
    if (index <= base.index()) {
      return this;
    } else if (index >= lastIndex()) {
      return after(last());
    }
    int first = spanOf(index + 1);
    Span[] kept = Arrays.copyOfRange(spans, first, spans.length);
    kept[0] = part(first, index, spans[first].last().index());
    return of(at(index), kept);
  }

  private static LogOutline of(Position base, Span[] spans) {
    long bytes = 0;
    for (Span span : spans) {
      bytes += span.bytes();
    }
    return new LogOutline(base, spans, bytes);
  }

  /** Returns the entries of a span from {@code after} (exclusive) to {@code upTo}. */
  private Span part(int span, long after, long upTo) {
    long count = spans[span].last().index() - startOf(span);
    if (upTo - after == count) {
      return spans[span];
    }
    double share = (double) (upTo - after) / count;
    return new Span(at(upTo), (long) Math.ceil(share * spans[span].bytes()));
  }

  /** Returns the index of the entry before a span. */
  private long startOf(int span) {
    return span == 0 ? base.index() : spans[span - 1].last().index();
  }

  private int spanOf(long index) {
    Invariant.check(
        index > base.index() && index <= lastIndex(),
        "entry %d is not in the log, which ends at %d",
        index,
        lastIndex());
    int low = 0;
    int high = spans.length - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (spans[middle].last().index() < index) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Returns the number of spans, which determines the memory that this outline uses. */
  int spanCount() {
    return spans.length;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof LogOutline log
        && base.equals(log.base)
        && Arrays.equals(spans, log.spans);
  }

  @Override
  public int hashCode() {
    return 31 * base.hashCode() + Arrays.hashCode(spans);
  }

  @Override
  public String toString() {
    return base + ".." + Arrays.stream(spans).map(Span::last).toList();
  }
}
