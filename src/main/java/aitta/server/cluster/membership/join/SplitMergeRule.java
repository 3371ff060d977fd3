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
   * One of the two split clusters.
   *
   * @param nodes the sorted ids of the reachable members that are up; never empty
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

  /** Returns whether the two nodes have joined separate clusters. */
  public static boolean isSplit(NodeStatus here, NodeStatus there) {
    return here.joined() && there.joined() && !(here.isMemberOf(there) && there.isMemberOf(here));
  }

  /**
   * Returns whether the cluster {@code here} must dissolve and join {@code there}. A cluster
   * without a ring loses to a cluster with a ring. Otherwise the smaller cluster loses. At equal
   * size, the sorted node ids are compared, and the cluster with the higher id at the first
   * difference loses. If the ids are equal, neither loses.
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
   * Returns whether {@code self} is the next node to move to the other cluster. The nodes of the
   * losing side move one at a time, lowest id first, so that the others keep serving requests.
   */
  public static boolean movesNext(NodeId self, Side here) {
    return here.lowest().equals(self);
  }
}
