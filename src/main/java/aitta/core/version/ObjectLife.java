package aitta.core.version;

import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/**
 * What the store itself writes to the row of an object: that it has expired, and until when it
 * lives. See {@link ObjectEnd}.
 */
public final class ObjectLife {
  /** Time by which an object that has a time to live outlives a write at least. */
  static final long MOMENT_MILLIS = 2;

  private ObjectLife() {}

  /**
   * Returns the row of an object with its expiry up to date, before a write to a field or an
   * addition to its number: what has expired is deleted, and the time to live is long enough.
   *
   * @param object what may be sent of that row
   * @param known all that this node has of it, which may have deleted that time to live since
   * @param dots of new versions, from a writer that has every version it assigned before for the
   *     object
   * @param untilMillis new expiry of the object, ms since 1970; 0 for none. Ignored if the present
   *     expiry is later, or earlier by at most 1 % of the time to live. An object that is about to
   *     expire gets {@link #MOMENT_MILLIS} more in any case: else the write could land after the
   *     expiry, and begin a new object that never expires
   * @param above new versions have higher timestamps
   */
  public static Siblings updated(
      Siblings object,
      Siblings known,
      Supplier<Dot> dots,
      long untilMillis,
      long above,
      long nowMillis) {
    Siblings row = object;
    if (isOver(object, nowMillis)) {
      ObjectEnd.Ended ended = ObjectEnd.of(row).ended(nowMillis);
      Context replaced = allButLastDelete(row);
      // As if it was done in time: others may have begun the next object already.
      long timestamp = Math.max(lastWrite(row, replaced) + 1, HybridTime.ofMillis(ended.millis()));
      Version end =
          Version.tombstone(dots.get(), timestamp, false)
              .after(ended)
              .with(Numbers.replacedBy(row.versions(), row.context(), List.of()));
      row = row.write(replaced, end);
    }
    long expires = ObjectEnd.of(row).expiresAtMillis();
    if (known != object) {
      expires = Math.min(expires, ObjectEnd.of(known.join(row)).expiresAtMillis());
    }
    if (untilMillis == 0 && (expires <= nowMillis || row.hasLive(nowMillis))) {
      return row; // a total ends with the life that it carries, and needs no moment
    }
    long newest = Math.max(floor(row, ObjectEnd.of(known).replacedAt()), known.highestTimestamp());
    long timestamp = HybridTime.next(Math.max(above, newest), nowMillis);
    long least = HybridTime.millis(timestamp) + MOMENT_MILLIS;
    if (expires >= Math.max(least, untilMillis - Math.max(0, untilMillis - nowMillis) / 100)) {
      return row;
    }
    return row.write(
        timesToLive(row).context(), timeToLive(row, dots.get(), timestamp, untilMillis));
  }

  /**
   * Dots that an expiry replaces. The last delete stays: an owner that has missed it may yet write
   * down the expiry of the life before, and nothing else would cut that short.
   */
  private static Context allButLastDelete(Siblings object) {
    Version delete =
        object.versions().stream()
            .filter(one -> one.deleted() && ObjectEnd.endsLife(one))
            .reduce((one, other) -> one.isNewerThan(other) ? one : other)
            .orElse(null);
    return Context.ofDots(
        object.versions().stream().filter(one -> one != delete).map(Version::dot).toList());
  }

  /**
   * Timestamp of the last version that an expiry replaces. With the time of a delete that stays, or
   * of a later expiry that has turned out to be none, it would pass for a client's delete.
   */
  private static long lastWrite(Siblings object, Context replaced) {
    return object.versions().stream()
        .filter(one -> replaced.covers(one.dot()) && !ObjectEnd.isExpiry(one))
        .mapToLong(Version::timestamp)
        .reduce(0, Math::max);
  }

