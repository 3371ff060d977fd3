package aitta.server.cluster.membership.join;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.NodeStatus;
import aitta.server.cluster.membership.view.ObservedMember;
import java.util.List;

/**
 * Decides which of two split clusters dissolves and joins the other. Both sides reach the same
 * decision. Two clusters with different rings never merge.
 */
public final class SplitMergeRule {
  private SplitMergeRule() {}

  /**
   * One of the two clusters.
   *
   * @param nodes ids of the reachable members that are up, in order; not empty
   */
  public record Side(boolean hasRing, List<NodeId> nodes) {
    public static Side of(NodeStatus status) {
      List<NodeId> present =
          MemberDirectory.of(status.members()).present().stream()
              .map(ObservedMember::node)
              .toList();
      return new Side(status.hasRing(), present.isEmpty() ? List.of(status.node()) : present);
    }

    NodeId lowest() {
      return nodes.get(0);
    }
  }

  /** Whether these two nodes belong to split clusters. */
  public static boolean isSplit(NodeStatus here, NodeStatus there) {
    return here.joined() && there.joined() && !(here.isMemberOf(there) && there.isMemberOf(here));
  }

  /**
   * Whether {@code here} dissolves. The side without a ring loses to one with a ring, then the side
   * with fewer nodes, then the one whose first differing id is higher. Equal sides both stay.
   */
  public static boolean loses(Side here, Side there) {
    if (here.hasRing() != there.hasRing()) {
      return there.hasRing();
    }
    if (here.nodes().size() != there.nodes().size()) {
      return here.nodes().size() < there.nodes().size();
    }
    for (int i = 0; i < here.nodes().size(); i++) {
      int order = here.nodes().get(i).compareTo(there.nodes().get(i));
      if (order != 0) {
        return order > 0;
      }
    }
    return false;
  }

  /**
   * Whether {@code self} moves to the other cluster next. Nodes of the losing side move one by one,
   * lowest id first, so that the others go on serving.
   */
  public static boolean isTurnOf(NodeId self, Side here) {
    return here.lowest().equals(self);
  }
}
