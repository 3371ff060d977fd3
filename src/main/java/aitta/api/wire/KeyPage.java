package aitta.api.wire;

import aitta.api.SiblingList;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of the keys of a bucket in byte order, returned by {@code GET
 * /v1/buckets/{bucket}/keys}.
 *
 * @param keys percent-encoded keys, or {@link Entry} objects if metadata was requested
 * @param next the {@code cursor} of the next page, or null on the last page
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record KeyPage(List<?> keys, @Nullable String next) {
  public KeyPage {
    keys = List.copyOf(keys);
  }

  /**
   * A key with its metadata. A streamed listing has one such record per line.
   *
   * @param key the percent-encoded key
   * @param kind {@code map}, {@code set} or {@code ranking} for an object with fields; null for a
   *     plain value
   * @param etag the ETag of the version or of the whole set of siblings, without quotes
   * @param lastModified the time of the write (RFC 3339)
   * @param size the size of the value, or the total size of all siblings, in bytes
   * @param expires the expiry time (RFC 3339), or null if the key does not expire
   * @param value base64 in JSON; null unless values were requested
   * @param siblings all versions if there are several, as in a 300 response, but without values
   *     unless values were requested
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Entry(
      String key,
      @Nullable String kind,
      @Nullable String etag,
      @Nullable String contentType,
      @Nullable String contentEncoding,
      @Nullable String lastModified,
      @Nullable Long size,
      @Nullable String expires,
      byte @Nullable [] value,
      @Nullable List<SiblingList.Sibling> siblings) {

    public static Entry of(String key) {
      return of(key, null, null);
    }

    /** Creates the entry of a key that holds a map, set or other object with fields. */
    public static Entry of(String key, @Nullable String kind, @Nullable String expires) {
      return new Entry(key, kind, null, null, null, null, null, expires, null, null);
    }
  }
}
