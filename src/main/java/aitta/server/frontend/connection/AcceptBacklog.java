package aitta.server.frontend.connection;

/**
 * Estimates the longest time that a connection may have waited in the operating system's accept
 * queue, which Java does not report. The wait counts from when the selector reported that the queue
 * was no longer empty. The queue is first in, first out, so the connection has also arrived after
 * the one that was a full queue ahead of it had been accepted. Time in the network, including
 * retransmissions to a full queue, is not counted. All times are nanoseconds of one monotonic
 * clock. This class is not thread-safe.
 */
final class AcceptBacklog {
  private final long[] acceptedNanos; // a ring buffer, indexed by the count of accepted connections
  private boolean isEmpty = true;
  private long sinceNanos;
  private long accepted; // the number of connections accepted since the queue was last empty

  /** Tracks a queue that holds at most {@code capacity} connections. */
  AcceptBacklog(int capacity) {
    acceptedNanos = new long[capacity];
  }

  boolean isEmpty() {
    return isEmpty;
  }

  void onEmpty() {
    isEmpty = true;
  }

  /** Records that at least one connection is waiting. */
  void onWaiting(long nowNanos) {
    if (isEmpty) {
      isEmpty = false;
      sinceNanos = nowNanos;
      accepted = 0;
    }
  }

  /** Records that a connection was accepted, and returns the earliest time at which it arrived. */
  long onAccepted(long nowNanos) {
    int index = (int) (accepted % acceptedNanos.length);
    long earliest = accepted < acceptedNanos.length ? sinceNanos : acceptedNanos[index];
    acceptedNanos[index] = nowNanos;
    accepted++;
    return earliest;
  }
}
