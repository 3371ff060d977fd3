package aitta.server.frontend.http.limit;

import aitta.api.ProblemType;
import aitta.server.frontend.http.response.Refusal;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Limits the requests that the store works on and the bytes of bodies in memory, over all
 * connections. Requests past a limit are refused at once.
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

  /** Number of requests that would still be let in. */
  public int free() {
    return Math.max(0, maxRequests - requests.get());
  }

  public long bodyBytes() {
    return bodyBytes.get();
  }

  /** Refuses a request before its body is read where there would be no room for it afterwards. */
  public void checkRoom() throws Refusal {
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
    return overloaded("this node already works on " + maxRequests + " requests, its limit");
  }

  public static Refusal overloaded(String detail) {
    return new Refusal(
        ProblemType.OVERLOADED, detail + "; nothing was done, try again later", RETRY_AFTER);
  }

  public static Refusal noRoom() {
    return overloaded("the memory for bodies of requests and answers is full");
  }

  /** Whether a body of that size would fit now. */
  public boolean hasRoom(long bytes) {
    return bodyBytes.get() + bytes <= maxBodyBytes;
  }

  /** Memory reserved for one body, which may grow. Safe for use by many threads. */
  public final class Room {
    private long bytes;

    /** Reserves more, or refuses it where there is none. */
    public synchronized void grow(long more) throws Refusal {
      if (bodyBytes.addAndGet(more) > maxBodyBytes) {
        bodyBytes.addAndGet(-more);
        throw noRoom();
      }
      bytes += more;
    }

    /** Counts bytes that are already in memory, whether they fit or not. */
    public synchronized void hold(long more) {
      bodyBytes.addAndGet(more);
      bytes += more;
    }

    /** Returns all. Idempotent. */
    public synchronized void giveBack() {
      bodyBytes.addAndGet(-bytes);
      bytes = 0;
    }
  }

  public Room room() {
    return new Room();
  }
}
