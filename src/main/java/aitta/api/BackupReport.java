package aitta.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a backup, returned by {@code GET /v1/cluster/backup/{name}}.
 *
 * @param started the start time (RFC 3339) by the clock of the node that started first, or null if
 *     no node reports one
 * @param bytes the total size on all nodes
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BackupReport(
    String name, State state, @Nullable String started, long bytes, List<Node> nodes) {

  public BackupReport {
    nodes = List.copyOf(nodes);
  }

  /** The state of a whole backup, or of the backup on one node. */
  public enum State {
    @JsonProperty("running")
    RUNNING,
    @JsonProperty("done")
    DONE,
    /** Applies to a whole backup: only some nodes have finished backing up their data. */
    @JsonProperty("partial")
    PARTIAL,
    @JsonProperty("failed")
    FAILED,
    /** Applies to one node: the node has no files of this backup. */
    @JsonProperty("missing")
    MISSING,
    /** Applies to one node: the node did not respond. */
    @JsonProperty("unreachable")
    UNREACHABLE
  }

  /**
   * The progress of a backup on one node.
   *
   * @param bytes the size of the node's backup files; for a continuous backup, the size of the
   *     latest incremental backup
   * @param path the backup directory on that node, or its URL in an object store
   * @param detail the reason for a failure, or the reason why a continuous backup has started a new
   *     base backup; otherwise null
   * @param saved the time (RFC 3339) up to which a continuous backup contains this node's writes;
   *     null until the node's first backup has completed, and for one-time backups
   * @param restorable the times to which this node's files of a continuous backup can be restored;
   *     set only in a {@link aitta.api.wire.BackupList}, and only if there is such a time
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Node(
      String node,
      State state,
      @Nullable String started,
      long bytes,
      @Nullable String path,
      @Nullable String detail,
      @Nullable String saved,
      @Nullable Span restorable) {
    /** Creates the entry of a node for a one-time backup. */
    public Node(
        String node,
        State state,
        @Nullable String started,
        long bytes,
        @Nullable String path,
        @Nullable String detail) {
      this(node, state, started, bytes, path, detail, null, null);
    }

    /** Returns a copy of this entry with the given restorable span. */
    public Node with(Span span) {
      return new Node(node, state, started, bytes, path, detail, saved, span);
    }
  }

  /** An interval between two times in RFC 3339 format. Both bounds are inclusive. */
  public record Span(String from, String until) {}
}
