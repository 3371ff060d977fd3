package aitta.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One line of a change feed ({@code GET /v1/buckets/{bucket}/changes}): either the current state of
 * a changed key, or a cursor.
 *
 * @param key the percent-encoded key; null in a cursor line
 * @param kind the kind of an object with fields, such as {@code map}; null for a plain value
 * @param deleted true if the key no longer exists, otherwise null
 * @param etag the ETag of the version or of the whole set of siblings, without quotes
 * @param lastModified the time of the write (RFC 3339)
 * @param size the size of the value, or the total size of all siblings, in bytes
 * @param expires the expiry time (RFC 3339), or null if the key does not expire
 * @param contentType null unless values were requested, as are {@code contentEncoding} and {@code
 *     value}
 * @param value base64 in JSON
 * @param siblings all versions if there are several, as in a 300 response
 * @param cursor the position from which to resume after the preceding lines; null in a change line
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record FeedLine(
    @Nullable String key,
    @Nullable String kind,
    @Nullable Boolean deleted,
    @Nullable String etag,
    @Nullable String lastModified,
    @Nullable Long size,
    @Nullable String expires,
    @Nullable String contentType,
    @Nullable String contentEncoding,
    byte @Nullable [] value,
    @Nullable List<SiblingList.Sibling> siblings,
    @Nullable String cursor) {

  public static FeedLine ofCursor(String cursor) {
    return new FeedLine(null, null, null, null, null, null, null, null, null, null, null, cursor);
  }

  public static FeedLine ofDeleted(String key) {
    return new FeedLine(key, null, true, null, null, null, null, null, null, null, null, null);
  }
}
