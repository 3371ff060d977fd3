package aitta.core.version;

import aitta.core.version.Additions.Total;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;

/**
 * What the row of an object says of its fields: which have ended with it, and when the others will.
 *
 * <ul>
 *   <li>A write or delete of the object replaces the versions of its fields that it has seen: its
 *       context covers their dots, as all keys of a range share their writers.
 *   <li>Versions of conditional writes are renewed, so a context says nothing about those of other
 *       keys. Here the later timestamp wins.
 *   <li>A time to live is a tombstone whose time is still to come. The first write after that
 *       writes the expiry down. {@link Lives} says what has ended by either.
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

    public Ended orLater(Ended other) {
      return other.millis > millis ? other : this;
    }
  }

  /**
   * A writer has one marker: for its total if it has any, as its values need not have noted that.
   */
  private static final Comparator<Version> TOTALS_LAST =
      Comparator.comparing((Version version) -> version.additions() instanceof Total)
          .thenComparing(Siblings.BY_DOT);

  private static final ObjectEnd NONE = new ObjectEnd(Siblings.EMPTY);

  private final Siblings object;
  private final Lives lives;

  private ObjectEnd(Siblings object) {
    this.object = object;
    this.lives = Lives.ofFields(object.versions());
  }

  /**
   * @param object siblings of the object itself
   */
  public static ObjectEnd of(Siblings object) {
    return object.isEmpty() ? NONE : new ObjectEnd(object);
  }

  /** When the object ends, or has ended without a write since; ms since 1970, 0 for never. */
  public long expiresAtMillis() {
    return lives.expiresAtMillis();
  }

  /** Timestamp of the last change of the object's row, times to live apart; 0 for none. */
  public long replacedAt() {
    long last = object.newest().timestamp();
    for (Version version : object.versions()) {
      last = version.isTimeToLive() ? last : Math.max(last, version.timestamp());
    }
    return last;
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
    return lives.ended(nowMillis);
  }

  /**
   * Returns the same, or the end that a client has seen, unless that is known to be none. This
   * owner has 11:00, and a client tells of an end at 10:00. If it has not seen the 11:00, it has
   * missed a prolongation. If it has, this owner has missed a touch.
   *
   * @param shown versions of the object that the client has seen, or seen replaced
   */
  public Ended ended(long nowMillis, Ended seen, Context shown) {
    Ended own = ended(nowMillis);
    if (seen.millis() <= own.millis() || seen.millis() >= nowMillis) {
      return own;
    }
    List<Version> unseen =
        object.versions().stream().filter(one -> !shown.covers(one.dot())).toList();
    Ended told = Lives.ofFields(unseen, seen).ended(nowMillis);
    return told.millis() == seen.millis()
        ? told
        : own.orLater(Lives.ofFields(object.versions(), seen).ended(nowMillis));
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
   * Whether a field was written without a write, a delete or a shortening touch of the object that
   * is known here. Its time to live, its timestamp and its running total may then be those of the
   * life before. The object expires at 10:00, and A deletes it then. B has missed that, and its
   * clock is behind: its next field is of 9:59, so it has ended, though it follows the delete.
   *
   * @param sent the field, with what its writer knows of the object
   */
  public boolean isMissedBy(Siblings sent) {
    Siblings known = Objects.requireNonNullElse(sent.related().object(), Siblings.EMPTY);
    List<Version> missed =
        object.versions().stream().filter(one -> !known.context().covers(one.dot())).toList();
    boolean lacksWrite = missed.stream().anyMatch(Version::isClientWrite);
    boolean matters =
        lacksWrite || !missed.isEmpty() && lives.changedAt() > of(known).lives.changedAt();
    long newest = sent.highestTimestamp();
    return matters
        && sent.versions().stream()
            .filter(one -> one.timestamp() == newest)
            .anyMatch(one -> lacksWrite ? !isReplaced(one) : !hasEnded(one, 0));
  }

  boolean isReplaced(Version field) {
    if (field.dot().writer() != Dot.CONDITIONAL) {
      Context seen = object.context();
      return seen.covers(field.dot()) || seen.covers(Numbers.lastAdditionOf(field));
    }
    return Math.max(object.newest().timestamp(), lives.writtenAt()) > field.timestamp();
  }

  private static boolean isBefore(Version version, long millis) {
    return version.timestamp() < HybridTime.ofMillis(millis);
  }

  /** Whether the same versions of fields have ended by another state of the object's row. */
  public boolean endsSame(ObjectEnd other) {
    return replacedAt() == other.replacedAt()
        && endedMillis(0) == other.endedMillis(0)
        && lasting(object).equals(lasting(other.object));
  }

  private static List<Dot> lasting(Siblings object) {
    return object.versions().stream()
        .filter(version -> !version.isTimeToLive())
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
        if (version.additions() instanceof Total
            && field.has(version.dot())
            && !hasEnded(version, 0)) {
          continue; // its expiry may turn out to be none, and a marker cannot be taken back
        }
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
    long expires = lives.expiryOf(HybridTime.millis(field.timestamp()));
    return expires == Lives.NEVER ? 0 : expires;
  }
}
