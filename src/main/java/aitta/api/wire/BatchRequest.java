package aitta.api.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
      @Nullable String op,
      @Nullable String bucket,
      @Nullable String key,
      @Nullable String map,
      @Nullable String set,
      @Nullable String ranking,
      @Nullable String list,
      @Nullable String stream,
      byte @Nullable [] value,
      @Nullable String contentType,
      @Nullable String contentEncoding,
      @Nullable String context,
      @Nullable String ttl,
      @Nullable String ifMatch,
      @Nullable String ifNoneMatch,
      @Nullable String number,
      @Nullable String idempotencyKey) {}
}
