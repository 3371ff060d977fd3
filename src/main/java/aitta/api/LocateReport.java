package aitta.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * The position of a key on the ring and the nodes that store it, returned by {@code GET
 * /v1/cluster/locate}.
 *
 * @param hash the MD5 hash of the bucket name, a zero byte and the key, as 32 hexadecimal digits
 * @param standIns the {@link #fallbackNodes}, under the name that nodes of every release send
 */
public record LocateReport(String hash, int range, List<String> owners, List<String> standIns) {
  public LocateReport {
    owners = List.copyOf(owners);
    standIns = List.copyOf(standIns);
  }

  /** Returns the fallback nodes that a sloppy quorum write would currently use. */
  @JsonProperty(access = JsonProperty.Access.READ_ONLY)
  public List<String> fallbackNodes() {
    return standIns;
  }

  /**
   * Returns the fallback nodes.
   *
   * @deprecated Use {@link #fallbackNodes}.
   */
  @Deprecated(since = "2.1.0")
  @Override
  public List<String> standIns() {
    return standIns;
  }
}
