package aitta.server.eventual.antientropy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds what this node's anti-entropy exchanges have learned about the link to one node: whether
 * their requests make progress, and how large a piece of a range should be. All times are from the
 * monotonic clock. This class is thread-safe.
 *
 * <p>Responses queue behind each other on a slow link, and not in the order of their requests,
 * because each range has its own actors. A node serves a request at any time until its timeout, so
 * every request that is sent by then may be ahead of it. A request makes progress whenever one of
 * those is answered, and it does not time out before them.
 */
final class LinkProgress {
  /** The time without progress after which a request counts as lost, unless it moves much data. */
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  static final long MIN_PIECE_BYTES = 64 << 10;

  /** Data of a known size extends the timeout by the time that it takes at this rate. */
  private static final long SLOW_BYTES_PER_SECOND = 16 << 10;

  private static final int MAX_DOUBLINGS = 8;

  // A piece should take long enough to hide the round trip, but not delay other messages much.
  private static final long FAST_PIECE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long SLOW_PIECE_NANOS = Duration.ofSeconds(3).toNanos();

  /** A request that has not been answered yet. */
  final class Flight {
    private final long sentNanos;
    private final Duration timeout;
    private long progressNanos;

    private Flight(long sentNanos, Duration timeout) {
      this.sentNanos = sentNanos;
      this.timeout = timeout;
      this.progressNanos = sentNanos;
    }

    Duration timeout() {
      return timeout;
    }

    private boolean mayBeBehind(Flight other) {
      return other.sentNanos - sentNanos < timeout.toNanos();
    }

    /** Returns the time until this request and all that may be ahead of it have timed out, or 0. */
    long remainingNanos(long nowNanos) {
      synchronized (LinkProgress.this) {
        long remaining = 0;
        for (Flight flight : flights) {
          if (mayBeBehind(flight)) {
            remaining =
                Math.max(remaining, flight.timeout.toNanos() - (nowNanos - flight.progressNanos));
          }
        }
        return remaining;
      }
    }

    void answered(long nowNanos) {
      synchronized (LinkProgress.this) {
        flights.remove(this);
        for (Flight other : flights) {
          if (other.mayBeBehind(this)) {
            other.progressNanos = nowNanos;
          }
        }
      }
    }

    /** Adapts the size of later pieces to the time that this request took to fetch its piece. */
    void carriedPiece(long bytes, long nowNanos) {
      synchronized (LinkProgress.this) {
        if (nowNanos - sentNanos < FAST_PIECE_NANOS) {
          pieceBytes = Math.max(pieceBytes, 2 * bytes);
        } else if (nowNanos - sentNanos > SLOW_PIECE_NANOS) {
          pieceBytes = Math.max(MIN_PIECE_BYTES, pieceBytes / 2);
        }
      }
    }

    void abandon() {
      synchronized (LinkProgress.this) {
        flights.remove(this);
      }
    }
  }

  private final List<Flight> flights = new ArrayList<>();
  private final Map<Integer, Integer> doublings = new HashMap<>(); // by range
  private long pieceBytes = MIN_PIECE_BYTES;

  synchronized Flight send(long nowNanos, Duration timeout) {
    Flight flight = new Flight(nowNanos, timeout);
    flights.add(flight);
    return flight;
  }

  /** Returns the size that the next piece should have, as far as the link is concerned. */
  synchronized long pieceBytes() {
    return pieceBytes;
  }

  /**
   * Returns the timeout of a request that moves data of a range.
   *
   * @param bytes the size that the request or its response is known to have at least
   */
  synchronized Duration timeoutForData(int range, long bytes) {
    return TIMEOUT
        .multipliedBy(1L << doublings.getOrDefault(range, 0))
        .plusSeconds(bytes / SLOW_BYTES_PER_SECOND);
  }

  /**
   * Records that data of a range did not arrive in time. A single key may be too large for the
   * timeout, so the range's next exchange waits twice as long.
   */
  synchronized void dataTimedOut(int range) {
    doublings.merge(range, 1, (before, one) -> Math.min(MAX_DOUBLINGS, before + one));
    pieceBytes = MIN_PIECE_BYTES;
  }

  /** Records that an exchange of a range has completed. */
  synchronized void completed(int range) {
    doublings.remove(range);
  }
}
