package aitta.core.version;

import aitta.core.version.Additions.Total;
import aitta.core.version.ObjectEnd.Ended;
import java.util.ArrayList;
import java.util.List;

/**
 * When the versions of a key's number end. Each carries the <em>life</em> that its writer knew:
 * from when a time to live was asked for, to the expiry. One rule makes one number of them: an
 * expiry that lies within another life is none, and any other ends all that is older.
 *
 * <ul>
 *   <li>A begins a number at 9:00, until 10:00. B has missed that, and begins one at 9:30, until
 *       10:30: both totals end at 10:30. Had B begun at 10:15, that of A would have ended at 10:00.
 *   <li>B has missed it, and adds at 9:30 without a time to live: that ends at 10:00, too.
 *   <li>B sets the number at 9:30, without one. The life of a value without expiry has no end, so
 *       what A adds meanwhile stays, even if A writes the end down at 10:00.
 *   <li>B sets it at 9:30, until 9:31. A value never outlives its own expiry; the total of A does.
 *   <li>B deletes it at 9:30. The life of A is <em>stale</em> then, and ends nothing but the total
 *       of A. If A adds after 9:30, that begins the next number, with the time to live of this
 *       addition.
 *   <li>The object has had fields, until 10:00, and B begins a number at 9:30: it ends then, too.
 * </ul>
 */
final class NumberLife {
  private static final long NEVER = Long.MAX_VALUE;

  /** Expiry of what has ended whatever the clock says. */
  static final long GONE = 1;

  /** From one time until another, ms since 1970. */
  private record Life(long since, long until) {
    boolean has(long millis) {
      return since < millis && millis < until;
    }
  }

  private final List<Version> versions;
  private final List<Life> lives = new ArrayList<>(); // that are not stale
  private Ended recorded = Ended.NOTHING; // the last end that a write has recorded

  NumberLife(List<Version> versions) {
    this.versions = versions;
    for (Version version : versions) {
      Life life = lifeOf(version);
      if (life != null && !lives.contains(life) && !isStale(life)) {
        lives.add(life);
      }
    }
    for (Version version : versions) {
      Ended end = ObjectEnd.isTimeToLive(version) ? Ended.NOTHING : ObjectEnd.recordedBy(version);
      if (end.millis() > recorded.millis() && isEnd(end.millis())) {
        long cut = ObjectEnd.cutShort(versions, end.sinceMillis(), end.millis());
        recorded = recorded.orLater(new Ended(cut, end.sinceMillis()));
      }
    }
  }

  /** Finds the life of a version; null if it has none, and follows those of others. */
  private Life lifeOf(Version version) {
    if (ObjectEnd.isTimeToLive(version) && !ObjectEnd.isStale(versions, version)) {
      // It was asked for after all deletes, also those that its writer has missed.
      long since = version.sinceMillis();
      for (Version one : versions) {
        boolean isBefore =
            isDelete(one) && one.lastModifiedMillis() <= ObjectEnd.askedMillis(version);
        since = isBefore ? Math.max(since, one.lastModifiedMillis()) : since;
      }
      return new Life(since, version.expiresAtMillis());
    }
    if (version.deleted() || Numbers.isBeaten(version, versions)) {
      return null;
    }
    long until = version.expiresAtMillis();
    if (!(version.additions() instanceof Total)) {
      until = until == 0 ? ObjectValues.withFields(version, versions).expiresAtMillis() : until;
      return new Life(beginning(version, versions), until == 0 ? NEVER : until);
    }
    Version total = afterDeletes(version, versions);
    until = total.expiresAtMillis();
    return until == 0 ? null : new Life(total.askedMillis(), until);
  }

  /**
   * Gives a total the life that its own addition has asked for, if the one that it carries was
   * deleted before. Returns other versions as they are.
   */
  static Version afterDeletes(Version version, List<Version> versions) {
    if (!(version.additions() instanceof Total)
        || versions.stream().noneMatch(one -> isDeleteBefore(one, version))) {
      return version;
    }
    long until = version.ownExpiryMillis();
    return version
        .expiringAt(until)
        .inLife(ObjectEnd.recordedBy(version), beginning(version, versions), until);
  }

