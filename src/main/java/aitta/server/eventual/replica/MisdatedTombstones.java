package aitta.server.eventual.replica;

import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.support.clock.NodeClock;
import java.time.Duration;
import java.util.List;

/**
 * Finds the tombstones of a replica that a wrong clock has dated far ahead, so that they do not
 * stay until that date. Their age is unknown, so their grace period starts when they are found, and
 * is measured on the monotonic clock. Not thread-safe.
 *
 * <p>The index lists these tombstones among the values that have yet to expire. The search
 * therefore reads one page at a time, and passes over the index at most once per grace period.
 */
final class MisdatedTombstones {
  private final RangeReads reads;
  private final NodeClock clock;
  private final Duration grace;
  private RangeReads.DeadPage page = new RangeReads.DeadPage(List.of(), null);
  private long resumeNanos;

  MisdatedTombstones(RangeReads reads, NodeClock clock, Duration grace) {
    this.reads = reads;
    this.clock = clock;
    this.grace = grace;
    this.resumeNanos = clock.nanos();
  }

  /** Continues the search, and returns up to {@code max} keys whose grace period has passed. */
  List<DeadKey> next(RangeReads.DeadDates dates, int max) {
    if (clock.nanos() - resumeNanos < 0) {
      return List.of();
    }
    List<DeadKey> due = page.keys();
    page = reads.misdatedKeys(page.next(), dates, max);
    if (page.next() == null || !page.keys().isEmpty()) {
      resumeNanos = clock.nanos() + grace.toNanos();
    }
    return due;
  }
}
