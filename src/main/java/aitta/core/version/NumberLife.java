package aitta.core.version;

import aitta.core.version.Additions.Total;
import aitta.core.version.Lives.Life;
import java.util.List;
import java.util.stream.Stream;

/**
 * When the versions of a key's number end, by the rule of {@link Lives}. In each example A has
 * begun a number at 9:00, until 10:00.
 *
 * <ul>
 *   <li>B has missed that, and begins one at 9:30, until 10:30: both totals end at 10:30. Had B
 *       begun at 10:15, that of A would have ended at 10:00.
 *   <li>B has missed it, and adds at 9:30 without a time to live: that ends at 10:00, too.
 *   <li>B sets the number at 9:30. What A adds meanwhile ends with that value, or never.
 *   <li>B deletes it at 9:30, and A misses that. If A adds afterwards, that begins the next number,
 *       with the time to live of this addition.
 * </ul>
 */
final class NumberLife {
  /** Expiry of what has ended whatever the clock says. */
  static final long GONE = 1;

  private final List<Version> versions;
  private final Lives lives;
  private final long endedMillis; // as far as it is written down

  NumberLife(List<Version> versions) {
    this.versions = versions;
    this.lives = Lives.ofNumber(versions);
    this.endedMillis = lives.ended(0).millis();
  }

  /**
   * Timestamp that puts a total after every write and delete that its writer has missed; 0 for
   * none. The number expires at 10:00, and A sets it then. B has missed that, and its clock is
   * behind: its total of 9:59 would end with the number before.
   *
   * @param written the writer's siblings, already joined into {@code held}
   */
  static long timestampToExceed(Siblings held, Siblings written) {
    long timestamp = 0;
    for (Version missed : held.versions()) {
      if (missed.isClientWrite() && !written.context().covers(missed.dot())) {
        timestamp = Math.max(timestamp, missed.modifiedAt() + 1);
      }
    }
    return timestamp;
  }

  /** Gives each of the versions of a number the expiry that it has among the others. */
  static List<Version> shown(List<Version> versions) {
    if (versions.stream().allMatch(NumberLife::endsNothing)) {
      return versions; // most numbers
    }
    NumberLife life = new NumberLife(versions);
    return versions.stream()
        .map(one -> one.deleted() ? one : one.expiringAt(life.expiryOf(one)))
        .toList();
  }

  /** Whether two states of a number have no expiry, or the same one since the same write. */
  static boolean endSame(List<Version> some, List<Version> others) {
    if (Stream.concat(some.stream(), others.stream()).allMatch(NumberLife::endsNothing)) {
      return true;
    }
    Lives one = Lives.ofNumber(some);
    Lives other = Lives.ofNumber(others);
    long expires = one.expiresAtMillis();
    return expires == other.expiresAtMillis()
        && (expires == 0 || one.writtenAt() == other.writtenAt());
  }

  private static boolean endsNothing(Version version) {
    return !version.deleted()
        && !version.latest()
        && version.expiresAtMillis() == 0
        && version.sinceMillis() == 0;
  }

  /** When a version ends, ms since 1970; 0 for never. A value never outlives its own expiry. */
  private long expiryOf(Version version) {
    Life own = lives.of(version);
    // It ends with its life, though its hybrid time may be past that already.
    long written =
        Math.min(version.lastModifiedMillis(), own == null ? Lives.NEVER : own.end() - 1);
    if (written < endedMillis || Numbers.isBeaten(version, versions)) {
      return GONE;
    }
    long expires = lives.expiryOf(written);
    if (own != null && !(version.additions() instanceof Total)) {
      expires = Math.min(expires, own.until());
    }
    return expires == Lives.NEVER ? 0 : expires;
  }

  boolean isLive(Version version, long nowMillis) {
    long expires = version.deleted() ? GONE : expiryOf(version);
    return expires == 0 || expires > Math.max(GONE, nowMillis);
  }

  /** The versions that are live, but for those that a write has left of an earlier number. */
  private List<Version> present(long nowMillis) {
    return versions.stream().filter(one -> isLive(one, nowMillis) && !isCut(one)).toList();
  }

  /** A total without a life of its own is cut with that of the value to which it was added. */
  private boolean isCut(Version version) {
    Life own = lives.of(version);
    return own == null ? expiryOf(version) != 0 && lives.expiresAtMillis() == 0 : own.isCut();
  }

  /**
   * Gives a new total the life of the number, and the last end: the total that it replaces may have
   * been the only one to tell of them.
   *
   * @param total expires as its addition has asked
   */
  Version carriedBy(Version total, long nowMillis) {
    List<Version> present =
        present(nowMillis).stream().filter(one -> !isOfNumberBefore(one, total)).toList();
    long askedAt = total.timestamp();
    long lastAskedAt = 0;
    long until = present.isEmpty() ? total.expiresAtMillis() : 0;
    for (Version version : present) {
      Life life = lives.of(version);
      askedAt = Math.min(askedAt, life == null ? version.timestamp() : life.askedAt());
      if (life != null) {
        lastAskedAt = Math.max(lastAskedAt, life.askedAt());
        until = Math.max(until, life.until());
      }
    }
    // It knows the last write, whatever that has left. But word of a write can come without its
    // context, see Related#ends: a life from before it must not pass for one that it has left.
    long known = lastAskedAt == 0 ? lives.writtenAt() : Math.min(lastAskedAt, lives.writtenAt());
    askedAt = Math.max(askedAt, known);
    return total.inLife(lives.ended(nowMillis), askedAt, until == Lives.NEVER ? 0 : until);
  }

  /**
   * Whether a total that is still here must not give its life to the next one. B deletes a number
   * that has no expiry, and then A adds 1 for a minute. That begins the next number, also where
   *
   * <ul>
   *   <li>A has the delete without its context, beside a total that it has replaced;
   *   <li>the clock of A is behind, so that A renews this very addition to follow the delete.
   * </ul>
   */
  private boolean isOfNumberBefore(Version earlier, Version next) {
    return earlier.additions() instanceof Total
        && earlier.timestamp() <= lives.writtenAt()
        && (Numbers.isDeleted(earlier.dot(), versions)
            || Numbers.lastAdditionOf(earlier).equals(Numbers.lastAdditionOf(next)));
  }
}
