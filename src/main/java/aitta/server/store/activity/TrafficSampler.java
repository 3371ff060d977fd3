package aitta.server.store.activity;

import aitta.api.ClientName;
import aitta.api.TopReport;
import aitta.api.TopReport.Entry;
import aitta.api.text.KeyText;
import aitta.core.model.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a random sample of the requests that one node has received in the last ten seconds, and
 * estimates the busiest keys, buckets, ranges and clients from it. This class is thread-safe.
 *
 * <p>The sampling rate follows the load, so that the cost is the same at any request rate, and a
 * quiet node records every request. Large requests are sampled more often, because a few of them
 * can make up most of the bytes. Each sample is weighted by the inverse of its probability, which
 * keeps all estimates unbiased (Horvitz and Thompson, JASA 1952).
 */
public final class TrafficSampler {
  private static final Logger LOG = LoggerFactory.getLogger(TrafficSampler.class);

  static final int SAMPLES_PER_SECOND = 100;
  static final int MAX_SAMPLES = 2048;
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final double SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Each this many bytes of a request add as much to its probability as the request itself. */
  private static final int BYTES_PER_REQUEST = 4096;

  /** Of a request with more keys, a random selection is recorded. */
  private static final int MAX_KEYS_PER_REQUEST = 16;

  /** A key is hot if it receives this many requests per second, and this share of all requests. */
  private static final double HOT_RATE = 200;

  private static final double HOT_SHARE = 0.2;

  /**
   * One access to a key, one request without keys, or a part of a response.
   *
   * @param requests the number of requests that this sample stands for
   */
  private record Sample(
      long atNanos,
      ClientName client,
      @Nullable String bucket,
      @Nullable Key key,
      double requests,
      double bytes) {}

  /** The samples of the last {@code seconds}. */
  private record Window(List<Sample> samples, double seconds) {}

  private final LongSupplier nanos;
  private volatile int interval = 1; // One in this many small requests is sampled.
  private volatile double hottestKeyShare;

  // These fields are guarded by this object's monitor.
  private final Deque<Sample> samples = new ArrayDeque<>();
  private long windowStartNanos; // The sample is complete from this time on.
  private long tickNanos;
  private long hotCheckNanos;
  private long load; // the sum of the intervals at which samples were taken since the last tick
  private int atThisInterval; // the number of samples since the interval was set

  public TrafficSampler(LongSupplier nanos) {
    this.nanos = nanos;
    windowStartNanos = nanos.getAsLong();
    tickNanos = windowStartNanos;
    hotCheckNanos = windowStartNanos;
  }

  /**
   * Decides whether to sample a request. This is the only cost of a request that is not sampled.
   *
   * @param bytes the size of the request and its response
   * @return the weight to pass to {@link #add}, or 0 if the request is not sampled
   */
  public double draw(long bytes) {
    int outOf = interval;
    long chances = Math.min(outOf, 1 + bytes / BYTES_PER_REQUEST);
    return ThreadLocalRandom.current().nextInt(outOf) < chances ? (double) outOf / chances : 0;
  }

  /**
   * Records a sampled request. Its bytes are divided evenly among its keys.
   *
   * @param keys a list with fast random access, which may be empty
   */
  public void add(double weight, ClientName client, List<Key> keys, long bytes) {
    long now = nanos.getAsLong();
    if (keys.isEmpty()) {
      add(new Sample(now, client, null, null, weight, weight * bytes));
    }
    int count = keys.size();
    int taken = Math.min(count, MAX_KEYS_PER_REQUEST);
    for (int i = 0; i < taken; i++) {
      Key key = keys.get(taken == count ? i : ThreadLocalRandom.current().nextInt(count));
      add(
          new Sample(
              now,
              client,
              key.bucket(),
              bounded(key),
              weight * count / taken,
              weight * bytes / taken));
    }
  }

  /**
   * Samples bytes that a client receives in a listing, a feed or a subscription. They count as no
   * request.
   */
  public void sent(Supplier<ClientName> client, @Nullable String bucket, long bytes) {
    double weight = draw(bytes);
    if (weight > 0) {
      add(new Sample(nanos.getAsLong(), client.get(), bucket, null, 0, weight * bytes));
    }
  }

  /** Drops the field of a key, and the excess of a name that is too long to be stored. */
  private static Key bounded(Key key) {
    return key.name().length <= Key.MAX_NAME_BYTES
        ? key.object()
        : Key.confidential(key.bucket(), Arrays.copyOf(key.name(), Key.MAX_NAME_BYTES));
  }

  private synchronized void add(Sample sample) {
    samples.addLast(sample);
    if (samples.size() > MAX_SAMPLES) {
      windowStartNanos = samples.removeFirst().atNanos();
    }
    load += interval;
    if (++atThisInterval >= 2 * SAMPLES_PER_SECOND) { // A burst cannot wait for the next tick.
      setInterval(2L * interval);
    }
  }

