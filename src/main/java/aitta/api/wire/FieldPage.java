package aitta.api.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of an object's fields, in the byte order of their names or, for a sorted set, in the
 * requested order. Returned by {@code GET /v1/buckets/{bucket}/keys/{key}/map} and by a plain read
 * of an object with fields.
 *
 * @param kind {@code map}, {@code set} or {@code ranking} (a sorted set)
 * @param expires the expiry time (RFC 3339), or null if the object does not expire
 * @param next the {@code cursor} of the next page, or null on the last page
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record FieldPage(
    String kind, List<Field> fields, @Nullable String expires, @Nullable String next) {
  public FieldPage {
    fields = List.copyOf(fields);
  }

  /**
   * One field of a map, or one member of a set or sorted set.
   *
   * @param field the percent-encoded name
   * @param number the score of a sorted set member or the value of a counter field; otherwise null
   * @param value base64 in JSON; null if {@code number} is set, and for a member of a set
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Field(
      String field,
      @Nullable String number,
      String etag,
      @Nullable String contentType,
      @Nullable String contentEncoding,
      byte @Nullable [] value) {}
}
