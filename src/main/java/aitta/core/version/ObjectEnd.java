package aitta.core.version;

import aitta.core.version.Additions.Total;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * What the row of an object says of its fields: which have ended with it, and when the others will.
 *
 * <ul>
 *   <li>A write or delete of the object replaces the versions of its fields that it has seen: its
 *       context covers their dots, as all keys of a range share their writers.
 *   <li>Versions of conditional writes are renewed, so a context says nothing about those of other
 *       keys. Here the later timestamp wins.
 *   <li>A time to live is a tombstone whose time is still to come. Then it ends all that is older.
 *       The next write puts a tombstone of its own in its place, which records that time as {@link
 *       Version#sinceMillis()}; whatever replaces that one records it, too.
 *   <li>Somebody may have prolonged the time to live where that end was not known. A tombstone
 *       whose time is to come records since when the object has had one: A sets 10:00 at 9:00, B
 *       makes it 11:00, and C, who has missed that, ends the object at 10:00. The one of B is from
 *       9:00, so what C has not seen lives until 11:00. One that D sets at 10:30, for a new object,
 *       is from 10:30, and brings nothing back. The end of C has replaced that of an earlier life,
 *       say at 8:00; so the time to live of B records that one, too.
 *   <li>Somebody may write down an end though the object was deleted before: A sets 10:00 at 9:00,
 *       B deletes the object at 9:30, and begins another one. C has missed that, and ends the first
 *       one at 10:00. So an end also records since when there was to be one: a write or delete of
 *       the object between the two times has ended that life, and the end is for nothing later.
 *   <li>The same holds before the end: a time to live beside a later write or delete of the object,
 *       which has missed it, is <em>stale</em>. It ends what is older than that write, and is not
 *       that of the next object. An end by expiry makes none stale.
 *   <li>A value and fields can begin at once. A time to live that the fields get later is that of
 *       the value, too, or it would show again once they have ended.
 * </ul>
 */
public final class ObjectEnd {
  /**
   * An end by expiry.
   *
   * @param millis everything from before it has ended, ms since 1970; 0 for none
   * @param sinceMillis since when it was to end then; 0 if that is not known
   */
  public record Ended(long millis, long sinceMillis) {
    public static final Ended NOTHING = new Ended(0, 0);

    Ended orLater(Ended other) {
      return other.millis > millis ? other : this;
    }
  }

  /**
   * A writer has one marker: for its total if it has any, as its values need not have noted that.
   */
  private static final Comparator<Version> TOTALS_LAST =
      Comparator.comparing((Version version) -> version.additions() instanceof Total)
          .thenComparing(Siblings.BY_DOT);

  private final Siblings object;
  private final long replacedAt; // timestamp of the last write or delete of the object
  private final long expiresAtMillis;

  private ObjectEnd(Siblings object, long replacedAt, long expiresAtMillis) {
    this.object = object;
    this.replacedAt = replacedAt;
    this.expiresAtMillis = expiresAtMillis;
  }

  /**
   * @param object siblings of the object itself
   */
  public static ObjectEnd of(Siblings object) {
    long replacedAt = object.newest().timestamp();
    long expires = 0;
    for (Version held : object.versions()) {
      Version version = NumberLife.afterDeletes(held, object.versions());
      boolean isStale = isStale(object.versions(), version);
      expires = isStale ? expires : Math.max(expires, expiryBy(object.versions(), version));
      replacedAt = isTimeToLive(version) ? replacedAt : Math.max(replacedAt, version.timestamp());
    }
    return new ObjectEnd(object, replacedAt, expires);
  }

  /**
   * When a version makes its object expire, ms since 1970; 0 for never. The expiry of a value does
   * not count if it has a sibling without one. That of fields does not count if they hide a value
   * that expires later: of two expiries that were set at once the later holds.
   */
  private static long expiryBy(List<Version> versions, Version version) {
    long expires = version.expiresAtMillis();
    if (expires == 0 || versions.size() == 1) {
      return expires;
    }
    Stream<Version> values = versions.stream().filter(one -> !one.deleted() && endsLife(one));
    boolean isOutlived =
        version.deleted()
            ? values.anyMatch(one -> outlasts(versions, one, version))
            : values.anyMatch(one -> one.expiresAtMillis() == 0);
    return isOutlived ? 0 : expires;
  }

  /** Whether a value is older than a time to live, and ends the fields later in its place. */
  private static boolean outlasts(List<Version> versions, Version value, Version timeToLive) {
    long expires = expiryBy(versions, value);
    return value.timestamp() < timeToLive.timestamp()
        && expires > timeToLive.expiresAtMillis()
        && cutShort(versions, askedMillis(value), expires) == expires
        && !Numbers.isBeaten(value, versions);
  }

  /** Whether a version only says when the fields of an object end. */
  static boolean isTimeToLive(Version version) {
    return version.deleted() && version.expiresAtMillis() != 0;
  }

  /**
   * Whether the expiry of a version is not that of the object any more: the object was deleted
   * before it, or, for a time to live of fields, written.
   */
  static boolean isStale(List<Version> versions, Version version) {
    long expires = version.expiresAtMillis();
    if (expires == 0 || versions.size() == 1) {
      return false;
    }
    List<Version> ends =
        version.deleted() ? versions : versions.stream().filter(Version::deleted).toList();
    return cutShort(ends, askedMillis(version), expires) < expires;
  }

  /**
   * When a client asked for a version's expiry, ms since 1970: usually when it was written. The
   * short extension that the store itself writes, see {@link ObjectLife#updated}, counts as asked
   * for with the time to live that it extends.
   */
  static long askedMillis(Version version) {
    if (version.additions() instanceof Total) {
      return version.askedMillis();
    }
    long written = HybridTime.millis(version.timestamp());
    boolean isMoment = version.expiresAtMillis() <= written + ObjectLife.MOMENT_MILLIS;
    if (!isTimeToLive(version)) {
      return written;
    }
    return isMoment ? version.sinceMillis() : Math.max(written - 1, version.sinceMillis());
  }

  /** When the object ends or ended, ms since 1970; 0 for never. */
  public long expiresAtMillis() {
    return expiresAtMillis;
  }

  /** Timestamp of the last write or delete of the object; 0 for none. */
  public long replacedAt() {
    return replacedAt;
  }

  /**
   * Returns up to when everything has ended by the object's expiry, ms since 1970.
   *
   * @param nowMillis wall clock; 0 for only what a write has recorded
   */
  public long endedMillis(long nowMillis) {
    return ended(nowMillis).millis();
  }

  /** Returns the same with its beginning, to be stored by the next write. */
  public Ended ended(long nowMillis) {
    return ended(object.versions(), nowMillis);
  }

  /** Returns the same, or the end that a client has seen, unless that is known to be none. */
  public Ended ended(long nowMillis, Ended seen) {
    Ended own = ended(nowMillis);
    boolean isPast = own.millis() < seen.millis() && seen.millis() < nowMillis;
    return isPast ? later(object.versions(), own, seen.millis(), seen.sinceMillis()) : own;
  }

  static Ended ended(List<Version> versions, long nowMillis) {
    Ended last = Ended.NOTHING;
    for (Version held : versions) {
      Version version = NumberLife.afterDeletes(held, versions);
      Ended recorded = recordedBy(version);
      if (recorded.millis() != 0
          && !(isTimeToLive(version) && hasLivedPast(versions, recorded.millis()))) {
        last = later(versions, last, recorded.millis(), recorded.sinceMillis());
      }
      long expires = expiryBy(versions, version);
      if (expires != 0 && expires <= nowMillis) {
        last = later(versions, last, expires, askedMillis(version));
      }
    }
    return last;
  }

  /** The last end that the writer of a version knew. */
  static Ended recordedBy(Version version) {
    if (isTimeToLive(version)) {
      return version.endedBefore();
    }
    long millis = version.sinceMillis();
    return millis == 0 ? Ended.NOTHING : new Ended(millis, version.endedSinceMillis());
  }

  private static Ended later(List<Version> versions, Ended last, long end, long since) {
    long ended = cutShort(versions, since, end);
    return ended > last.millis() && !isProlonged(versions, ended) ? new Ended(ended, since) : last;
  }

  /** End of a life that was to last from one time to another: the first write or delete between. */
  static long cutShort(List<Version> versions, long since, long end) {
    long ended = end;
    for (Version version : versions) {
      long at = HybridTime.millis(version.timestamp());
      boolean isBetween = since != 0 && since < at && at < ended;
      ended = isBetween && endsLife(version) ? at : ended;
    }
    return ended;
  }

  /** Whether a version is a client's write or delete of the object. */
  static boolean endsLife(Version version) {
    boolean isOfNumber = version.additions() instanceof Total || Numbers.isOnlyMarker(version);
    return !isTimeToLive(version) && !isExpiry(version) && !isOfNumber;
  }

  /** Whether a version is the tombstone by which the store has written an expiry down. */
  static boolean isExpiry(Version version) {
    long ended = version.deleted() ? version.sinceMillis() : 0;
    return ended != 0 && HybridTime.millis(version.timestamp()) <= ended;
  }

  /** Whether a later end was set before this one: what had prolonged the object has expired. */
  private static boolean hasLivedPast(List<Version> versions, long end) {
    return versions.stream()
        .anyMatch(
            one ->
                one.endedSinceMillis() != 0
                    && one.endedSinceMillis() < end
                    && end < one.sinceMillis());
  }

  private static boolean isProlonged(List<Version> versions, long end) {
    return versions.stream()
        .anyMatch(
            version ->
                isTimeToLive(version)
                    && version.sinceMillis() < end
                    && end < version.expiresAtMillis()
                    && !isStale(versions, version));
  }

  /**
   * Whether a version of a field has ended with its object.
   *
   * @param nowMillis wall clock; 0 for only what a write has recorded
   */
  public boolean hasEnded(Version field, long nowMillis) {
    return isReplaced(field) || isBefore(field, endedMillis(nowMillis));
  }

  /**
   * Whether a field was written without a write or delete of the object that is here. Its time to
   * live, its timestamp and its running total may then be those of the life before.
   *
   * @param sent the field, with what its writer knows of the object
   */
  public boolean isMissedBy(Siblings sent) {
    Siblings known = sent.related().object();
    long newest = sent.highestTimestamp();
    return object.versions().stream()
            .anyMatch(one -> endsLife(one) && (known == null || !known.context().covers(one.dot())))
        && sent.versions().stream().anyMatch(one -> one.timestamp() == newest && !hasEnded(one, 0));
  }

  boolean isReplaced(Version field) {
    if (field.dot().writer() != Dot.CONDITIONAL) {
      Context seen = object.context();
      return seen.covers(field.dot()) || seen.covers(Numbers.lastAdditionOf(field));
    }
    long replaced = object.newest().timestamp();
    for (Version version : object.versions()) {
      // An expiry may turn out to be none: it stands only for the writes before its time to live.
      boolean isOfLife = isExpiry(version) && version.endedSinceMillis() != 0;
      long at = isOfLife ? HybridTime.ofMillis(version.endedSinceMillis()) : version.timestamp();
      replaced = isTimeToLive(version) ? replaced : Math.max(replaced, at);
    }
    return replaced > field.timestamp();
  }

  private static boolean isBefore(Version version, long millis) {
    return version.timestamp() < HybridTime.ofMillis(millis);
  }

  /** Whether the same versions of fields have ended by another state of the object's row. */
  public boolean endsSame(ObjectEnd other) {
    return replacedAt == other.replacedAt
        && endedMillis(0) == other.endedMillis(0)
        && lasting(object).equals(lasting(other.object));
  }

  private static List<Dot> lasting(Siblings object) {
    return object.versions().stream()
        .filter(version -> !isTimeToLive(version))
        .map(Version::dot)
        .toList();
  }

  /**
   * Makes markers of how much of a field's totals has ended with the object. Say A has added 5 to
   * the field, and B deletes the object. A misses that and adds 2, so its total is 7. The marker
   * says 5, so the field reads 2. So it does if the number was set to 0 before the delete: the
   * marker then takes over what that value had noted.
   *
   * @param before siblings of the field before its last change
   * @param earlier totals that it had before that, as far as they are known. They count only where
   *     a write or delete names them: what an expiry has left of a number stays as it is
   * @return empty unless a total goes on
   */
  public Siblings endedTotals(Siblings field, Siblings before, List<Version> earlier) {
    long ended = endedMillis(HybridTime.millis(field.highestTimestamp()));
    List<Version> all = new ArrayList<>(field.versions());
    all.addAll(before.versions());
    earlier.stream().filter(this::isReplaced).forEach(all::add);
    List<Version> goOn = new ArrayList<>();
    Map<Long, Version> lastEnded = new HashMap<>(); // by writer
    for (Version version : all) {
      if (version.additions() == null || Numbers.isMarker(version)) {
        continue;
      }
      if (isReplaced(version) || isBefore(version, ended)) {
        lastEnded.merge(version.dot().writer(), version, BinaryOperator.maxBy(TOTALS_LAST));
      } else if (version.additions() instanceof Total && field.has(version.dot())) {
        goOn.add(version);
      }
    }
    Siblings markers = Siblings.EMPTY;
    for (Version last : goOn.isEmpty() ? List.<Version>of() : lastEnded.values()) {
      if (goOn.stream().noneMatch(next -> Numbers.isNextOf(next, last))) {
        markers = markers.join(Numbers.markerOf(last));
      }
    }
    return markers;
  }

  /**
   * Leaves out the versions of a field that have ended with their object, and gives the others its
   * expiry.
   *
   * @param nowMillis wall clock; 0 for only what a write has recorded
   */
  Siblings of(Siblings field, long nowMillis) {
    long ended = endedMillis(nowMillis);
    List<Version> kept = new ArrayList<>(field.versions().size());
    boolean losesNotes = false;
    for (Version version : field.versions()) {
      boolean hasEnded = isReplaced(version) || isBefore(version, ended);
      if (Numbers.isMarker(version)) {
        kept.add(version); // its totals may go on
      } else if (!hasEnded && !Numbers.renewsReplaced(version, field.versions())) {
        boolean isHidden = field.isNumber() && Numbers.isBeaten(version, field.versions());
        long expires = isHidden ? NumberLife.GONE : expiryOf(version);
        // A tombstone with an expiry would pass for a time to live.
        kept.add(version.deleted() ? version : version.expiringAt(expires));
      } else {
        losesNotes |= version.additions() instanceof Additions.Replaced;
      }
    }
    Siblings left = new Siblings(field.context(), kept, field.newest());
    // One owner may have the ended value and another the total that goes on: no marker is stored
    // yet.
    return losesNotes ? left.join(endedTotals(field, Siblings.EMPTY, List.of())) : left;
  }

  /** When a version of a field ends, ms since 1970; 0 for never. */
  private long expiryOf(Version field) {
    long expires = isBefore(field, expiresAtMillis) ? expiresAtMillis : 0;
    for (Version held : object.versions()) {
      Version version = NumberLife.afterDeletes(held, object.versions());
      long end = version.expiresAtMillis();
      boolean isEarlier = expires == 0 || end < expires;
      if (isEarlier && isStale(object.versions(), version) && isBefore(field, endedMillis(end))) {
        expires = end;
      }
    }
    return expires;
  }
}
