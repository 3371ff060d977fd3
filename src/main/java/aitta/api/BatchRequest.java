package aitta.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/** Body of {@code POST /v1/batch}. */
public record BatchRequest(List<Operation> operations) {
  public BatchRequest {
    operations = List.copyOf(operations);
  }

  /**
   * One operation in a batch. Components that are absent from the JSON are null.
   *
   * @param op {@code get}, {@code put}, {@code delete} or {@code add}
   * @param key the percent-encoded key
   * @param map the percent-encoded name of a map field, or null to address the whole object.
   *     Likewise, {@code set} and {@code ranking} name a member of a set or sorted set, {@code
   *     list} a list position, and {@code stream} a stream entry id.
   * @param value base64 in JSON; the array is not copied and must not be modified
   * @param context the causal context; with {@code none} or an empty string, the write becomes a
   *     sibling of all existing versions
   * @param ttl a duration such as {@code 7d}
   * @param ifMatch equivalent to the {@code If-Match} header
   * @param ifNoneMatch equivalent to the {@code If-None-Match} header
   * @param number the decimal amount of an increment
   * @param idempotencyKey equivalent to the {@code Idempotency-Key} header
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Operation(
      String op,
      String bucket,
      String key,
      String map,
      String set,
      String ranking,
      String list,
      String stream,
      byte[] value,
      String contentType,
      String contentEncoding,
      String context,
      String ttl,
      String ifMatch,
      String ifNoneMatch,
      String number,
      String idempotencyKey) {}
}
