package aitta.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/**
 * Line of a feed, {@code GET /v1/buckets/{bucket}/changes}: the current state of a key that has
 * changed, or a cursor.
 *
 * @param key percent-encoded; null in a cursor line
 * @param kind of an object with fields, such as {@code map}; null for a value
 * @param deleted true if it is gone, null otherwise
 * @param etag of the version, or of all siblings together; without quotes
 * @param lastModified RFC 3339
 * @param size of the value, or of all siblings together, in bytes
 * @param expires RFC 3339; null without a time to live
 * @param contentType like the components behind it as in a listing with values; null unless these
 *     were asked for
 * @param value base64 in JSON
 * @param siblings all versions if there are several, as in a 300
 * @param cursor where to go on behind the lines before; null beside a change
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record FeedLine(
    String key,
    String kind,
    Boolean deleted,
    String etag,
    String lastModified,
    Long size,
    String expires,
    String contentType,
    String contentEncoding,
    byte[] value,
    List<SiblingList.Sibling> siblings,
    String cursor) {

  public static FeedLine ofCursor(String cursor) {
    return new FeedLine(null, null, null, null, null, null, null, null, null, null, null, cursor);
  }

  public static FeedLine ofDeleted(String key) {
    return new FeedLine(key, null, true, null, null, null, null, null, null, null, null, null);
  }
}
