package aitta.core.ring;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes which replicas must move when the membership changes. */
public final class Moves {
  private Moves() {}

  /**
   * The move of one replica of a range to a new owner.
   *
   * @param from the owner that {@code to} replaces, or null if there is none or it was removed, in
   *     which case the range is copied from its other owners
   */
  public record Move(int range, @Nullable NodeId from, NodeId to) {}

  /**
   * Returns the moves that turn the target placement of one ring into that of another. Dropping an
   * owner or reordering the owners does not count as a move.
   *
   * @return the moves, ordered by range
   */
  public static List<Move> between(Ring before, Ring after) {
    List<List<NodeId>> old = before.target();
    List<List<NodeId>> next = after.target();
    List<Move> moves = new ArrayList<>();
    for (int range = 0; range < old.size(); range++) {
      List<NodeId> gained = without(next.get(range), old.get(range));
      List<NodeId> lost = without(old.get(range), next.get(range));
      for (int i = 0; i < gained.size(); i++) {
        NodeId from = i < lost.size() && !after.isRemoved(lost.get(i)) ? lost.get(i) : null;
        moves.add(new Move(range, from, gained.get(i)));
      }
    }
    return moves;
  }

  private static List<NodeId> without(List<NodeId> nodes, List<NodeId> others) {
    return nodes.stream().filter(node -> !others.contains(node)).toList();
  }
}
