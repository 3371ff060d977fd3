package aitta.server.cluster.request;

import aitta.core.model.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Detects the most requested key on a node. It counts a sample of requests per time window in
 * bounded memory, using the Space-Saving algorithm (Metwally, Agrawal and El Abbadi, ICDT 2005).
 * The algorithm never misses a key that makes up more than 1/{@link #COUNTERS} of the sample. This
 * class is thread-safe.
 */
public final class HotKeys {
  /**
   * A key that receives an unusually large share of the requests.
   *
   * @param share the key's fraction of the node's requests in the last window; overestimated by at
   *     most 1/{@link #COUNTERS}
   * @param perSecond the estimated number of requests per second for the key
   */
  public record Hot(Key key, double share, long perSecond) {}

  static final int COUNTERS = 64;
  static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Only every 16th request is counted, to keep the overhead low. */
  static final int SAMPLE = 16;

  /** The minimum request rate at which a key can be reported as hot. */
  private static final long MIN_PER_SECOND = 200;

  private static final double MIN_SHARE = 0.2;

  private final AtomicInteger recordRequest = new AtomicInteger();
  private final Map<Key, long[]> counts = new HashMap<>(2 * COUNTERS);
  private long windowStart;
  private long total;
  private double share; // the hot key's fraction of requests in the last window

  HotKeys(long nowNanos) {
    this.windowStart = nowNanos;
  }

  /**
   * Counts a request for {@code key}.
   *
   * @return the hot key of the time window that has just elapsed, if this call starts a new window
   *     and the old window had a hot key; otherwise empty
   */
  Optional<Hot> recordRequest(Key key, long nowNanos) {
    if (recordRequest.incrementAndGet() % SAMPLE != 0) {
      return Optional.empty();
    }
    synchronized (this) {
      long length = nowNanos - windowStart;
      Optional<Hot> hot = length >= WINDOW_NANOS ? endWindow(nowNanos, length) : Optional.empty();
      count(key);
      return hot;
    }
  }

  private void count(Key key) {
    total++;
    long[] known = counts.get(key);
    if (known != null) {
      known[0]++;
    } else if (counts.size() < COUNTERS) {
      counts.put(key, new long[] {1});
    } else {
      Map.Entry<Key, long[]> least = counts.entrySet().iterator().next();
      for (Map.Entry<Key, long[]> one : counts.entrySet()) {
        least = one.getValue()[0] < least.getValue()[0] ? one : least;
      }
      long atMost = least.getValue()[0];
      counts.remove(least.getKey());
      counts.put(key, new long[] {atMost + 1});
    }
  }

  private Optional<Hot> endWindow(long nowNanos, long length) {
    Hot most = null;
    for (Map.Entry<Key, long[]> one : counts.entrySet()) {
      double fraction = (double) one.getValue()[0] / total;
      if (most == null || fraction > most.share()) {
        double seconds = length / (double) TimeUnit.SECONDS.toNanos(1);
        most = new Hot(one.getKey(), fraction, (long) (one.getValue()[0] * SAMPLE / seconds));
      }
    }
    counts.clear();
    total = 0;
    windowStart = nowNanos;
    boolean isHot = most != null && most.share() >= MIN_SHARE && most.perSecond() >= MIN_PER_SECOND;
    share = isHot ? most.share() : 0;
    return isHot ? Optional.of(most) : Optional.empty();
  }

  /**
   * Returns the hot key's fraction of requests in the last window, or 0 if no key was hot or the
   * measurement is stale.
   */
  synchronized double share(long nowNanos) {
    return nowNanos - windowStart < 3 * WINDOW_NANOS ? share : 0;
  }
}
