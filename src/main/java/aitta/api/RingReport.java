package aitta.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The owners of all ranges, returned by {@code GET /v1/cluster/ring}.
 *
 * @param id a random id that identifies the cluster
 * @param replicas the planned replication factor; while it changes, ranges can have more or fewer
 *     owners
 * @param plan the replication plan, such as {@code eu=3,us=3}; null if the node runs release 1.0.0
 */
public record RingReport(
    String id, long version, int replicas, List<Range> ranges, @Nullable String plan) {

  public RingReport {
    ranges = List.copyOf(ranges);
  }

  /**
   * The token bounds and owners of one range.
   *
   * @param from the first token, as 32 hexadecimal digits
   * @param to the last token, inclusive
   * @param owners the owners in preference order
   * @param pending the nodes that are receiving data in order to become owners
   * @param version the epoch of the replica set
   */
  public record Range(
      int range, String from, String to, List<String> owners, List<String> pending, long version) {
    public Range {
      owners = List.copyOf(owners);
      pending = List.copyOf(pending);
    }
  }
}
