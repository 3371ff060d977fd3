package aitta.core.version;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import java.util.Arrays;
import java.util.Objects;

/**
 * Version of an object: a value, or a tombstone.
 *
 * @param dot its unique id
 * @param firstDot dot that it was written with, which names it to clients; another one if a
 *     conditional write was given a new number since
 * @param timestamp hybrid logical time of the write, see {@link HybridTime}
 * @param latest whether it drops older ones and is dropped by newer ones: its bucket's conflict
 *     policy was {@code latest} when it was written, without a condition
 * @param deleted whether it is a tombstone; its value is empty then
 * @param expiresAtMillis wall clock, ms since 1970, from which on it reads as deleted; 0 for never.
 *     A tombstone with such a time ends the object's fields then, see {@link ObjectEnd}
 * @param contentType as given by the client
 * @param contentEncoding as given by the client; empty for none
 * @param additions what it knows of additions to the key's number; null for nothing
 * @param value shared; must not be written to
 * @param more numbers for {@link Lives}, without zeros at the end: the {@link #lastEnd()}, then in
 *     a total its {@linkplain #inLife life}, in a value {@link #touchedAt}. A time to live has its
 *     {@linkplain #since beginning} and a 0 first. Behind four numbers, tombstones of the store
 *     have a {@link Past}. What later versions of Aitta add is kept for them; must not be written
 *     to
 */
