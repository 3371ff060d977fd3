package aitta.core.version;

import aitta.core.version.Lives.Life;
import aitta.core.version.ObjectEnd.Ended;
import aitta.core.version.Past.Expiry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/**
 * What the store itself writes to the row of an object: that it has expired, and until when it
 * lives. See {@link Lives}.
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
    Siblings row = isOver(object, nowMillis) ? expired(object, dots.get(), nowMillis) : object;
    long expires = ObjectEnd.of(row).expiresAtMillis();
    if (known != object) {
      expires = Math.min(expires, ObjectEnd.of(known.join(row)).expiresAtMillis());
    }
    if (untilMillis == 0 && (expires <= nowMillis || row.hasLive(nowMillis))) {
      return row; // a total ends with the life that it carries, and needs no moment
    }
    long newest = Math.max(row.highestTimestamp(), known.highestTimestamp());
    long timestamp = HybridTime.next(Math.max(above, newest), nowMillis);
    long least = HybridTime.millis(timestamp) + MOMENT_MILLIS;
    if (expires >= Math.max(least, untilMillis - Math.max(0, untilMillis - nowMillis) / 100)) {
      return row;
    }
    ClientContext replaced = timesToLive(row, 0);
    return row.write(
        replaced.context(), timeToLive(row, dots.get(), timestamp, untilMillis, replaced.ended()));
  }

  /** Replaces a row by a tombstone that remembers it. The last delete is one already, and stays. */
  private static Siblings expired(Siblings row, Dot dot, long nowMillis) {
    Lives lives = Lives.ofFields(row.versions());
    Ended ended = lives.ended(nowMillis);
    List<Version> replaced = new ArrayList<>(row.versions());
    row.versions().stream()
        .filter(one -> one.deleted() && one.isClientWrite())
        .reduce((one, other) -> one.isNewerThan(other) ? one : other)
        .ifPresent(replaced::remove);
    // As if it was done in time: others may have begun the next object already.
    long timestamp = HybridTime.ofMillis(ended.millis());
    for (Version version : replaced) {
      timestamp = version.isExpiry() ? timestamp : Math.max(timestamp, version.timestamp() + 1);
    }
    Version end =
        Version.tombstone(dot, timestamp, false)
            .after(ended, lives.past(nowMillis))
            .with(Numbers.replacedBy(row.versions(), row.context(), List.of()));
    return row.write(Context.ofDots(replaced.stream().map(Version::dot).toList()), end);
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

  /**
   * Whether a field has ended by the last write of its object, which its writer had missed: by an
   * expiry that this write records, or with the life that the field was written in. That life may
   * be longer by its {@link #MOMENT_MILLIS}, which the write has not replaced.
   *
   * @param row of the object, as other owners have it
   */
  public static boolean hasEnded(AssignedVersion field, ClientContext row) {
    Siblings known = field.siblings().related().object();
    long expires = known == null ? 0 : ObjectEnd.of(known).expiresAtMillis();
    return HybridTime.millis(field.timestamp()) < row.ended().millis()
        || expires != 0 && expires <= HybridTime.millis(row.timestamp()) + MOMENT_MILLIS;
  }

  /**
   * Returns the row of an object with the time to live of a field that stays behind a newer value.
   * It is as old as the field, so the value cuts it, see {@link Lives}: a field of 9:00 for an hour
   * ends at 10:00, and a value of 9:01 stays.
   *
   * @param timestamp of the field
   * @param untilMillis that its write has asked for, ms since 1970
   */
  public static Siblings withLateTimeToLive(
      Siblings object, Dot dot, long timestamp, long untilMillis) {
    return object.write(
        Context.EMPTY, timeToLive(Siblings.EMPTY, dot, timestamp, untilMillis, Ended.NOTHING));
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
   * @param ended last end that it has to remember for them
   */
  public static Version timeToLive(
      Siblings object, Dot dot, long timestamp, long untilMillis, Ended ended) {
    long written = HybridTime.millis(timestamp);
    // A touch that comes after its own time still ends the object, and is no mere moment.
    long until = Math.max(untilMillis, written + MOMENT_MILLIS + (untilMillis == 0 ? 0 : 1));
    Lives lives = Lives.ofFields(object.versions());
    long since = Math.max(written - 1, lives.ended(written).millis());
    Expiry before = new Expiry(0, 0);
    List<Past.Touch> touches = new ArrayList<>();
    for (Life life : lastLives(object, lives)) {
      since = lives.expiresAtMillis() > written ? Math.min(since, life.since()) : since;
      before =
          new Expiry(
              Math.max(before.askedAt(), life.askedAt()), Math.max(before.millis(), life.until()));
      touches.addAll(life.version().past().touches());
    }
    if (until < before.millis()) {
      touches.add(new Past.Touch(timestamp, before));
    }
    Past past = Past.of(0, touches, before.millis() == 0 ? List.of() : List.of(before));
    return Version.tombstone(dot, timestamp, false)
        .expiringAt(until)
        .since(Math.max(since, HybridTime.millis(lives.writtenAt())), ended, past);
  }

  /**
   * Hybrid time at which a client asked for a time to live. The moment that the store adds by
   * itself, see {@link #updated}, counts as asked for with the one that it extends.
   */
  static long askedAt(Version timeToLive) {
    if (timeToLive.expiresAtMillis() > timeToLive.lastModifiedMillis() + MOMENT_MILLIS) {
      return timeToLive.timestamp();
    }
    List<Expiry> before = timeToLive.past().expiries();
    return before.isEmpty() ? HybridTime.lastOf(timeToLive.sinceMillis()) : before.get(0).askedAt();
  }

  /**
   * Timestamp that a client's write of a row has to exceed. A field follows the row of its object,
   * too. With a clock that is behind, it would else have ended from the start, see {@link
   * ObjectEnd}.
   */
  public static long floor(Siblings row) {
    Siblings object = row.related().object();
    return Math.max(row.modifiedAt(), object == null ? 0 : object.highestTimestamp());
  }

  /**
   * Context of the times to live that a new one replaces, with the last end.
   *
   * @param nowMillis wall clock; 0 for only an end that is written down
   */
  public static ClientContext timesToLive(Siblings object, long nowMillis) {
    Lives lives = Lives.ofFields(object.versions());
    List<Dot> dots = lastLives(object, lives).stream().map(life -> life.version().dot()).toList();
    return new ClientContext(Context.ofDots(dots), object.highestTimestamp())
        .after(lives.ended(nowMillis));
  }

  /**
   * Times to live that overlap with the one that lasts longest. Others stay until a write records
   * what they have ended: A gives the object 10:00, and B, who has missed that, gives it 12:00 at
   * 11:00. Without the one of A, fields from before 10:00 would be back.
   */
  private static List<Life> lastLives(Siblings object, Lives lives) {
    if (lives.expiresAtMillis() == 0) {
      return List.of();
    }
    List<Life> all =
        object.versions().stream()
            .filter(Version::isTimeToLive)
            .map(lives::of)
            .filter(life -> life != null && !life.isCut())
            .toList();
    long since =
        all.stream().max(Comparator.comparingLong(Life::until)).map(Life::since).orElse(0L);
    return all.stream().filter(life -> life.until() > since).toList();
  }
}
