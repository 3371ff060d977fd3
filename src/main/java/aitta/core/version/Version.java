package aitta.core.version;

import java.util.Arrays;

/**
 * One version of a key: a value, or a tombstone.
 *
 * @param dot unique id of the write that made it
 * @param timestamp hybrid logical time of that write, see {@link HybridTime}
 * @param latest whether the bucket's conflict policy was {@code latest} at that time. Of all such
 *     versions of a key, only the newest one is kept
 * @param deleted whether it is a tombstone, whose value is empty
 * @param expiresAtMillis wall clock time from which it reads as deleted, in ms since 1970; 0 for
 *     never
 * @param contentType as given by the client
 * @param contentEncoding as given by the client; empty for none
 * @param value shared, and must not be modified
 */
public record Version(
    Dot dot,
    long timestamp,
    boolean latest,
    boolean deleted,
    long expiresAtMillis,
    String contentType,
    String contentEncoding,
    byte[] value) {
  public static final String DEFAULT_TYPE = "application/octet-stream";

  private static final byte[] NO_VALUE = new byte[0];

  public Version {
    if (deleted && value.length > 0 || expiresAtMillis < 0) {
      throw new IllegalArgumentException(
          dot + ": a tombstone has no value, and an expiry is not before 1970");
    }
  }

  public static Version tombstone(Dot dot, long timestamp, boolean latest) {
    return new Version(dot, timestamp, latest, true, 0, DEFAULT_TYPE, "", NO_VALUE);
  }

  /** Copies the version with an empty value. */
  public Version withoutValue() {
    return with(deleted, NO_VALUE);
  }

  /** Returns a tombstone with the same dot if the version has expired by {@code nowMillis}. */
  Version at(long nowMillis) {
    return deleted || isLive(nowMillis) ? this : with(true, NO_VALUE);
  }

  private Version with(boolean isDeleted, byte[] bytes) {
    return new Version(
        dot, timestamp, latest, isDeleted, expiresAtMillis, contentType, contentEncoding, bytes);
  }

  /** Whether it is neither a tombstone nor expired. */
  public boolean isLive(long nowMillis) {
    return !deleted && (expiresAtMillis == 0 || nowMillis < expiresAtMillis);
  }

  /** Orders versions by timestamp and breaks ties by dot, so that all nodes agree. */
  public boolean isNewerThan(Version other) {
    return timestamp != other.timestamp
        ? timestamp > other.timestamp
        : dot.compareTo(other.dot) > 0;
  }

  /** Time of the write, in ms since 1970. */
  public long lastModifiedMillis() {
    return HybridTime.millis(timestamp);
  }

  /** Strong entity tag, without quotes. */
  public String etag() {
    return dot.etag();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Version that
        && dot.equals(that.dot)
        && timestamp == that.timestamp
        && latest == that.latest
        && deleted == that.deleted
        && expiresAtMillis == that.expiresAtMillis
        && contentType.equals(that.contentType)
        && contentEncoding.equals(that.contentEncoding)
        && Arrays.equals(value, that.value);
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
