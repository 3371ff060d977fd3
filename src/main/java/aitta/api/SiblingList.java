package aitta.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The concurrent versions of a key, sent as the body of a 300 (Multiple Choices) response. */
public record SiblingList(List<Sibling> siblings) {
  public SiblingList {
    siblings = List.copyOf(siblings);
  }

  /**
   * One of the concurrent versions of a key.
   *
   * @param etag the ETag, without quotes
   * @param contentEncoding null if the writer specified none
   * @param lastModified the time of the write (RFC 3339)
   * @param expires the expiry time (RFC 3339), or null if the version does not expire
   * @param deleted true for a tombstone, otherwise null
   * @param value base64 in JSON; null for a tombstone. The array is not copied and must not be
   *     modified.
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Sibling(
      @Nullable String etag,
      @Nullable String contentType,
      @Nullable String contentEncoding,
      @Nullable String lastModified,
      @Nullable String expires,
      @Nullable Boolean deleted,
      byte @Nullable [] value) {}
}
