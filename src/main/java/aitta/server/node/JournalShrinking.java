package aitta.server.node;

import java.time.Duration;

/**
 * Decides when a quiet node gives back the preallocated space of its event journal. The next burst
 * of writes must allocate that space again, so a pause between two bursts is no reason by itself.
 * Not thread-safe.
 */
final class JournalShrinking {
  private static final Duration LONG_QUIET = Duration.ofHours(1);

  // The peak since the journal last shrank. Any amount may have been deleted before a restart.
  private long peakLiveBytes = Long.MAX_VALUE;
  private Duration quietFor = Duration.ZERO;

  /**
   * Returns whether the journal should shrink now. It should if a quarter of the data has been
   * deleted, if the disk is full, or if the node has been quiet for a long time.
   *
   * @param elapsed the time since the last call
   */
  boolean isDue(Duration elapsed, boolean isQuiet, long liveBytes, boolean isDiskFull) {
    peakLiveBytes = Math.max(peakLiveBytes, liveBytes);
    quietFor = isQuiet ? quietFor.plus(elapsed) : Duration.ZERO;
    boolean hasDeleted = liveBytes <= peakLiveBytes - peakLiveBytes / 4;
    return isQuiet && (hasDeleted || isDiskFull || quietFor.compareTo(LONG_QUIET) >= 0);
  }

  /** Records that the journal is small, so that earlier deletions no longer count. */
  void shrunk() {
    peakLiveBytes = 0;
  }
}
