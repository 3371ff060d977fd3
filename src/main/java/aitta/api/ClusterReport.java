package aitta.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Status of the cluster as one node sees it: {@code GET /v1/cluster}.
 *
 * @param node the reporting node
 * @param replicas N
 * @param ranges Q
 * @param ringVersion grows with every change of the ring
 * @param heldUpBy nodes for which ranges wait that should move to other owners
 */
public record ClusterReport(
    String node,
    int replicas,
    int ranges,
    long ringVersion,
    List<Node> nodes,
    List<Transfer> transfers,
    List<HeldUpBy> heldUpBy) {

  public ClusterReport {
    nodes = List.copyOf(nodes);
    transfers = List.copyOf(transfers);
    heldUpBy = List.copyOf(heldUpBy);
  }

  /** Status of a member. */
  public enum Status {
    @JsonProperty("joining")
    JOINING,
    @JsonProperty("up")
    UP,
    @JsonProperty("unreachable")
    UNREACHABLE,
    @JsonProperty("leaving")
    LEAVING,
    /** Declared gone for good; ranges still have it among their owners. */
    @JsonProperty("removed")
    REMOVED
  }

  /**
   * Member of the cluster. {@code keys}, {@code bytes}, {@code hintsHeld} and {@code catchingUp}
   * may be some seconds old, and older if the node cannot be reached.
   *
   * @param address host and port for its peers
   * @param http host and port of its HTTP API
   * @param hintsHeld hints that it holds for other nodes
   * @param hintsFor number of these hints by the node they are for
   * @param catchingUp ranges whose replica has not caught up, and does not count for strict reads
   * @param setAside directories with orphaned data of an earlier incarnation that may hold versions
   *     no other node has
   * @param start script that starts it again; null unless it cannot be reached and {@code aitta
   *     cluster} started it on this machine
   */
  public record Node(
      String id,
      String address,
      String http,
      String zone,
      double weight,
      Status status,
      int rangesOwned,
      long keys,
      long bytes,
      long hintsHeld,
      Map<String, Long> hintsFor,
      int catchingUp,
      boolean diskFull,
      int setAside,
      String start) {
    public Node {
      hintsFor = Collections.unmodifiableMap(new TreeMap<>(hintsFor)); // sorted by id
    }
  }

  /**
   * Range that is moving to another node.
   *
   * @param from null if the range is copied from all remaining owners
   * @param etaSeconds null if unknown
   */
  @JsonInclude(JsonInclude.Include.ALWAYS)
  public record Transfer(
      int range,
      String from,
      String to,
      long bytesDone,
      long bytesTotal,
      long bytesPerSecond,
      Long etaSeconds) {}
}
