package aitta.core.version;

import aitta.core.version.Additions.Total;
import aitta.core.version.ObjectEnd.Ended;
import aitta.core.version.Past.Expiry;
import aitta.core.version.Past.Touch;
import java.util.ArrayList;
import java.util.List;

/**
 * The rule by which fields and numbers of eventual buckets expire. A <em>life</em> lasts from when
 * a time to live was asked for to its expiry, or to a write or delete of the object before that.
 * <b>Once its time is over, it ends all that is older than its end, unless that end lies within
 * another life.</b>
 *
 * <p>Lives are read from the object's row: from its versions, and from the {@link Past} that these
 * remember. So the rule says the same before and after an expiry is written down, whoever does it.
 * In each example A has set 10:00 at 9:00, and C misses all that follows.
 *
 * <ul>
 *   <li>B makes it 11:00 at 9:30, and C writes the end down at 10:00. That lies within the life
 *       from B, so it is none. A life from 10:30 on would bring nothing back.
 *   <li>B deletes the object at 9:30, and begins another one. The first life is <em>cut</em>: at
 *       10:00 it ends only what is from before 9:30.
 *   <li>B touches the object at 9:30, until 9:40. The first life is <em>withdrawn</em>, and ends
 *       nothing.
 *   <li>After either, C asks for 12:00 at 9:50. That life cannot go on with the first one, so it
 *       begins at 9:50: what has ended at 9:40 stays so.
 * </ul>
 */
final class Lives {
  static final long NEVER = Long.MAX_VALUE;

  /** By so much an expiry may have moved without being asked to, see {@link ObjectLife#updated}. */
  private static final long SLACK_MILLIS = 1_000;

  /**
   * Times are in ms since 1970.
   *
   * @param version that has it; null if its end is written down, and holds whatever the clock says
   * @param since its beginning, or that of the lives that it goes on with
   * @param askedAt hybrid time at which its expiry was asked for
   * @param until its expiry; {@link #NEVER} for a value without one
   * @param end the same, or the time of the write that has cut it
   */
  record Life(Version version, long since, long askedAt, long until, long end) {
    boolean isCut() {
      return end < until;
    }

    boolean isWrittenDown() {
      return version == null;
    }

    private boolean isOfValue() {
      return version != null && !version.deleted();
    }

    private boolean has(long millis) {
      return since < millis && millis < end;
    }
  }

  /** A client's write or delete of the object. */
  private record Write(long at, boolean hasValue) {}

  private final boolean areOfNumber;
  private final List<Write> writes = new ArrayList<>();
  private final List<Touch> touches = new ArrayList<>();
  private final List<Long> writtenDown = new ArrayList<>(); // expiries, also withdrawn ones
  private final List<Life> lives = new ArrayList<>();

  /** Reads the lives by which the fields of an object end. */
  static Lives ofFields(List<Version> row) {
    return new Lives(row, Ended.NOTHING, false);
  }

  /** The same, with an end that a client has seen. */
  static Lives ofFields(List<Version> row, Ended seen) {
    return new Lives(row, seen, false);
  }

  /** Reads the lives by which the versions of the row itself end, as parts of one number. */
  static Lives ofNumber(List<Version> row) {
    return new Lives(row, Ended.NOTHING, true);
  }

  private Lives(List<Version> row, Ended seen, boolean areOfNumber) {
    this.areOfNumber = areOfNumber;
    row.forEach(version -> addWrites(version, row));
    for (Version version : row) {
      if (version.isTimeToLive()) {
        addTimeToLive(version);
      } else if (version.deleted()) {
        version.past().expiries().forEach(this::addWrittenDown);
      } else if (version.isClientWrite() && !Numbers.isBeaten(version, row)) {
        addValue(version, row);
      }
    }
    for (Version version : row) {
      if (version.additions() instanceof Total && !Numbers.isBeaten(version, row)) {
        addTotal(version);
      }
      addLastEnd(version.lastEnd());
    }
    addLastEnd(seen);
  }

  // The rule

  /**
   * Whether the end of a life lies within no other one. Values and totals are not sent with fields,
   * so they only put off an expiry of these that still holds: they bring none back.
   */
  private boolean isEnd(Life life) {
    boolean valuesCount = areOfNumber || !life.isWrittenDown() && !life.isCut();
    for (Life other : lives) {
      if (other.has(life.end()) && (valuesCount || !other.isOfValue())) {
        return false;
      }
    }
    return life.until() != NEVER;
  }

