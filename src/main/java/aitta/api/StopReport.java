package aitta.api;

import java.util.List;

/**
 * Whether a node can be stopped now, returned by {@code GET /v1/cluster/nodes/{id}/ok-to-stop}.
 *
 * @param ok whether every range keeps a caught-up majority of its owners without the node
 * @param obstacles why the node must keep running; empty if {@code ok} is true
 */
public record StopReport(
    String node, boolean ok, List<Obstacle> obstacles, List<MissingNode> missing) {

  public StopReport {
    obstacles = List.copyOf(obstacles);
    missing = List.copyOf(missing);
  }

  /**
   * One reason not to stop the node.
   *
   * @param ranges the ranges to which the reason applies; empty if they are unknown
   * @param reason an explanation for people, whose wording can change
   */
  public record Obstacle(List<Integer> ranges, String reason) {
    public Obstacle {
      ranges = List.copyOf(ranges);
    }
  }
}
