package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Owners who vote in an epoch.
 *
 * <p>A leader has an entry of its epoch, and so everything decided before. Who has none yet needs
 * also a vote from each majority of the epoch before: {A,B,C} becomes {A,B,D}, and the last entry
 * is on A and C. B and D alone would lose it, but B needs A or C too. C may lead until an owner has
 * everything.
 *
 * <p>Of an even number, half are enough: when {A,B} becomes {B}, B has all that was decided. As an
 * epoch takes one owner away at most, those who stay never need the one who goes.
 *
 * @param owners in the order in which they are preferred as leaders
 * @param before owners of the epoch before; empty if this is the first one
 * @param departed those of {@code before} that have left the cluster: unlike one that is down, they
 *     will never say what they had. May change within an epoch.
 */
public record Members(int epoch, List<NodeId> owners, List<NodeId> before, Set<NodeId> departed) {
  public Members {
    owners = List.copyOf(owners);
    before = List.copyOf(before);
    departed = Set.copyOf(departed);
  }

  /** Members of which none has left the cluster. */
  public Members(int epoch, List<NodeId> owners, List<NodeId> before) {
    this(epoch, owners, before, Set.of());
  }

  /** All who may vote, owners first. */
  public Set<NodeId> all() {
    Set<NodeId> all = new LinkedHashSet<>(owners);
    all.addAll(before);
    return all;
  }

  /** Whether most owners of the epoch before are still owners. */
  public boolean keepsMajority() {
    return before.isEmpty() || isMajority(before, owners);
  }

  boolean hasMajority(Collection<NodeId> nodes) {
    return isMajority(owners, nodes);
  }

  /** All who may vote and have not left the cluster. */
  Set<NodeId> remaining() {
    Set<NodeId> remaining = all();
    remaining.removeAll(departed);
    return remaining;
  }

  /**
   * Whether each majority that may have decided something has one of these nodes.
   *
   * @param hasBegun whether somebody has an entry of this epoch
   */
  boolean isInAllMajorities(Collection<NodeId> nodes, boolean hasBegun) {
    Set<NodeId> others = all();
    others.removeAll(nodes);
    return !hasMajority(others) && (hasBegun || !isMajority(before, others));
  }

  private static boolean isMajority(List<NodeId> of, Collection<NodeId> nodes) {
    int count = 0;
    for (NodeId node : of) {
      count += nodes.contains(node) ? 1 : 0;
    }
    return count > of.size() / 2;
  }
}
