package aitta.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/**
 * Page of an object's fields, in byte order of their names, or members of a ranking in the order
 * that was asked for: {@code GET /v1/buckets/{bucket}/keys/{key}/map}, and of an object with fields
 * itself.
 *
 * @param kind {@code map}, {@code set} or {@code ranking}
 * @param expires RFC 3339; null without a time to live
 * @param next {@code cursor} of the next page; null on the last
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record FieldPage(String kind, List<Field> fields, String expires, String next) {
  public FieldPage {
    fields = List.copyOf(fields);
  }

  /**
   * One field.
   *
   * @param field its name, percent-encoded
   * @param number of a member of a ranking, or of a field that was added to; null for others
   * @param value base64 in JSON; null for a number and for a member of a set
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Field(
      String field,
      String number,
      String etag,
      String contentType,
      String contentEncoding,
      byte[] value) {}
}
