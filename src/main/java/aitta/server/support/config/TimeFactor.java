package aitta.server.support.config;

import java.time.Duration;

/**
 * Extends the time limits of client requests that have no setting of their own, as {@code
 * pekko.test.timefactor} does for Pekko's tests. All limits grow in proportion, so a limit that is
 * nested in another one still expires first.
 *
 * <p>Apply the factor only to a limit whose expiry fails a request or makes its response
 * incomplete, or makes a node unready. Retries and the detection of failed nodes do not use it.
 *
 * @param value the multiplier, from 1 to 100
 */
public record TimeFactor(int value) {
  /** The default, which leaves every limit as it is documented. */
  public static final TimeFactor ONE = new TimeFactor(1);

  public Duration dilate(Duration limit) {
    return limit.multipliedBy(value);
  }

  public int dilateMillis(int limit) {
    return limit * value;
  }
}
