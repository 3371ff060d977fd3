package aitta.server.cluster.request;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the total size of the large writes that a node is replicating. Further writes wait in
 * order of arrival. This class is thread-safe.
 *
 * <p>A value that waits here is stored once. While it is being replicated, every owner holds
 * several copies of it in messages, journal events and rows. If nodes A, B and C each started all
 * the writes that fit into their memory for request bodies, each owner would need about ten times
 * that memory, and the queues between the nodes would overflow.
 *
 * <p>The number of waiting writes is bounded by {@link Admission}.
 */
public final class WriteWindow {
  /** A write up to this size bypasses the window, because {@link Admission} limits it enough. */
  static final int SMALL_WRITE_BYTES = 4 << 10;

  /** The claim of one write, which is either waiting or granted. */
  final class Permit {
    private final long bytes;
    private final Runnable onGranted;

    private Permit(long bytes, Runnable onGranted) {
      this.bytes = bytes;
      this.onGranted = onGranted;
    }

    /** Frees the write's bytes, or removes it from the queue. Call this method exactly once. */
    void release() {
      synchronized (WriteWindow.this) {
        if (!waiting.remove(this)) {
          grantedBytes -= bytes;
        }
        grant();
      }
    }
  }

  private final long maxBytes;
  private final Set<Permit> waiting = new LinkedHashSet<>(); // oldest first
  private long grantedBytes;

  /**
   * Creates an empty window.
   *
   * @param maxBytes the limit for all granted writes together. A larger write runs by itself
   */
  public WriteWindow(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Queues a write.
   *
   * @param onGranted called once the write may start, possibly before this method returns; may run
   *     on any thread and must not block
   */
  synchronized Permit request(long bytes, Runnable onGranted) {
    Permit permit = new Permit(bytes, onGranted);
    waiting.add(permit);
    grant();
    return permit;
  }

  private void grant() {
    for (Iterator<Permit> oldest = waiting.iterator(); oldest.hasNext(); ) {
      Permit next = oldest.next();
      if (grantedBytes > 0 && grantedBytes + next.bytes > maxBytes) {
        return;
      }
      oldest.remove();
      grantedBytes += next.bytes;
      next.onGranted.run();
    }
  }
}
