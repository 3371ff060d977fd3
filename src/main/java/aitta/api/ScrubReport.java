package aitta.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of each node's scrub, returned by {@code GET /v1/cluster/scrub}. */
public record ScrubReport(List<Node> nodes, List<MissingNode> missing) {
  /**
   * The scrub of one node. Each list has at most 100 names.
   *
   * @param running whether a pass is running or requested
   * @param lastPass when the last pass ended, in RFC 3339 format; null if none has
   * @param verifiedBytes the bytes that all passes have verified since the node started
   * @param found the files in which the latest pass has found new damage
   * @param unreadable the damaged files and tables that have not been repaired yet
   */
  public record Node(
      String id,
      boolean running,
      @Nullable String lastPass,
      long verifiedBytes,
      List<String> found,
      List<String> unreadable) {}
}
