package aitta.server.cluster.membership.join;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.view.NodeStatus;
import aitta.server.support.config.HostPort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Detects that the nodes have formed separate clusters. A single probe response may be stale, for
 * example when a node has just joined, so a probe that is sent well after the first response has
 * arrived must confirm the split. Counting responses would not do: a node that resumes from a pause
 * answers all old probes at once, and a node on a fallback port answers at two addresses. Not
 * thread-safe.
 */
public final class SplitDetector {
  /** The conclusion drawn from the probe response of a node outside this cluster. */
  public sealed interface Finding {}

  /** No action is needed yet. */
  enum Nothing implements Finding {
    INSTANCE
  }

  /** This node should leave its cluster now and join the other one. */
  public record GiveUp(String reason) implements Finding {}

  /**
   * The other cluster can never merge with this one.
   *
   * @param ends whether this node has the wrong settings or data and must exit
   */
  public record Foreign(String reason, boolean ends) implements Finding {}

  private final NodeId self;
  private final List<HostPort> seeds;
  private final long gossipMillis;
  private final Map<HostPort, Long> suspectedAtMillis = new HashMap<>();

  /**
   * Creates a detector that suspects no split.
   *
   * @param gossipMillis the time that gossip gets to correct a stale view, in milliseconds
   */
  public SplitDetector(NodeId self, List<HostPort> seeds, long gossipMillis) {
    this.gossipMillis = gossipMillis;
    this.self = self;
    this.seeds = seeds;
  }

  /**
   * Compares the status of a node outside this cluster with that of this node.
   *
   * @param sentAtMillis when this node sent the probe, on the same clock as {@code nowMillis}
   */
  public Finding onProbeResponse(
      NodeStatus here, NodeStatus there, long sentAtMillis, long nowMillis) {
    if (!SplitMergeRule.isSplit(here, there)) {
      suspectedAtMillis.remove(there.at());
      return Nothing.INSTANCE;
    }
    if (sentAtMillis
        < suspectedAtMillis.computeIfAbsent(there.at(), at -> nowMillis) + gossipMillis) {
      return Nothing.INSTANCE;
    }
    suspectedAtMillis.remove(there.at());
    SplitMergeRule.Side ours = SplitMergeRule.Side.of(here);
    SplitMergeRule.Side theirs = SplitMergeRule.Side.of(there);
    List<String> differences = there.compat().refusals(here.compat());
    if (!differences.isEmpty()) {
      return new Foreign(
          "found an incompatible cluster at " + there.at() + ": " + String.join("; ", differences),
          false);
    }
    if (here.hasRing() && there.hasRing() && !here.ring().equals(there.ring())) {
      return foreignRing(here, there);
    }
    if (SplitMergeRule.loses(ours, theirs) && SplitMergeRule.movesNext(self, ours)) {
      return new GiveUp(
          String.format(
              "merging split clusters: nodes %s are joining the cluster of nodes %s through %s",
              ours.nodes(), theirs.nodes(), there.at()));
    }
    return Nothing.INSTANCE;
  }

  /**
   * Handles a probe response from a cluster that has a different ring. If the responder is one of
   * this node's seeds, this node probably has the wrong settings or data directory. This node then
   * exits if its cluster is the smaller one or, at equal size, has the younger ring. However, the
   * node keeps running if a majority of its ring is reachable, because the seed's address may have
   * been reassigned to another cluster.
   */
  private Finding foreignRing(NodeStatus here, NodeStatus there) {
    // A ring that has only ever had one member may have been created by mistake, so its majority
    // does not keep the node running.
    boolean hadOthers = here.ringMembers().size() > 1 || !here.removed().isEmpty();
    boolean serves =
        hadOthers && 2 * SplitMergeRule.Side.of(here).nodes().size() > here.ringMembers().size();
    return new Foreign(
        String.format(
            "this node belongs to ring %s, but node %s at %s belongs to ring %s; correct AITTA_SEEDS, or"
                + " start with an empty AITTA_DATA_DIR",
            here.ring(), there.node(), there.at(), there.ring()),
        isWeaker(here, there) && !serves && seeds.contains(there.configuredAt()));
  }

  /**
   * Returns why this node must stop serving, if a node with another ring counts it as a member.
   * That ring had a member with this node's id at this node's address, so this node has lost its
   * disk and helped to create a second cluster.
   *
   * <p>If each ring counts the other node, an old data directory has come back. Only the weaker
   * side stops then, so that a single forgotten disk cannot stop a cluster that was rebuilt on
   * purpose.
   *
   * @param missing the id of the member that {@code there} looks for at this node's configured
   *     address, or empty
   */
  public static Optional<String> secondCluster(NodeStatus here, NodeStatus there, String missing) {
    boolean counted =
        missing.equals(here.node().value())
            && here.hasRing()
            && !here.ring().equals(there.ring())
            && here.compat().cluster().equals(there.compat().cluster());
    boolean mutual = here.ringMembers().contains(there.node());
    if (!counted || mutual && !isWeaker(here, there)) {
      return Optional.empty();
    }
    return Optional.of(
        String.format(
            "there are two clusters: this node's data belongs to ring %1$s, but node %2$s"
                + " at %3$s counts %4$s as a member of ring %5$s. To rejoin ring %5$s, move this"
                + " node's data aside, and start it with an empty AITTA_DATA_DIR and"
                + " AITTA_INITIAL_NODES=0",
            here.ring(), there.node(), there.at(), here.node(), there.ring()));
  }

  /** Returns whether {@code here} has fewer running nodes, or as many and the younger ring. */
  private static boolean isWeaker(NodeStatus here, NodeStatus there) {
    int size =
        Integer.compare(
            SplitMergeRule.Side.of(here).nodes().size(),
            SplitMergeRule.Side.of(there).nodes().size());
    return size < 0 || size == 0 && here.ring().compareTo(there.ring()) > 0;
  }
}
