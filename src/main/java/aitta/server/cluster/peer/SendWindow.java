package aitta.server.cluster.peer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limits the bytes that are sent to a peer while nothing arrives from it. This class is
 * thread-safe.
 *
 * <p>Artery bounds its queues by the number of messages, not by their size. If node C freezes,
 * quorum writes continue at full speed until the failure detector notices, and without this limit
 * their copies for C would fill the heap.
 *
 * <p>A full window still admits one message per second. Otherwise two nodes that had both filled
 * their windows during a partition would never hear from each other again.
 */
final class SendWindow {
  private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final long maxBytes;
  private final LongSupplier nanos;
  private final AtomicLong sentBytes = new AtomicLong();
  private final AtomicLong probedNanos;

  SendWindow(long maxBytes, LongSupplier nanos) {
    this.maxBytes = maxBytes;
    this.nanos = nanos;
    this.probedNanos = new AtomicLong(nanos.getAsLong());
  }

  /** Returns whether a message may be sent. The last admitted message may exceed the limit. */
  boolean admit(int bytes) {
    if (sentBytes.getAndAdd(bytes) < maxBytes) {
      return true;
    }
    long now = nanos.getAsLong();
    long probed = probedNanos.get();
    return now - probed >= PROBE_NANOS && probedNanos.compareAndSet(probed, now);
  }

  /** Reopens the window, because a message from the peer has arrived. */
  void reopen() {
    sentBytes.set(0);
  }
}
