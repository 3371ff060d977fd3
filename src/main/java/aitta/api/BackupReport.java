package aitta.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * Progress of a backup: {@code GET /v1/cluster/backup/{name}}.
 *
 * @param started RFC 3339, by the clock of the node that started first; null if no node reports it
 * @param bytes total of all nodes
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BackupReport(String name, State state, String started, long bytes, List<Node> nodes) {

  public BackupReport {
    nodes = List.copyOf(nodes);
  }

  /** State of a backup, or of one node's part of it. */
  public enum State {
    @JsonProperty("running")
    RUNNING,
    @JsonProperty("done")
    DONE,
    /** Whole backup: only some nodes have their part. */
    @JsonProperty("partial")
    PARTIAL,
    @JsonProperty("failed")
    FAILED,
    /** Single node: it has no part of this backup. */
    @JsonProperty("missing")
    MISSING,
    /** Single node: it did not answer. */
    @JsonProperty("unreachable")
    UNREACHABLE
  }

  /**
   * Part of one node.
   *
   * @param bytes size; of a continuous backup that of the last save
   * @param path directory on that node
   * @param detail reason of a failure, or why a continuous backup has started a new base; null
   *     otherwise
   * @param saved of a continuous backup: time up to which the node has saved everything, RFC 3339;
   *     null if it has not yet, and for other backups
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Node(
      String node,
      State state,
      String started,
      long bytes,
      String path,
      String detail,
      String saved) {
    /** Part of a backup that is made once. */
    public Node(String node, State state, String started, long bytes, String path, String detail) {
      this(node, state, started, bytes, path, detail, null);
    }
  }
}
