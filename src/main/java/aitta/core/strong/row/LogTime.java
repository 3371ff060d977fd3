package aitta.core.strong.row;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import org.jspecify.annotations.Nullable;

/**
 * A reading of a range's <em>log time</em>, with its distance from the wall clock.
 *
 * <p>The log time never decreases. Expiry times and the idle times of consumer groups are stored in
 * it. It equals the wall-clock time unless the wall clock has been set back, in which case it stays
 * ahead. Absolute times are therefore converted when they enter or leave the range. For example, if
 * the log is a day ahead, a key that should expire on Monday is stored with an expiry on Tuesday.
 *
 * @param millis the log time in milliseconds
 * @param offsetMillis how far the log time is ahead of the wall clock; never negative
 */
public record LogTime(long millis, long offsetMillis) {
  private static final LogTime NO_OFFSET = new LogTime(0, 0);

  /**
   * Returns the reading of the last Raft entry that recorded an offset. Both components are 0 if
   * the range has no offset.
   */
  public static LogTime recordedIn(Rows rows) {
    return decode(rows.get(Layout.LOG_TIME));
  }

  /** Decodes the row {@link Layout#LOG_TIME}, which is null if the range has no offset. */
  public static LogTime decode(byte @Nullable [] row) {
    if (row == null) {
      return NO_OFFSET;
    }
    Input in = new Input(row);
    return new LogTime(in.getVarint(), in.getVarint());
  }

  byte[] encode() {
    return new Output(20).putVarint(millis).putVarint(offsetMillis).toBytes();
  }

  /** Returns the wall-clock time of this reading, in epoch milliseconds. */
  public long wallMillis() {
    return millis - offsetMillis;
  }

  /**
   * Converts a stored time to epoch milliseconds. The value 0, which means no expiry, and {@link
   * Long#MAX_VALUE} stay unchanged.
   */
  public long toWall(long logMillis) {
    return logMillis <= 0 || logMillis == Long.MAX_VALUE
        ? logMillis
        : Math.max(1, logMillis - offsetMillis);
  }

  /**
   * Converts epoch milliseconds to log time, up to {@link Long#MAX_VALUE}. The value 0, which means
   * no expiry, stays unchanged.
   */
  public long toLog(long wallMillis) {
    return wallMillis <= 0
        ? wallMillis
        : Math.min(wallMillis, Long.MAX_VALUE - offsetMillis) + offsetMillis;
  }
}
