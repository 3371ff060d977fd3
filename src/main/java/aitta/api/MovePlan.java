package aitta.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ranges that a membership change would move, returned by a request with {@code dry-run=true}.
 */
public record MovePlan(List<Move> moves) {
  public MovePlan {
    moves = List.copyOf(moves);
  }

  /**
   * The planned move of one range.
   *
   * @param from the source node, or null if the range would be copied from all remaining owners
   */
  @JsonInclude(JsonInclude.Include.ALWAYS)
  public record Move(int range, @Nullable String from, String to) {}
}