public record Version(
    Dot dot,
    Dot firstDot,
    long timestamp,
    boolean latest,
    boolean deleted,
    long expiresAtMillis,
    String contentType,
    String contentEncoding,
    Additions additions,
    byte[] value,
    byte[] more) {
  public static final String DEFAULT_TYPE = "application/octet-stream";
  static final byte[] NOTHING = new byte[0];
  private static final int BEFORE_PAST = 4;

  public Version {
    if (deleted && value.length > 0 || expiresAtMillis < 0) {
      throw new IllegalArgumentException(
          dot + ": a tombstone has no value, and an expiry is not before 1970");
    }
  }

  /** Creates a version that has its first dot. */
  public Version(
      Dot dot,
      long timestamp,
      boolean latest,
      boolean deleted,
      long expiresAtMillis,
      String contentType,
      String contentEncoding,
      byte[] value) {
    this(
        dot,
        dot,
        timestamp,
        latest,
        deleted,
        expiresAtMillis,
        contentType,
        contentEncoding,
        null,
        value,
        NOTHING);
  }

  public static Version tombstone(Dot dot, long timestamp, boolean latest) {
    return new Version(dot, timestamp, latest, true, 0, DEFAULT_TYPE, "", NOTHING);
  }

  /** Copies the version with another dot, under which it is another one to clients. */
  Version as(Dot name) {
    return name.equals(dot) ? this : with(name, name, deleted, value);
  }

  /** Copies the version with a higher counter; to clients it stays the same. */
  Version renewed(long counter) {
    return with(new Dot(dot.writer(), counter), firstDot, deleted, value);
  }

  /** Copies a version that was not sent yet with another timestamp. */
  public Version writtenAt(long other) {
    return new Version(
        dot,
        firstDot,
        other,
        latest,
        deleted,
        expiresAtMillis,
        contentType,
        contentEncoding,
        additions,
        value,
        more);
  }

  private Version with(Dot name, Dot first, boolean isDeleted, byte[] bytes) {
    return new Version(
        name,
        first,
        timestamp,
        latest,
        isDeleted,
        expiresAtMillis,
        contentType,
        contentEncoding,
        additions,
        bytes,
        more);
  }

  /** Copies the version with what it knows of additions. */
  public Version with(Additions known) {
    return with(expiresAtMillis, known, more);
  }

  private Version with(long expiry, Additions known, byte[] also) {
    return new Version(
        dot,
        firstDot,
        timestamp,
        latest,
        deleted,
        expiry,
        contentType,
        contentEncoding,
        known,
        value,
        also);
  }

  /** Copies the version with another expiry, in ms since 1970; 0 for never. */
  public Version expiringAt(long millis) {
    return millis == expiresAtMillis ? this : with(millis, additions, more);
  }

  /** Copies the version with what has ended before it, see {@link ObjectEnd#endedMillis}. */
  public Version after(ObjectEnd.Ended before) {
    Version copy = withTimes(before.millis(), before.sinceMillis());
    // A delete in the millisecond of that end would pass for the expiry itself.
    return copy.isExpiry() ? copy.writtenAt(HybridTime.ofMillis(before.millis() + 1)) : copy;
  }

  /** Copies a tombstone as one that writes an expiry down. */
  Version after(ObjectEnd.Ended end, Past past) {
    return withPast(past, end.millis(), end.sinceMillis(), 0, 0);
  }

  /** Copies a time to live of fields with the beginning of its life, ms since 1970. */
  Version since(long millis, ObjectEnd.Ended before, Past past) {
    return withPast(past, millis, 0, before.millis(), before.sinceMillis());
  }

  /**
   * Copies a total with the life of its number, see {@link NumberLife}. The expiry that it has so
   * far becomes {@link #ownExpiryMillis()}.
   *
   * @param untilMillis 0 for no expiry
   */
  Version inLife(ObjectEnd.Ended before, long askedAt, long untilMillis) {
    long millis = HybridTime.millis(askedAt);
    long earlier = HybridTime.lastOf(millis) - askedAt; // older builds have whole milliseconds
    return withTimes(before.millis(), before.sinceMillis(), millis, expiresAtMillis, earlier)
        .expiringAt(untilMillis);
  }

  /** Of a total: hybrid time since which its number has had this expiry, or none. */
  long askedAt() {
    long millis = time(2);
    return millis == 0 ? timestamp : HybridTime.lastOf(millis) - time(4);
  }

  /** Of a total: the expiry that its last addition has asked for, ms since 1970; 0 for none. */
  long ownExpiryMillis() {
    return time(3);
  }

  /** Zeros at the end are left out. */
  private Version withTimes(long... millis) {
    int count = millis.length;
    while (count > 0 && millis[count - 1] == 0) {
      count--;
    }
    Output known = new Output(10 * count);
    for (int i = 0; i < count; i++) {
      known.putVarint(millis[i]);
    }
    return with(expiresAtMillis, additions, known.toBytes());
  }

  private Version withPast(Past past, long... millis) {
    Output known = new Output(64);
    Arrays.stream(millis).forEach(known::putVarint);
    past.writeTo(known);
    return with(expiresAtMillis, additions, known.toBytes());
  }

  private long time(int index) {
    Input in = behind(index);
    return in == null ? 0 : in.getVarint();
  }

  /** What follows so many numbers; null for nothing. */
  private Input behind(int numbers) {
    if (more.length <= numbers) {
      return null;
    }
    Input in = new Input(more);
    for (int i = 0; i < numbers && in.remaining() > 0; i++) {
      in.getVarint();
    }
    return in.remaining() == 0 ? null : in;
  }

  /** When the life of the object began, ms since 1970; 0 if that is not known. */
  long sinceMillis() {
    return time(0);
  }

  /** The last end by expiry that its writer knew. */
  ObjectEnd.Ended lastEnd() {
    int index = isTimeToLive() ? 2 : 0;
    long millis = time(index);
    return millis == 0 ? ObjectEnd.Ended.NOTHING : new ObjectEnd.Ended(millis, time(index + 1));
  }

  Past past() {
    Input in = deleted ? behind(BEFORE_PAST) : null;
    return in == null ? Past.NONE : Past.readFrom(in);
  }

  /** Whether it only says when the fields of an object end. */
  boolean isTimeToLive() {
    return deleted && expiresAtMillis != 0;
  }

  /**
   * Whether it is the tombstone by which the store has written an expiry down. Those of older
   * builds have no past, and the time of that expiry.
   */
  boolean isExpiry() {
    return deleted
        && expiresAtMillis == 0
        && more.length > 0
        && (behind(BEFORE_PAST) != null || HybridTime.millis(timestamp) <= sinceMillis());
  }

  /** Whether it is a client's write or delete: no total, and nothing that the store has written. */
  boolean isClientWrite() {
    boolean isOfNumber = additions instanceof Additions.Total || Numbers.isOnlyMarker(this);
    return !isOfNumber && !isTimeToLive() && !isExpiry();
  }

  /** Copies the version without its value. */
  public Version withoutValue() {
    return with(dot, firstDot, deleted, NOTHING);
  }

  /** Returns a tombstone with the same dot if the version has expired by {@code nowMillis}. */
  Version at(long nowMillis) {
    return deleted || isLive(nowMillis) ? this : with(dot, firstDot, true, NOTHING);
  }

  /** Whether it is neither a tombstone nor expired. */
  public boolean isLive(long nowMillis) {
    return !deleted && (expiresAtMillis == 0 || nowMillis < expiresAtMillis);
  }

  /** Orders by timestamp, ties by dot: the same at every node. */
  public boolean isNewerThan(Version other) {
    return isNewerThan(other.timestamp, other.dot);
  }

  boolean isNewerThan(long otherTimestamp, Dot otherDot) {
    return timestamp != otherTimestamp ? timestamp > otherTimestamp : dot.compareTo(otherDot) > 0;
  }

  /** Copies a value that was touched later than its timestamp says, at a time in ms since 1970. */
  public Version touchedAt(long millis) {
    return withTimes(sinceMillis(), time(1), millis);
  }

  /** When it was written or touched, ms since 1970. */
  public long lastModifiedMillis() {
    long touched = deleted || additions instanceof Additions.Total ? 0 : time(2);
    return Math.max(touched, HybridTime.millis(timestamp));
  }

  /** The same as hybrid time. */
  public long modifiedAt() {
    return Math.max(timestamp, HybridTime.ofMillis(lastModifiedMillis()));
  }

  public String etag() {
    return firstDot.etag();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Version that
        && dot.equals(that.dot)
        && firstDot.equals(that.firstDot)
        && timestamp == that.timestamp
        && latest == that.latest
        && deleted == that.deleted
        && expiresAtMillis == that.expiresAtMillis
        && contentType.equals(that.contentType)
        && contentEncoding.equals(that.contentEncoding)
        && Objects.equals(additions, that.additions)
        && Arrays.equals(value, that.value)
        && Arrays.equals(more, that.more);
  }

  @Override
  public int hashCode() {
    return dot.hashCode();
  }

  @Override
  public String toString() {
    return dot + (deleted ? " deleted" : " " + value.length + " bytes");
  }
}
