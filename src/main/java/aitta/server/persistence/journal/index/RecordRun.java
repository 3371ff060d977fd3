package aitta.server.persistence.journal.index;

import java.util.Arrays;

/**
 * The file offsets of one persistence id's records within one segment, ordered by sequence number.
 * Each record takes three ints: its relative sequence number, its offset and its length.
 *
 * <p>This object is guarded by the lock of its {@link IdIndex}. A {@link View} needs no lock,
 * because the entries that it covers are never modified: new entries are appended, and the array is
 * copied when it grows.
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

  /** An immutable view of the consecutive records at indexes {@code from} to {@code to - 1}. */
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
   * Returns whether a record can be added to this run: it must be in the same segment, and its
   * sequence number relative to the run's base must fit in an int.
   */
  boolean accepts(long generation, long lastSeqNr) {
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

  /**
   * Removes the records whose last sequence number is at most {@code seqNr}, and returns how many
   * were removed.
   */
  int dropUpTo(long seqNr) {
    int first = firstAfter(seqNr);
    int dropped = first - from;
    from = first;
    return dropped;
  }

  /** Returns the records whose last sequence number is greater than {@code seqNr}. */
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
