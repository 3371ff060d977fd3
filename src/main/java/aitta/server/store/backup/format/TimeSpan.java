package aitta.server.store.backup.format;

import java.time.Instant;

/** The times to which a backup can be restored, both ends included. */
public record TimeSpan(Instant from, Instant until) {
  /** Returns the shortest span that contains both. */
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
