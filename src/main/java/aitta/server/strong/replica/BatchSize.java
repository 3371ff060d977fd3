package aitta.server.strong.replica;

/**
 * Adapts the size of snapshot chunks, or of batches of old entries, to the link to one node. This
 * class is thread-safe.
 *
 * <p>Each batch waits for the response to the previous one. Small batches would therefore leave a
 * fast link idle, and large ones would delay the votes and acknowledgements behind them on a slow
 * link. The size is chosen so that a batch takes a quarter of a second, or four round trips if that
 * is longer.
 */
final class BatchSize {
  private static final long TARGET_MILLIS = 250;
  private static final int TARGET_ROUND_TRIPS = 4;

  private final int minBytes;
  private final int maxBytes;
  private int bytes;
  private long roundTripMillis;

  BatchSize(int minBytes, int maxBytes) {
    this.minBytes = minBytes;
    this.maxBytes = maxBytes;
    bytes = minBytes;
  }

  synchronized int bytes() {
    return bytes;
  }

  /** Records the time from the start of a batch to its completion. */
  synchronized void completed(long batchBytes, long millis) {
    // The smallest batches measure the round trip from scratch, because it may have become longer.
    roundTripMillis = bytes == minBytes ? millis : Math.min(roundTripMillis, millis);
    long targetMillis = Math.max(TARGET_MILLIS, TARGET_ROUND_TRIPS * roundTripMillis);
    long fitting = batchBytes * targetMillis / Math.max(1, millis);
    long next =
        millis > targetMillis
            ? Math.min(bytes, fitting)
            : Math.max(bytes, Math.min(2L * bytes, fitting));
    bytes = (int) Math.max(minBytes, Math.min(maxBytes, next));
  }
}
