package aitta.api;

import com.fasterxml.jackson.annotation.JsonProperty;

/** A node whose figures are missing from a report on the whole cluster. */
public record MissingNode(String node, Reason reason) {

  /** Why a node has not contributed to a report. */
  public enum Reason {
    @JsonProperty("unreachable")
    UNREACHABLE("is unreachable"),
    /** The node is reachable, but did not respond in time. */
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
    return node + " " + reason.text;
  }
}
