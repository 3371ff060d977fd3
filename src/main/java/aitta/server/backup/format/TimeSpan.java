package aitta.server.backup.format;

import java.time.Instant;

/** The interval of times to which a backup can be restored. Both bounds are inclusive. */
public record TimeSpan(Instant from, Instant until) {
  /** Returns the shortest span that contains this span and {@code other}. */
  public TimeSpan union(TimeSpan other) {
    return new TimeSpan(
        from.isBefore(other.from) ? from : other.from,
        until.isAfter(other.until) ? until : other.until);
  }

  @Override
  public String toString() {
    return from + " to " + until;
  }
}
