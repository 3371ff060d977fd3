package aitta.server.persistence.journal;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts the journal's group commits, fsyncs and failures since startup. Only the writer thread
 * updates the counters; any thread may read them.
 */
final class WriterCounters {
  /** Upper bounds of the fsync buckets in ns; one more bucket holds everything slower. */
  private static final long[] BOUNDS = {
    50_000L,
    100_000L,
    200_000L,
    500_000L,
    1_000_000L,
    2_000_000L,
    5_000_000L,
    10_000_000L,
    20_000_000L,
    50_000_000L,
    100_000_000L,
    200_000_000L,
    500_000_000L,
    1_000_000_000L,
    5_000_000_000L
  };

  private final AtomicLongArray counts = new AtomicLongArray(BOUNDS.length + 1);
  private final AtomicLong sumNanos = new AtomicLong();
  private volatile Totals totals = new Totals(0, 0, 0, 0, 0);

  record Totals(long groups, long records, long bytes, int lastGroupRecords, long failures) {}

  void group(int records, long bytes) {
    Totals old = totals;
    totals =
        new Totals(old.groups + 1, old.records + records, old.bytes + bytes, records, old.failures);
  }

  void failure() {
    Totals old = totals;
    totals = new Totals(old.groups, old.records, old.bytes, old.lastGroupRecords, old.failures + 1);
  }

  Totals totals() {
    return totals;
  }

  void fsync(long nanos) {
    int bucket = 0;
    while (bucket < BOUNDS.length && nanos > BOUNDS[bucket]) {
      bucket++;
    }
    counts.incrementAndGet(bucket);
    sumNanos.addAndGet(nanos);
  }

  JournalStatistics.Fsyncs fsyncs() {
    long[] copy = new long[counts.length()];
    Arrays.setAll(copy, counts::get);
    return new JournalStatistics.Fsyncs(BOUNDS.clone(), copy, sumNanos.get());
  }
}