  private void setInterval(long next) {
    interval = (int) Math.max(1, Math.min(next, Integer.MAX_VALUE));
    atThisInterval = 0;
  }

  /** Adapts the sampling rate, and looks for a hot key once per window. Call it every second. */
  public void tick() {
    long now = nanos.getAsLong();
    synchronized (this) {
      double seconds = Math.max(1, (now - tickNanos) / SECOND_NANOS);
      setInterval((long) Math.ceil(load / seconds / SAMPLES_PER_SECOND));
      load = 0;
      tickNanos = now;
      if (now - hotCheckNanos < WINDOW_NANOS) {
        return;
      }
      hotCheckNanos = now;
    }
    checkForHotKey();
  }

  private void checkForHotKey() {
    Window window = window();
    Map<Key, Double> rates = new HashMap<>();
    double total = 0;
    for (Sample sample : window.samples()) {
      if (sample.key() != null) {
        rates.merge(sample.key(), sample.requests() / window.seconds(), Double::sum);
        total += sample.requests() / window.seconds();
      }
    }
    Map.Entry<Key, Double> hottest =
        rates.entrySet().stream().max(Map.Entry.comparingByValue()).orElse(null);
    if (hottest == null || hottest.getValue() < Math.max(HOT_RATE, HOT_SHARE * total)) {
      hottestKeyShare = 0;
    } else {
      hottestKeyShare = hottest.getValue() / total;
      LOG.warn(
          "{} is hot: {} requests per second, {} % of all requests to this node",
          hottest.getKey(), Math.round(hottest.getValue()), Math.round(100 * hottestKeyShare));
    }
  }

  /** Returns the hot key's share of the requests in the last window, or 0 if no key was hot. */
  public double hottestKeyShare() {
    return hottestKeyShare;
  }

  /**
   * Returns this node's traffic, with at most {@link TopReport#MAX_ENTRIES} entries per list.
   *
   * @param rangeOf returns the range of a key
   */
  public TopReport top(TopReport.Order order, ToIntFunction<Key> rangeOf) {
    Window window = window();
    List<Entry> all = new ArrayList<>();
    for (Sample sample : window.samples()) {
      Key key = sample.key();
      double requests = sample.requests() / window.seconds();
      double bytes = sample.bytes() / window.seconds();
      all.add(
          key == null
              ? new Entry(sample.bucket(), null, null, sample.client(), requests, bytes)
              : new Entry(
                  key.bucket(),
                  KeyText.label(key.name()),
                  rangeOf.applyAsInt(key),
                  sample.client(),
                  requests,
                  bytes));
    }
    int limit = TopReport.MAX_ENTRIES;
    return new TopReport(
        all.stream().mapToDouble(Entry::requestsPerSecond).sum(),
        all.stream().mapToDouble(Entry::bytesPerSecond).sum(),
        busiest(all.stream().filter(one -> one.key() != null), TrafficSampler::keyOf, order, limit),
        busiest(
            all.stream().filter(one -> one.bucket() != null),
            one -> new Entry(one.bucket(), null, null, null, 0, 0),
            order,
            limit),
        busiest(
            all.stream().filter(one -> one.range() != null),
            one -> new Entry(null, null, one.range(), null, 0, 0),
            order,
            limit),
        busiest(all.stream(), one -> new Entry(null, null, null, one.client(), 0, 0), order, limit),
        List.of());
  }

  private static Entry keyOf(Entry sample) {
    return new Entry(sample.bucket(), sample.key(), sample.range(), null, 0, 0);
  }

  /** Discards old samples, and returns the others. */
  private synchronized Window window() {
    long now = nanos.getAsLong();
    while (!samples.isEmpty() && now - samples.getFirst().atNanos() > WINDOW_NANOS) {
      samples.removeFirst();
    }
    double seconds = Math.min(WINDOW_NANOS, now - windowStartNanos) / SECOND_NANOS;
    return new Window(List.copyOf(samples), Math.max(1, seconds));
  }

  /**
   * Adds up the rates of the entries that belong to the same group, and returns the highest sums.
   *
   * @param groupOf returns the entry that names a group, with rates of 0
   */
  static List<Entry> busiest(
      Stream<Entry> entries, Function<Entry, Entry> groupOf, TopReport.Order order, int limit) {
    Map<Entry, double[]> sums = new HashMap<>();
    entries.forEach(entry -> {
      double[] sum = sums.computeIfAbsent(groupOf.apply(entry), any -> new double[2]);
      sum[0] += entry.requestsPerSecond();
      sum[1] += entry.bytesPerSecond();
    });
    Comparator<Entry> ascending =
        Comparator.comparingDouble(
            order == TopReport.Order.BYTES ? Entry::bytesPerSecond : Entry::requestsPerSecond);
    return sums.entrySet().stream()
        .map(group -> group.getKey().at(group.getValue()[0], group.getValue()[1]))
        .sorted(ascending.reversed())
        .limit(limit)
        .toList();
  }
}
