package aitta.client.transport;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks which nodes have failed recently. A failed node is tried last during a backoff period,
 * which doubles with each consecutive failure and is reset by any response. This class is
 * thread-safe.
 */
public final class NodeHealth {
  private static final Duration INITIAL_BACKOFF = Duration.ofMillis(500);
  private static final int DOUBLINGS = 6; // Caps the backoff at 32 s.

  private record Backoff(int failures, long untilNanos) {}

  private final Map<URI, Backoff> backoffs = new ConcurrentHashMap<>();

  void failed(URI node, long nowNanos) {
    backoffs.compute(
        node,
        (uri, backoff) -> {
          int failures = backoff == null ? 1 : backoff.failures() + 1;
          long backoffNanos = INITIAL_BACKOFF.toNanos() << Math.min(failures - 1, DOUBLINGS);
          return new Backoff(failures, nowNanos + backoffNanos);
        });
  }

  void answered(URI node) {
    if (!backoffs.isEmpty()) {
      backoffs.remove(node);
    }
  }

  boolean isHealthy(URI node, long nowNanos) {
    Backoff backoff = backoffs.get(node);
    return backoff == null || backoff.untilNanos() - nowNanos <= 0;
  }
}
