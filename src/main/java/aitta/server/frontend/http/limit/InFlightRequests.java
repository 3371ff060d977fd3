package aitta.server.frontend.http.limit;

import aitta.api.ProblemType;
import aitta.server.frontend.http.response.Refusal;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Limits the number of concurrent store calls and the memory used by bodies, across all
 * connections. A request that exceeds a limit is refused immediately with 429. This class is
 * thread-safe.
 */
public final class InFlightRequests {
  private static final RawHeader RETRY_AFTER = RawHeader.create("Retry-After", "1");

  private final int maxRequests;
  private final long maxBodyBytes;
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicLong bodyBytes = new AtomicLong();

  public InFlightRequests(int maxRequests, long maxBodyBytes) {
    this.maxRequests = maxRequests;
    this.maxBodyBytes = maxBodyBytes;
  }

  public int requests() {
    return requests.get();
  }

  /** Returns the number of free request slots. */
  public int free() {
    return Math.max(0, maxRequests - requests.get());
  }

  public long bodyBytes() {
    return bodyBytes.get();
  }

  /**
   * Refuses a request early, before its body is read, if all request slots are in use. Does not
   * take a slot.
   */
  public void checkCapacity() throws Refusal {
    if (requests.get() >= maxRequests) {
      throw tooManyRequests();
    }
  }

  /** Takes a slot for a request; {@link #leave} frees it. */
  void enter() throws Refusal {
    if (requests.incrementAndGet() > maxRequests) {
      requests.decrementAndGet();
      throw tooManyRequests();
    }
  }

  void leave() {
    requests.decrementAndGet();
  }

  private Refusal tooManyRequests() {
    return overloaded("this node is already processing " + maxRequests + " requests, its limit");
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
