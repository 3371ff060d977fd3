package aitta.server.persistence.journal.index;

import java.util.Arrays;

/**
 * Positions of one id's records within one segment, in the order of sequence numbers. Takes three
 * ints per record.
 *
 * <p>Guarded by its {@link IdIndex}. A {@link View} needs no guard: entries are only added after
 * those that it covers, and a growing array is copied.
 */
final class RecordRun {
  private static final int INTS = 3;

  private final long generation;
  private final long baseSeqNr;
  private int[] entries = new int[4 * INTS];
  private int from;
  private int to;

  RecordRun(long generation, long baseSeqNr) {
    this.generation = generation;
    this.baseSeqNr = baseSeqNr;
  }

  /** Consecutive records of a run, at index {@code from} to {@code to - 1}. */
  record View(long generation, long baseSeqNr, int[] entries, int from, int to) {
    long lastSeqNr(int index) {
      return baseSeqNr + entries[index * INTS];
    }

    int offset(int index) {
      return entries[index * INTS + 1];
    }

    int bytes(int index) {
      return entries[index * INTS + 2];
    }
  }

  long generation() {
    return generation;
  }

  /**
   * Whether the run can take this record: same segment, and a distance to its first event that fits
   * an int.
   */
  boolean takes(long generation, long lastSeqNr) {
    return this.generation == generation && lastSeqNr - baseSeqNr <= Integer.MAX_VALUE;
  }

  void add(long lastSeqNr, int offset, int bytes) {
    int at = to * INTS;
    if (at == entries.length) {
      entries = Arrays.copyOf(entries, 2 * at);
    }
    entries[at] = (int) (lastSeqNr - baseSeqNr);
    entries[at + 1] = offset;
    entries[at + 2] = bytes;
    to++;
  }

  boolean isEmpty() {
    return from == to;
  }

  long lastSeqNr() {
    return baseSeqNr + entries[(to - 1) * INTS];
  }

  /** Removes the records whose last event is at most {@code seqNr}; returns their number. */
  int dropUpTo(long seqNr) {
    int first = firstAfter(seqNr);
    int dropped = first - from;
    from = first;
    return dropped;
  }

  /** Records that end after {@code seqNr}. */
  View after(long seqNr) {
    return new View(generation, baseSeqNr, entries, firstAfter(seqNr), to);
  }

  private int firstAfter(long seqNr) {
    int low = from;
    int high = to;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (baseSeqNr + entries[middle * INTS] <= seqNr) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
