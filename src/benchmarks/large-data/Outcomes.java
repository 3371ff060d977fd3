import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Counts how the requests of a tenant have ended. Each repetition of a request counts. This class is thread-safe. */
final class Outcomes {
  private static final double LATE_SECONDS = 0.3;

  private final Map<String, Long> failures = new TreeMap<>();
  private long successes;
  private long late;
  private long writtenBytes;
  private double slowestSeconds;

  synchronized void succeeded(double seconds, int bytes) {
    successes++;
    late += seconds > LATE_SECONDS ? 1 : 0;
    writtenBytes += bytes;
    slowestSeconds = Math.max(slowestSeconds, seconds);
  }

  /** Counts a failure, and returns how many have had this cause. */
  synchronized long failed(String cause) {
    return failures.merge(cause, 1L, Long::sum);
  }

  @Override
  public synchronized String toString() {
    long failed = failures.values().stream().mapToLong(Long::longValue).sum();
    return String.format(Locale.ROOT, "%7d requests, %7d succeeded, %7d late (%4.1f %%), slowest %4.1f s, wrote %5d MB, failed %s",
        successes + failed, successes, late, 100.0 * late / Math.max(1, successes), slowestSeconds, writtenBytes / 1_000_000, failures);
  }
}
