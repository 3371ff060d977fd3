package aitta.server.persistence.journal;

import java.util.Arrays;

/**
 * A snapshot of the journal's statistics. Counters start at 0 when the journal is opened.
 *
 * @param segments number of segments in use
 * @param spares number of preallocated files for future segments
 * @param bytesOnDisk size of all journal files
 * @param bytesInUse size of the segments with at least one undeleted event; it falls when a
 *     checkpoint deletes events
 * @param queued number of submissions waiting for the writer
 * @param groups number of group commits
 * @param records number of records written, one per atomic write
 * @param recordBytes total size of the records written
 * @param lastGroupRecords number of records in the latest group commit
 * @param failures number of disk failures
 */
public record JournalStatistics(
    int segments,
    int spares,
    long bytesOnDisk,
    long bytesInUse,
    int queued,
    long groups,
    long records,
    long recordBytes,
    int lastGroupRecords,
    long failures,
    Fsyncs fsyncs) {

  /**
   * A histogram of fsync durations.
   *
   * @param boundsNanos upper bounds of the buckets
   * @param counts count per bucket, not cumulative; the extra last element counts durations above
   *     the highest bound
   */
  public record Fsyncs(long[] boundsNanos, long[] counts, long sumNanos) {
    public long count() {
      return Arrays.stream(counts).sum();
    }
  }
}
