package aitta.server.cluster.membership.join;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.view.NodeStatus;
import aitta.server.support.config.HostPort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Detects split clusters. A single answer may be out of date, as when a node has just joined, so
 * two in a row from one address have to agree. Confined to one actor.
 */
public final class SplitDetector {
  /** Consecutive answers that have to agree. */
  private static final int CONVINCED = 2;

  /** Conclusion from an answer of a node outside this cluster. */
  public sealed interface Finding {}

  /** No action needed yet. */
  enum Nothing implements Finding {
    INSTANCE
  }

  /** This node is to join the other cluster now. */
  public record GiveUp(String reason) implements Finding {}

  /**
   * The other cluster can never merge with this one.
   *
   * @param ends whether this node has the wrong settings or data, and has to stop
   */
  public record Foreign(String reason, boolean ends) implements Finding {}

  private final NodeId self;
  private final List<HostPort> seeds;
  private final Map<HostPort, Integer> inARow = new HashMap<>();

  public SplitDetector(NodeId self, List<HostPort> seeds) {
    this.self = self;
    this.seeds = seeds;
  }

  /** Compares the status of a node outside this cluster with that of this node. */
  public Finding hear(NodeStatus here, NodeStatus there) {
    if (!SplitMergeRule.isSplit(here, there)) {
      inARow.remove(there.at());
      return Nothing.INSTANCE;
    }
    if (inARow.merge(there.at(), 1, Integer::sum) < CONVINCED) {
      return Nothing.INSTANCE;
    }
    inARow.remove(there.at());
    SplitMergeRule.Side ours = SplitMergeRule.Side.of(here);
    SplitMergeRule.Side theirs = SplitMergeRule.Side.of(there);
    List<String> differences = there.compat().refusals(here.compat());
    if (!differences.isEmpty()) {
      return new Foreign(
          "there is another cluster at " + there.at() + ": " + String.join("; ", differences),
          false);
    }
    if (here.hasRing() && there.hasRing() && !here.ring().equals(there.ring())) {
      return foreignRing(here, there, ours, theirs);
    }
    if (SplitMergeRule.loses(ours, theirs) && SplitMergeRule.isTurnOf(self, ours)) {
      return new GiveUp(
          String.format(
              "split clusters: the cluster of %s joins that of %s through %s",
              ours.nodes(), theirs.nodes(), there.at()));
    }
    return Nothing.INSTANCE;
  }

  /**
   * Judges two clusters with different rings. A node whose own seeds lead to another ring has the
   * wrong settings or the wrong data. It stops if its cluster is the smaller one, or, at equal
   * size, has the younger ring. It stays if most of its ring is present, as a seed's old address
   * may belong to another cluster by now.
   */
  private Finding foreignRing(
      NodeStatus here, NodeStatus there, SplitMergeRule.Side ours, SplitMergeRule.Side theirs) {
    int size = Integer.compare(ours.nodes().size(), theirs.nodes().size());
    boolean weaker = size < 0 || size == 0 && here.ring().compareTo(there.ring()) > 0;
    // A ring that never had another member may have been created by mistake.
    boolean hadOthers = here.ringMembers().size() > 1 || !here.removed().isEmpty();
    boolean serves = hadOthers && 2 * ours.nodes().size() > here.ringMembers().size();
    return new Foreign(
        String.format(
            "this node has data of ring %s, and node %s at %s of ring %s; correct AITTA_SEEDS, or"
                + " start with an empty AITTA_DATA_DIR",
            here.ring(), there.node(), there.at(), there.ring()),
        weaker && !serves && seeds.contains(there.at()));
  }
}