  private boolean hasEnded(Life life, long nowMillis) {
    return (life.isWrittenDown() || life.until() <= nowMillis) && isEnd(life);
  }

  /**
   * Returns the last end.
   *
   * @param nowMillis wall clock; 0 for only what is written down
   */
  Ended ended(long nowMillis) {
    Ended last = Ended.NOTHING;
    for (Life life : lives) {
      if (life.end() > last.millis() && hasEnded(life, nowMillis)) {
        last = new Ended(life.end(), HybridTime.millis(askedAt(life)));
      }
    }
    return last;
  }

  /** When something from a time expires, apart from ends that are written down; or NEVER. */
  long expiryOf(long writtenMillis) {
    long first = NEVER;
    for (Life life : lives) {
      if (!life.isWrittenDown() && writtenMillis < life.end() && isEnd(life)) {
        first = Math.min(first, life.until());
      }
    }
    return first;
  }

  /** Expiry of the object, unless it is written down; 0 for none. */
  long expiresAtMillis() {
    long last = 0;
    for (Life life : lives) {
      if (!life.isWrittenDown() && !life.isCut() && isEnd(life)) {
        last = Math.max(last, life.until());
      }
    }
    return last;
  }

  // What writers take over

  /** Finds the life of a version in the row; null if it has none, and follows those of others. */
  Life of(Version version) {
    for (Life life : lives) {
      if (life.version() == version) {
        return life;
      }
    }
    return null;
  }

  /** Timestamp of the last write or delete of the object; 0 for none. */
  long writtenAt() {
    return lastWriteBefore(NEVER);
  }

  /** The same, or that of a later touch that has shortened its life. */
  long changedAt() {
    return lastChangeBefore(NEVER);
  }

  /** Returns what a version has to remember that replaces the whole row. */
  Past past(long nowMillis) {
    return Past.of(
        writtenAt(),
        touches,
        lives.stream().filter(one -> hasEnded(one, nowMillis)).map(this::toRemember).toList());
  }

  private Expiry toRemember(Life life) {
    return new Expiry(beginningOf(life), askedAt(life), life.end());
  }

  /** An end that holds beside the writes and touches known here must not yield to them later. */
  private long askedAt(Life life) {
    return Math.max(life.askedAt(), lastChangeBefore(HybridTime.ofMillis(life.end())));
  }

  /** Since when one life has lain within the next up to this one, in ms; not before a write. */
  private long beginningOf(Life life) {
    long since = life.since();
    for (long before = NEVER; since < before; ) {
      before = since;
      for (Life other : lives) {
        since = other.has(since) && !other.isOfValue() ? other.since() : since;
      }
    }
    return Math.max(since, HybridTime.millis(lastWriteBefore(HybridTime.ofMillis(life.end()))));
  }

  // How a row tells of lives

  private void addWrites(Version version, List<Version> row) {
    if (!version.isClientWrite()) {
      Past past = version.past();
      touches.addAll(past.touches());
      if (past.writtenAt() != 0) {
        writes.add(new Write(past.writtenAt(), true));
      }
    } else if (!Numbers.isBeaten(version, row)) {
      writes.add(new Write(version.modifiedAt(), !version.deleted()));
    }
  }

  /** Siblings do not cut each other's lives, and nothing cuts one without expiry. */
  private void addValue(Version value, List<Version> row) {
    long until = ObjectValues.withFields(value, row).expiresAtMillis();
    long at = value.modifiedAt();
    long end = until == 0 ? NEVER : endOf(new Expiry(at, until), false);
    lives.add(new Life(value, HybridTime.millis(at) - 1, at, until == 0 ? NEVER : until, end));
  }

  private void addTimeToLive(Version version) {
    Expiry own = new Expiry(ObjectLife.askedAt(version), version.expiresAtMillis());
    long since = version.sinceMillis();
    for (Expiry before : version.past().expiries()) {
      if (lastWriteBefore(own.askedAt()) > before.askedAt() || isWithdrawn(before, own.askedAt())) {
        since = HybridTime.millis(own.askedAt());
      }
    }
    // A version that is still there was unknown to any touch, unless that names it: a touch can
    // come without its context, see Related#ends. A moment is part of what it extends.
    boolean mayBeKnown =
        own.askedAt() != version.timestamp()
            || touches.stream().anyMatch(touch -> touch.withdrawn().equals(own));
    if (!mayBeKnown || !isWithdrawn(own, NEVER)) {
      add(version, new Expiry(since, own.askedAt(), own.millis()));
    }
  }

