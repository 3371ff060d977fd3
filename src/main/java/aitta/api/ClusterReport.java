package aitta.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The status of the cluster as one node sees it, returned by {@code GET /v1/cluster}.
 *
 * @param node the id of the reporting node
 * @param replicas the replication factor (N in the Dynamo paper)
 * @param ranges the number of key ranges (Q in the Dynamo paper)
 * @param ringVersion increases with every change of the ring
 * @param heldUpBy the nodes that are blocking ranges from moving to their new owners
 * @param outsiders the reachable nodes that serve outside the reporting node's Pekko cluster; all
 *     reachable nodes if the reporting node is outside itself
 * @param plan the replication plan, such as {@code eu=3,us=3}; null if the node runs release 1.0.0
 * @param alerts whatever needs an operator, critical alerts first; empty before release 2.0.0
 * @param upgrade the feature level; null if the node runs a release before 2.0.0
 */
public record ClusterReport(
    String node,
    int replicas,
    int ranges,
    long ringVersion,
    List<Node> nodes,
    List<Transfer> transfers,
    List<HeldUpBy> heldUpBy,
    List<String> outsiders,
    @Nullable String plan,
    List<Alert> alerts,
    @Nullable Upgrade upgrade) {

  public ClusterReport {
    nodes = List.copyOf(nodes);
    transfers = List.copyOf(transfers);
    heldUpBy = List.copyOf(heldUpBy);
    outsiders = outsiders == null ? List.of() : List.copyOf(outsiders);
    alerts = alerts == null ? List.of() : List.copyOf(alerts);
  }

  /**
   * The state of an upgrade. It can be finalized if {@code level} is below {@code newestLevel} and
   * {@code waitingFor} is empty.
   *
   * @param level the cluster's feature level, which identifies the data formats in use
   * @param newestLevel the newest level that the reporting node supports
   * @param waitingFor the members that are unreachable or not known to support {@code newestLevel};
   *     empty once the cluster has that level
   */
  public record Upgrade(int level, int newestLevel, List<String> waitingFor) {
    public Upgrade {
      waitingFor = List.copyOf(waitingFor);
    }
  }

  /** The membership status of a node. */
  public enum Status {
    @JsonProperty("joining")
    JOINING,
    @JsonProperty("up")
    UP,
    @JsonProperty("unreachable")
    UNREACHABLE,
    @JsonProperty("leaving")
    LEAVING,
    /** The node was permanently removed, but some ranges still list it as an owner. */
    @JsonProperty("removed")
    REMOVED
  }

  /**
   * One member of the cluster. {@code keys}, {@code bytes}, {@code hintsHeld} and {@code
   * catchingUp} may be a few seconds old, or older if the node is unreachable.
   *
   * @param address the host and port for node-to-node traffic
   * @param http the host and port of the node's HTTP API
   * @param version the release of Aitta that the node last reported; null if the reporting node has
   *     not heard from it since its own start
   * @param commit the Git commit from which that release was built; null if {@code version} is
   * @param bytes the total size of the live values on the node, before compression
   * @param hintsHeld the number of writes that the node holds for other nodes (hinted handoff)
   * @param hintsFor the number of those writes by target node
   * @param catchingUp the number of the node's replicas that may still lack data and therefore do
   *     not count towards a strict read quorum
   * @param setAside always 0; only release 1.x set data aside
   * @param start the script that restarts the node; null unless the node is unreachable and {@code
   *     aitta cluster} started it on this machine
   * @param usedBytes the disk space that the node's data and event journal take, including deleted
   *     data that has not been freed yet; null if the node has not reported it
   * @param freeBytes the free space on the node's disk; null if {@code usedBytes} is
   * @param region the node's region in the replication plan; null if no region matches its zone
   * @param lastScrub when the node last completed a scrub, in RFC 3339 format, or null
   * @param phase {@code starting}, {@code warming-up}, {@code serving}, {@code disk-slow}, {@code
   *     draining} or {@code stopping}; null if the node is unreachable, and before release 2.2.0
   * @param states whatever changes the node's behaviour at present; empty if {@code phase} is null
   */
  public record Node(
      String id,
      @Nullable String address,
      @Nullable String http,
      String zone,
      double weight,
      Status status,
      @Nullable String version,
      @Nullable String commit,
      int rangesOwned,
      long keys,
      long bytes,
      long hintsHeld,
      Map<String, Long> hintsFor,
      int catchingUp,
      boolean diskFull,
      int setAside,
      @Nullable String start,
      @Nullable Long usedBytes,
      @Nullable Long freeBytes,
      @Nullable String region,
      @Nullable String lastScrub,
      @Nullable String phase,
      List<State> states) {
    public Node {
      hintsFor = Collections.unmodifiableMap(new TreeMap<>(hintsFor)); // Sort by node id.
      states = states == null ? List.of() : List.copyOf(states);
    }
  }

  /**
   * A state that changes what a node does. If it lasts too long, it raises an {@link Alert} whose
   * kind is its name.
   *
   * @param name a stable name such as {@code stop-reserved}; later releases may add names
   * @param seconds how long the state has lasted; 0 if that is unknown
   * @param detail the rest of a sentence that begins with the node's id. Every client may read it,
   *     so it names no token, bucket, backup or key.
   */
  public record State(String name, long seconds, String detail) {}

  /**
   * A range that is moving to another node.
   *
   * @param from the source node, or null if the range is copied from all remaining owners
   */
  @JsonInclude(JsonInclude.Include.ALWAYS)
  public record Transfer(
      int range,
      @Nullable String from,
      String to,
      long bytesDone,
      long bytesTotal,
      long bytesPerSecond,
      @Nullable Long etaSeconds) {}
}
