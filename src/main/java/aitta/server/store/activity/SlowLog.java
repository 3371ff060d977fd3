package aitta.server.store.activity;

import aitta.api.ClientName;
import aitta.api.SlowReport;
import aitta.api.text.KeyText;
import aitta.core.model.Key;
import aitta.server.cluster.request.RequestTrace;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The most recent slow requests that one node has received. This class is thread-safe.
 *
 * <p>One slow script can hold up thousands of requests, which would push the script out of a single
 * list. Requests that mostly waited therefore displace only each other.
 */
public final class SlowLog {
  /** The number of entries for requests that mostly waited, and also for all others. */
  static final int CAPACITY = 64;

  /** A request that occupies a leader this long is slow, because it holds up its whole range. */
  static final long LEADER_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final String node;
  private final long slowNanos;
  private final Deque<SlowReport.Request> waited = new ArrayDeque<>();
  private final Deque<SlowReport.Request> worked = new ArrayDeque<>();
  private long nextId;

  public SlowLog(String node, Duration slowRequest) {
    this.node = node;
    this.slowNanos = slowRequest.toNanos();
  }

  /** Returns whether a request with this latency belongs in the list. This check is cheap. */
  public boolean isSlow(long nanos, RequestTrace trace) {
    return nanos >= slowNanos || (nanos >= LEADER_NANOS && trace.leaderNanos() >= LEADER_NANOS);
  }

  /**
   * Adds a request that has just ended.
   *
   * @param operation a short description without any text that the client has chosen
   * @param key the request's first key, or null
   */
  public void add(
      String operation, @Nullable Key key, ClientName client, int port, RequestTrace.Times times) {
    String label = key == null ? null : KeyText.label(key.name());
    String time = Instant.ofEpochMilli(System.currentTimeMillis()).toString();
    synchronized (this) {
      SlowReport.Request request =
          new SlowReport.Request(
              node,
              nextId++,
              time,
              operation,
              key == null ? null : key.bucket(),
              label,
              client,
              port,
              times.waitingNanos() / 1000,
              times.executingNanos() / 1000,
              times.replicatingNanos() / 1000);
      Deque<SlowReport.Request> list = request.mostlyWaited() ? waited : worked;
      list.addLast(request);
      if (list.size() > CAPACITY) {
        list.removeFirst();
      }
    }
  }

  /** Returns all entries, newest first. */
  public synchronized List<SlowReport.Request> entries() {
    return Stream.concat(waited.stream(), worked.stream())
        .sorted(Comparator.comparingLong(SlowReport.Request::id).reversed())
        .toList();
  }

  public synchronized void clear() {
    waited.clear();
    worked.clear();
  }
}
