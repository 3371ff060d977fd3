package aitta.core.version;

import java.util.Arrays;

/**
 * One version of a key, which is either a value or a tombstone.
 *
 * @param dot the unique id of the write that created the version
 * @param timestamp the hybrid logical time of that write, see {@link HybridTime}
 * @param latest whether the version was written under the conflict policy {@code latest} (last
 *     write wins). Of all such versions of a key, only the newest is kept
 * @param deleted whether the version is a tombstone, whose value is empty. A tombstone with an
 *     expiry time is what remains of an expired value
 * @param expiresAtMillis the wall-clock time in ms since 1970 from which the version reads as
 *     deleted, or 0 if it never expires
 * @param contentType the content type that the client supplied
 * @param contentEncoding the content encoding that the client supplied, or an empty string
 * @param value the value, which is shared and must not be modified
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
          "invalid version "
              + dot
              + ": a tombstone must have an empty value, and the expiry time must not be negative");
    }
  }

  public static Version tombstone(Dot dot, long timestamp, boolean latest) {
    return new Version(dot, timestamp, latest, true, 0, DEFAULT_TYPE, "", NO_VALUE);
  }

  /** Returns a copy of this version with an empty value. */
  public Version withoutValue() {
    return with(deleted, NO_VALUE);
  }

  /**
   * Returns a tombstone with the same dot if this version has expired by {@code nowMillis}, and
   * otherwise this version.
   */
  Version at(long nowMillis) {
    return deleted || isLive(nowMillis) ? this : with(true, NO_VALUE);
  }

  private Version with(boolean isDeleted, byte[] bytes) {
    return new Version(
        dot, timestamp, latest, isDeleted, expiresAtMillis, contentType, contentEncoding, bytes);
  }

  /** Returns whether this version is neither a tombstone nor expired. */
  public boolean isLive(long nowMillis) {
    return !deleted && (expiresAtMillis == 0 || nowMillis < expiresAtMillis);
  }

  /** Orders versions by timestamp and breaks ties by dot, so that all nodes agree. */
  public boolean isNewerThan(Version other) {
    return timestamp != other.timestamp
        ? timestamp > other.timestamp
        : dot.compareTo(other.dot) > 0;
  }

  /** Returns the time of the write, in ms since 1970. */
  public long lastModifiedMillis() {
    return HybridTime.millis(timestamp);
  }

  /** Returns the strong HTTP entity tag of this version, without quotes. */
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
