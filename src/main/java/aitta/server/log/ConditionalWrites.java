package aitta.server.log;

import aitta.core.quorum.LeaderTurn;
import aitta.core.quorum.Request;

/**
 * Conditional writes of eventual buckets. The leader of their range carries them out, but on the
 * replicas, not in the log.
 */
public interface ConditionalWrites {
  /** Whether a request is one. */
  boolean has(Request request);

  /**
   * Begins one; must not block.
   *
   * @param nowNanos monotonic clock
   */
  void begin(LogRequest request, LeaderTurn turn, long nowNanos);
}