  /** Whether nothing of the object's row is live any more, since it has expired. */
  public static boolean isOver(Siblings object, long nowMillis) {
    long expires = ObjectEnd.of(object).expiresAtMillis();
    return expires <= nowMillis
        && (expires != 0 || hasStaleValue(object, nowMillis))
        && ClientView.of(object, true, nowMillis) == ClientView.Nothing.INSTANCE;
  }

  /**
   * Whether the writer of a field may have missed that its object had expired. Not so if the field
   * only comes late, or its writer knows of a value that is not here: then it is this owner that
   * may have missed a touch.
   *
   * @param field with what its writer knows of the object
   * @param object what this owner has of it, since {@link Related#ends} were joined
   */
  public static boolean isEndMissedBy(Siblings field, Siblings object) {
    Siblings told = field.related().object();
    return ObjectEnd.of(object).expiresAtMillis() <= HybridTime.millis(field.highestTimestamp())
        && (told == null || object.includes(told));
  }

  /** Whether a value has expired whose expiry is not that of the object: a delete has missed it. */
  private static boolean hasStaleValue(Siblings object, long nowMillis) {
    List<Version> versions = object.versions();
    return versions.stream().anyMatch(one -> !one.deleted() && !Numbers.isBeaten(one, versions))
        && !object.hasLive(nowMillis);
  }

  /**
   * Makes the version that gives the fields of an object a time to live.
   *
   * @param object its siblings; {@link #timesToLive} of them are replaced
   */
  public static Version timeToLive(Siblings object, Dot dot, long timestamp, long untilMillis) {
    long written = HybridTime.millis(timestamp);
    // A delete in the same millisecond counts as later, unless it is known here: a node whose clock
    // is behind gives it that time.
    long since = Math.max(written - 1, ObjectEnd.of(object).endedMillis(written));
    if (ObjectEnd.of(object).expiresAtMillis() > written) {
      for (Version version : ofLastLife(object)) {
        since = Math.min(since, version.sinceMillis());
      }
    }
    for (Version version : object.versions()) {
      if (ObjectEnd.endsLife(version)) { // the present life began no earlier
        since = Math.max(since, HybridTime.millis(version.timestamp()));
      }
    }
    // A touch that comes after its own time still ends the object whose time to live it replaces.
    return Version.tombstone(dot, timestamp, false)
        .expiringAt(Math.max(untilMillis, written + MOMENT_MILLIS))
        .since(since, ObjectEnd.of(object).ended(0));
  }

  /**
   * Timestamp that a new time to live has to exceed. A write that it follows, but that is not among
   * its siblings, has to lie in an earlier millisecond; see {@link #timeToLive}.
   *
   * @param follows timestamp of such a write, or of one of the siblings
   */
  public static long floor(Siblings object, long follows) {
    boolean isHeld =
        follows == 0 || object.versions().stream().anyMatch(one -> one.timestamp() == follows);
    long after = isHeld ? 0 : HybridTime.ofMillis(HybridTime.millis(follows) + 1);
    return Math.max(object.highestTimestamp(), after);
  }

  /** Context of the times to live that a new one replaces, and of nothing else. */
  public static ClientContext timesToLive(Siblings object) {
    return new ClientContext(
        Context.ofDots(ofLastLife(object).stream().map(Version::dot).toList()),
        object.highestTimestamp());
  }

  /**
   * Times to live that overlap with the one that lasts longest. Others stay until a write records
   * what they have ended: A gives the object 10:00, and B, who has missed that, gives it 12:00 at
   * 11:00. Without the one of A, fields from before 10:00 would be back.
   */
  private static List<Version> ofLastLife(Siblings object) {
    List<Version> all =
        object.versions().stream()
            .filter(
                one -> ObjectEnd.isTimeToLive(one) && !ObjectEnd.isStale(object.versions(), one))
            .toList();
    long since =
        all.stream()
            .max(Comparator.comparingLong(Version::expiresAtMillis))
            .map(Version::sinceMillis)
            .orElse(0L);
    return all.stream().filter(one -> one.expiresAtMillis() > since).toList();
  }
}
