package aitta.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a bulk deletion, returned by {@code GET /v1/buckets/{bucket}/deletions/{id}}.
 *
 * @param prefix the percent-encoded prefix of the keys to delete; empty for the whole bucket
 * @param deleted the number of keys deleted so far
 * @param started the start time (RFC 3339)
 * @param detail the reason for a failure, or the latest error while the deletion is being retried;
 *     otherwise null
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DeletionReport(
    String id,
    String bucket,
    String prefix,
    State state,
    long deleted,
    String started,
    @Nullable String detail) {

  public enum State {
    @JsonProperty("running")
    RUNNING,
    @JsonProperty("done")
    DONE,
    @JsonProperty("failed")
    FAILED
  }
}
