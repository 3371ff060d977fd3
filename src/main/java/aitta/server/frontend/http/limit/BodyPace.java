package aitta.server.frontend.http.limit;

import aitta.server.support.config.TimeLimits;
import java.time.Duration;

/**
 * Detects a request body that arrives too slowly. The upload has an idle-time budget, which drains
 * as time passes and is partly refilled by each byte received. Occasional pauses are therefore
 * tolerated, but a sustained trickle is not. Not thread-safe.
 */
public final class BodyPace {
  /**
   * The limits on a slow upload.
   *
   * @param stall the longest allowed pause, which is also the size of the idle-time budget
   * @param minRate the minimum sustained rate in bytes per second; if it is 0, any byte refills the
   *     whole budget
   * @param timeLimits provides the limits on draining a body that is not used
   */
  public record Limits(Duration stall, int minRate, TimeLimits timeLimits) {}

  private final Limits limits;
  private long leftNanos; // the idle-time budget that remained at lastNanos
  private long lastNanos;

  public BodyPace(Limits limits, long nowNanos) {
    this.limits = limits;
    this.leftNanos = limits.stall().toNanos();
    this.lastNanos = nowNanos;
  }

  /** Records received bytes, which refill the idle-time budget. */
  void arrived(int bytes, long nowNanos) {
    long most = limits.stall().toNanos();
    long back =
        limits.minRate() == 0
            ? most
            : Duration.ofSeconds(bytes).dividedBy(limits.minRate()).toNanos();
    leftNanos = Math.min(most, leftNanos - (nowNanos - lastNanos) + back);
    lastNanos = nowNanos;
  }

  /**
   * Returns how long the upload may stay idle before it times out. The result is zero or negative
   * if it has already timed out.
   */
  Duration left(long nowNanos) {
    return Duration.ofNanos(leftNanos - (nowNanos - lastNanos));
  }

  /** Returns the time since the last byte was received. */
  Duration quiet(long nowNanos) {
    return Duration.ofNanos(nowNanos - lastNanos);
  }

  /**
   * Returns the error detail for an upload that timed out, which says whether it stalled or was too
   * slow.
   */
  String timeoutDetail(long nowNanos, long size) {
    return quiet(nowNanos).compareTo(limits.stall()) >= 0
        ? String.format(
            "the body stalled for %s ms, after %s bytes", limits.stall().toMillis(), size)
        : String.format(
            "the upload was slower than %s bytes per second (aitta.http.min-body-rate)"
                + " and was aborted after %s bytes",
            limits.minRate(), size);
  }
}
