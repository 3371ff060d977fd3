package aitta.server.frontend.http.limit;

import aitta.api.ProblemType;
import aitta.server.frontend.http.response.Refusal;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Limits the memory used by bodies, across all connections. A request that exceeds the limit is
 * refused immediately with 429. This class is thread-safe.
 */
public final class InFlightRequests {
  private static final RawHeader RETRY_AFTER = RawHeader.create("Retry-After", "1");

  private final long maxBodyBytes;
  private final AtomicLong bodyBytes = new AtomicLong();

  public InFlightRequests(long maxBodyBytes) {
    this.maxBodyBytes = maxBodyBytes;
  }

  public long bodyBytes() {
    return bodyBytes.get();
  }

  public static Refusal overloaded(String detail) {
    return new Refusal(
        ProblemType.OVERLOADED, detail + "; nothing was done, try again later", RETRY_AFTER);
  }

  public static Refusal memoryExhausted() {
    return overloaded("this node has reached its memory limit for request and response bodies");
  }

  /** Returns whether a body of the given size currently fits within the memory limit. */
  public boolean hasRoom(long bytes) {
    return bodyBytes.get() + bytes <= maxBodyBytes;
  }

  /** A growable reservation of memory for one body. This class is thread-safe. */
  public final class MemoryReservation {
    private long bytes;

    /** Reserves additional bytes, or refuses with 429 if that would exceed the memory limit. */
    public synchronized void grow(long more) throws Refusal {
      if (bodyBytes.addAndGet(more) > maxBodyBytes) {
        bodyBytes.addAndGet(-more);
        throw memoryExhausted();
      }
      bytes += more;
    }

    /** Reserves bytes that are already allocated, even if that exceeds the memory limit. */
    public synchronized void hold(long more) {
      bodyBytes.addAndGet(more);
      bytes += more;
    }

    /** Releases all reserved bytes. This method is idempotent. */
    public synchronized void release() {
      bodyBytes.addAndGet(-bytes);
      bytes = 0;
    }
  }

  public MemoryReservation newReservation() {
    return new MemoryReservation();
  }
}
