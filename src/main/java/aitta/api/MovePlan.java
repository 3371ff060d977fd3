package aitta.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ranges that a membership change moves, and its expected result. Releases before 2.1.0 report
 * only the moves.
 *
 * @param nodes what each node holds now, and after this change and all others in progress
 * @param bytesToCopy an estimate of the data that new owners have yet to receive
 * @param warnings consequences of the change, as sentences for people, whose wording can change
 */
public record MovePlan(
    List<Move> moves, List<ReplicationReport.Node> nodes, long bytesToCopy, List<String> warnings) {
  public MovePlan {
    moves = List.copyOf(moves);
    nodes = nodes == null ? List.of() : List.copyOf(nodes);
    warnings = warnings == null ? List.of() : List.copyOf(warnings);
  }

  /**
   * The planned move of one range.
   *
   * @param from the source node, or null if the range would be copied from all remaining owners
   */
  @JsonInclude(JsonInclude.Include.ALWAYS)
  public record Move(int range, @Nullable String from, String to) {}
}