  /**
   * From when a life counts that begins with a version, ms since 1970: from the millisecond before,
   * unless a delete has preceded it in its own. Where a clock is ahead, hybrid time stays in one
   * millisecond for long, and a delete that follows there has to lie within the life.
   */
  private static long beginning(Version first, List<Version> versions) {
    long since = first.lastModifiedMillis() - 1;
    for (Version version : versions) {
      boolean isBefore = isDelete(version) && version.timestamp() < first.timestamp();
      since = isBefore ? Math.max(since, version.lastModifiedMillis()) : since;
    }
    return since;
  }

  /**
   * Timestamp that puts a total with an expiry after the deletes that its writer has missed; 0 for
   * none. With a clock that is behind, it would else end with the deleted number.
   *
   * @param written the writer's siblings, already joined into {@code held}
   */
  static long timestampToExceed(Siblings held, Siblings written) {
    long timestamp = 0;
    for (Version version : held.versions()) {
      if (isDelete(version) && !written.context().covers(version.dot())) {
        timestamp = Math.max(timestamp, version.timestamp() + 1);
      }
    }
    boolean expires =
        timestamp != 0
            && written.versions().stream()
                .anyMatch(
                    one -> !one.deleted() && one.expiresAtMillis() != 0 && held.has(one.dot()));
    return expires ? timestamp : 0;
  }

  /** By timestamps: a total that an owner has objected to follows the delete in its millisecond. */
  private static boolean isDeleteBefore(Version version, Version total) {
    return isDelete(version)
        && total.askedMillis() < version.lastModifiedMillis()
        && version.timestamp() < total.timestamp();
  }

  private static boolean isDelete(Version version) {
    return version.deleted() && ObjectEnd.endsLife(version);
  }

  private boolean isStale(Life life) {
    return life.until() != NEVER
        && versions.stream().anyMatch(one -> isDelete(one) && life.has(one.lastModifiedMillis()));
  }

  private boolean isEnd(long millis) {
    return lives.stream().noneMatch(life -> life.has(millis));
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

  private static boolean endsNothing(Version version) {
    return !version.deleted()
        && !version.latest()
        && version.expiresAtMillis() == 0
        && version.sinceMillis() == 0;
  }

  /** When a version ends, ms since 1970; 0 for never. */
  private long expiryOf(Version version) {
    Life own = lifeOf(version);
    // It ends with its life, though its hybrid time may be past that already.
    long written = Math.min(version.lastModifiedMillis(), own == null ? NEVER : own.until() - 1);
    if (written < recorded.millis() || Numbers.isBeaten(version, versions)) {
      return GONE;
    }
    boolean isValue = !(version.additions() instanceof Total);
    long expires = own != null && (isValue || isStale(own)) ? own.until() : NEVER;
    for (Life life : lives) {
      if (written < life.until() && life.until() < expires && isEnd(life.until())) {
        expires = life.until();
      }
    }
    return expires == NEVER ? 0 : expires;
  }

  boolean isLive(Version version, long nowMillis) {
    long expires = version.deleted() ? GONE : expiryOf(version);
    return expires == 0 || expires > Math.max(GONE, nowMillis);
  }

  /** Whether an addition goes on with a number, and does not begin one. */
  boolean goesOn(long nowMillis) {
    return !present(nowMillis).isEmpty();
  }

  /** The versions that are live, but for those that a delete has left of an earlier number. */
  private List<Version> present(long nowMillis) {
    return versions.stream()
        .filter(one -> isLive(one, nowMillis) && (lifeOf(one) == null || !isStale(lifeOf(one))))
        .toList();
  }

  /**
   * Gives a new total the life of the number, and the last end: the total that it replaces may have
   * been the only one to tell of them.
   *
   * @param total expires as its addition has asked
   */
  Version carriedBy(Version total, long nowMillis) {
    List<Version> present = present(nowMillis);
    long since = beginning(total, versions);
    long until = present.isEmpty() ? total.expiresAtMillis() : 0;
    for (Version version : present) {
      Life life = lifeOf(version);
      since = Math.min(since, life == null ? version.lastModifiedMillis() : life.since());
      until = Math.max(until, life == null ? 0 : life.until());
    }
    for (Version version : versions) { // it knows these deletes, whatever they have left
      since = isDelete(version) ? Math.max(since, version.lastModifiedMillis()) : since;
    }
    Ended ended = recorded;
    for (Life life : lives) {
      if (ended.millis() < life.until() && life.until() <= nowMillis && isEnd(life.until())) {
        ended = new Ended(life.until(), life.since());
      }
    }
    return total.inLife(ended, since, until == NEVER ? 0 : until);
  }
}
