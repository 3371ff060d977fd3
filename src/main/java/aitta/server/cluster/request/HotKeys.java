package aitta.server.cluster.request;

import aitta.core.model.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds the key with most requests on a node: counts a sample in bounded memory, window by window,
 * with the Space-Saving algorithm (Metwally, Agrawal and El Abbadi, ICDT 2005). Never misses a key
 * with more than a {@link #COUNTERS}th of the sample. Safe for use by many threads.
 */
public final class HotKeys {
  /**
   * Key with an unusual number of requests.
   *
   * @param share of the node's requests in the last window, 0 to 1; at most 1/{@link #COUNTERS} too
   *     high
   * @param perSecond requests per second
   */
  public record Hot(Key key, double share, long perSecond) {}

  static final int COUNTERS = 64;
  static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Sampling interval, to keep the cost low: every 16th request is counted. */
  static final int SAMPLE = 16;

  /** Minimum rate to report a key, whatever its share. */
  private static final long MIN_PER_SECOND = 200;

  private static final double MIN_SHARE = 0.2;

  private final AtomicInteger asked = new AtomicInteger();
  private final Map<Key, long[]> counts = new HashMap<>(2 * COUNTERS);
  private long windowStart;
  private long total;
  private double share; // of the last window

  HotKeys(long nowNanos) {
    this.windowStart = nowNanos;
  }

  /**
   * Counts a request for {@code key}.
   *
   * @return once per window, the hot key of the last one
   */
  Optional<Hot> asked(Key key, long nowNanos) {
    if (asked.incrementAndGet() % SAMPLE != 0) {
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
      double part = (double) one.getValue()[0] / total;
      if (most == null || part > most.share()) {
        double seconds = length / (double) TimeUnit.SECONDS.toNanos(1);
        most = new Hot(one.getKey(), part, (long) (one.getValue()[0] * SAMPLE / seconds));
      }
    }
    counts.clear();
    total = 0;
    windowStart = nowNanos;
    boolean isHot = most != null && most.share() >= MIN_SHARE && most.perSecond() >= MIN_PER_SECOND;
    share = isHot ? most.share() : 0;
    return isHot ? Optional.of(most) : Optional.empty();
  }

  /** Share of the hot key in the last window; 0 if there was none, or no request since. */
  synchronized double share(long nowNanos) {
    return nowNanos - windowStart < 3 * WINDOW_NANOS ? share : 0;
  }
}
