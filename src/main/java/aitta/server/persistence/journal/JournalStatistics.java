package aitta.server.persistence.journal;

import java.util.Arrays;

/**
 * Statistics of the journal at one moment.
 *
 * @param segments in use
 * @param spares preallocated files for later segments
 * @param bytesOnDisk size of all files of the journal
 * @param bytesInUse records in segments with at least one undeleted event; falls when a checkpoint
 *     deletes events
 * @param queued submissions waiting for the writer
 * @param groups written since the start
 * @param records written since the start, one for each atomic write
 * @param recordBytes written since the start
 * @param lastGroupRecords size of the newest group
 * @param failures of the disk since the start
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
   * Histogram of fsync durations.
   *
   * @param boundsNanos upper bounds of the buckets
   * @param counts per bucket, not cumulative; one more than bounds, for everything slower
   */
  public record Fsyncs(long[] boundsNanos, long[] counts, long sumNanos) {
    public long count() {
      return Arrays.stream(counts).sum();
    }
  }
}