  /**
   * A total carries the life of the number that its writer knew. If that was replaced before the
   * last addition, this one is part of the value of that time, or else has begun the next number.
   */
  private void addTotal(Version total) {
    long carriedAt = total.askedAt();
    long writtenAt = lastWriteBefore(total.timestamp());
    if (writtenAt <= carriedAt) {
      add(total, new Expiry(carriedAt, total.expiresAtMillis()));
    } else if (!hasValueAt(total.lastModifiedMillis(), writtenAt)) {
      add(total, new Expiry(total.timestamp(), total.ownExpiryMillis()));
    }
  }

  /** Whether a value was live at a time: one in the row, or that of a write which has expired. */
  private boolean hasValueAt(long millis, long writtenAt) {
    return lives.stream()
        .filter(one -> one.has(millis))
        .anyMatch(
            one ->
                one.isWrittenDown() ? one.askedAt() == writtenAt : one.version().isClientWrite());
  }

  /** Any version tells of the last end, to the millisecond; a {@link Past} knows it better. */
  private void addLastEnd(Ended end) {
    long millis = end.millis();
    if (millis != 0 && !writtenDown.contains(millis)) {
      long asked = end.sinceMillis() == 0 ? millis : end.sinceMillis();
      addWrittenDown(new Expiry(HybridTime.lastOf(asked), millis));
    }
  }

  private void addWrittenDown(Expiry expiry) {
    writtenDown.add(expiry.millis());
    if (!isWithdrawn(expiry, NEVER)) {
      add(null, expiry);
    }
  }

  private void add(Version version, Expiry expiry) {
    if (expiry.millis() != 0) {
      boolean isOfFields = !areOfNumber && version != null && version.isTimeToLive();
      long end = isOfFields ? endOfFields(expiry) : endOf(expiry, true);
      lives.add(new Life(version, expiry.sinceMillis(), expiry.askedAt(), expiry.millis(), end));
    }
  }

  /**
   * A writes a field with a time to live, and B a value in the same millisecond. Unless that is
   * older, it is shown, and cuts the life. But the life keeps its first millisecond: the field is
   * of that one, and would else never end.
   */
  private long endOfFields(Expiry expiry) {
    long end = endOf(expiry, false);
    long least = HybridTime.millis(expiry.askedAt()) + 1;
    for (Write write : writes) {
      if (write.hasValue() && write.at() >= expiry.askedAt()) {
        end = Math.min(end, Math.max(least, HybridTime.millis(write.at())));
      }
    }
    return end;
  }

  private long endOf(Expiry expiry, boolean valuesCut) {
    long end = expiry.millis();
    for (Write write : writes) {
      if (write.at() > expiry.askedAt() && (valuesCut || !write.hasValue())) {
        end = Math.min(end, HybridTime.millis(write.at()));
      }
    }
    return end;
  }

  /**
   * Whether a touch before some time has replaced an expiry, or one that went on with it. Not one
   * that it cannot have known: of two that were set at once, the later holds.
   */
  private boolean isWithdrawn(Expiry expiry, long before) {
    for (Touch touch : touches) {
      Expiry known = touch.withdrawn();
      if (touch.at() < Math.min(before, HybridTime.ofMillis(expiry.millis()))
          && expiry.askedAt() <= known.askedAt()
          && expiry.millis() <= known.millis() + SLACK_MILLIS) {
        return true;
      }
    }
    return false;
  }

  private long lastWriteBefore(long timestamp) {
    long last = 0;
    for (Write write : writes) {
      last = write.at() < timestamp ? Math.max(last, write.at()) : last;
    }
    return last;
  }

  private long lastChangeBefore(long timestamp) {
    long last = lastWriteBefore(timestamp);
    for (Touch touch : touches) {
      last = touch.at() < timestamp ? Math.max(last, touch.at()) : last;
    }
    return last;
  }
}
