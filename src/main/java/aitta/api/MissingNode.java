package aitta.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * A node whose figures are missing from a report on the whole cluster.
 *
 * @param failure the error of a node that responded without its figures. The reason is then {@link
 *     Reason#NO_RESPONSE}, because clients of release 2.0.0 reject unknown reasons
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MissingNode(String node, Reason reason, @Nullable String failure) {
  public MissingNode(String node, Reason reason) {
    this(node, reason, null);
  }

  /** Why a node has not contributed to a report. */
  public enum Reason {
    @JsonProperty("unreachable")
    UNREACHABLE("is unreachable"),
    /** The node is reachable, but failed or did not respond in time. */
    @JsonProperty("no-response")
    NO_RESPONSE("did not respond in time"),
    /** The node runs a release that does not provide the report. */
    @JsonProperty("old-version")
    OLD_VERSION("runs an older release");

    private final String text;

    Reason(String text) {
      this.text = text;
    }
  }

  /** Returns a clause such as {@code n3 is unreachable}. */
  @Override
  public String toString() {
    return node + " " + (failure == null ? reason.text : "could not respond: " + failure);
  }
}
