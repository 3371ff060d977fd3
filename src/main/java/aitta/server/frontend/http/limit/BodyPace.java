package aitta.server.frontend.http.limit;

import java.time.Duration;

/**
 * Judges whether a body arrives fast enough. It may be silent for some time; time that passes uses
 * that up, and each byte gives a part back. So pauses do no harm, but bytes that trickle in do. For
 * one thread.
 */
public final class BodyPace {
  /**
   * @param stall longest silence
   * @param leastRate bytes a second over longer times; at 0, each byte allows a whole silence
   */
  public record Limits(Duration stall, int leastRate) {}

  private final Limits limits;
  private long leftNanos; // that the body may be silent from lastNanos on
  private long lastNanos;

  public BodyPace(Limits limits, long nowNanos) {
    this.limits = limits;
    this.leftNanos = limits.stall().toNanos();
    this.lastNanos = nowNanos;
  }

  /** Records that bytes have come. */
  void arrived(int bytes, long nowNanos) {
    long most = limits.stall().toNanos();
    long back =
        limits.leastRate() == 0
            ? most
            : Duration.ofSeconds(bytes).dividedBy(limits.leastRate()).toNanos();
    leftNanos = Math.min(most, leftNanos - (nowNanos - lastNanos) + back);
    lastNanos = nowNanos;
  }

  /** Time until the body is too slow if nothing more comes; zero or negative if it is. */
  Duration left(long nowNanos) {
    return Duration.ofNanos(leftNanos - (nowNanos - lastNanos));
  }

  /** Time since the last byte. */
  Duration quiet(long nowNanos) {
    return Duration.ofNanos(nowNanos - lastNanos);
  }

  /** What was wrong with a body that is too slow. */
  String complaint(long nowNanos, long size) {
    return quiet(nowNanos).compareTo(limits.stall()) >= 0
        ? String.format(
            "the body stalled for %s ms, after %s bytes", limits.stall().toMillis(), size)
        : String.format(
            "the body came slower than %s bytes a second (aitta.http.min-body-rate), and was given"
                + " up after %s bytes",
            limits.leastRate(), size);
  }
}
