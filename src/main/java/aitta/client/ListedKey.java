package aitta.client;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One entry in a listing of keys.
 *
 * @param kind the data type, such as map or set; null for a plain value, or if metadata was not
 *     requested
 * @param size the size of the value, or the total size of all siblings, in bytes; null if metadata
 *     was not requested
 * @param expires the expiry time (RFC 3339) of a map, set or other object with fields, or null if
 *     it does not expire. For a plain value, the expiry time is in {@code versions}.
 * @param versions one version, or several siblings; empty unless metadata was requested
 */
public record ListedKey(
    Key key,
    @Nullable PartKind kind,
    @Nullable Long size,
    @Nullable String expires,
    List<Listed> versions) {
  public ListedKey {
    versions = List.copyOf(versions);
  }

  /**
   * One version of a listed key.
   *
   * @param etag the ETag, without quotes
   * @param lastModified the time of the write (RFC 3339)
   * @param size the size of the value in bytes; null for siblings
   * @param expires the expiry time (RFC 3339), or null if the version does not expire
   * @param deleted true for a tombstone among live versions, null otherwise
   * @param value null unless values were requested. The array is not copied and must not be
   *     modified.
   */
  public record Listed(
      @Nullable String etag,
      @Nullable String contentType,
      @Nullable String contentEncoding,
      @Nullable String lastModified,
      @Nullable Long size,
      @Nullable String expires,
      @Nullable Boolean deleted,
      byte @Nullable [] value) {}
}
