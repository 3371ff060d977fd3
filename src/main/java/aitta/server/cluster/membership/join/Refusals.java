package aitta.server.cluster.membership.join;

import aitta.core.codec.FeatureLevel;
import aitta.server.cluster.membership.directory.DirectoryClaims;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.cluster.membership.view.NodeStatus;
import aitta.server.support.config.HostPort;
import java.util.List;
import java.util.Optional;

/**
 * Decides from the statuses of two nodes whether they belong together, and which must stop if not.
 */
public final class Refusals {
  private Refusals() {}

  /** Returns whether a node may count {@code peer} as another node of its cluster. */
  public static boolean accepts(NodeStatus own, NodeStatus peer) {
    return !peer.node().equals(own.node())
        && mismatch(own, peer).isEmpty()
        && mismatch(peer, own).isEmpty()
        && !(own.sharesRingWith(peer)
            && (isReplaced(peer, own) || own.removed().containsKey(peer.node())));
  }

  /**
   * Returns why {@code joining} cannot join the cluster of {@code peer}, or an empty string if it
   * can.
   */
  public static String mismatch(NodeStatus joining, NodeStatus peer) {
    List<String> differences = peer.compat().refusals(joining.compat());
    if (!differences.isEmpty()) {
      return String.format(
          "refused by node %s at %s: %s", peer.node(), peer.at(), String.join("; ", differences));
    }
    if (peer.level().number() > joining.roles().level()) {
      return String.format(
          "node %s cannot join the cluster of node %s at %s, which needs %s",
          joining.node(), peer.node(), peer.at(), peer.level().describeRequirement());
    }
    if (!peer.roles().isSupported()) {
      return String.format(
          "node %s cannot run in one cluster with node %s at %s, which runs release 1.x; stop that"
              + " node, or upgrade the whole cluster to release 2.0.0 first",
          joining.node(), peer.node(), peer.at());
    }
    if (joining.hasRing() && peer.hasRing() && !joining.ring().equals(peer.ring())) {
      return String.format(
          "node %s belongs to ring %s, but the cluster of node %s at %s has ring %s; correct"
              + " AITTA_SEEDS, or start with an empty AITTA_DATA_DIR",
          joining.node(), joining.ring(), peer.node(), peer.at(), peer.ring());
    }
    if (!joining.hasRing()
        && peer.roles().foundsAlone()
        && !peer.ringMembers().contains(joining.node())) {
      return String.format(
          "the cluster cannot grow while node %1$s at %2$s is configured to create a"
              + " cluster by itself, because the loss of its disk would then create a second"
              + " cluster; restart %1$s with AITTA_INITIAL_NODES=0, and then start node %3$s"
              + " again",
          peer.node(), peer.at(), joining.node());
    }
    return "";
  }

  /**
   * Returns why one response is enough to stop this node, whether it is starting or serving.
   *
   * @param entry the version of this node's entry in its ring; an older removal has no effect
   */
  public static Optional<ExitReason> byPeer(NodeStatus own, int entry, NodeStatus peer) {
    if (peer.node().equals(own.node())) {
      if (own.serving() && !peer.isEstablished()) {
        return Optional.empty(); // The newcomer stops, even if its directory has the newer claim.
      } else if (keepsId(peer, own)) {
        return Optional.of(ExitReason.idInUse(own.node(), peer.at()));
      }
    }
    if (!own.serving() && isRunningUnsupportedRelease(peer, own)) {
      return Optional.of(ExitReason.refusal(mismatch(own, peer)));
    }
    // A node that has removed itself stops once it has notified the other nodes.
    if (!own.sharesRingWith(peer) || own.removed().containsKey(own.node())) {
      return Optional.empty();
    }
    if (isReplaced(own, peer)) {
      return Optional.of(ExitReason.refusal(DirectoryClaims.overtaken(own.node(), own.ring())));
    }
    if (peer.removed().getOrDefault(own.node(), 0) >= Math.max(1, entry)) {
      return Optional.of(ExitReason.removed(peer.node().value()));
    }
    return peer.level().number() > own.roles().level()
        ? Optional.of(ExitReason.refusal(mismatch(own, peer)))
        : Optional.empty();
  }

  /** Returns whether a node of release 1.x runs in the cluster that this node is about to enter. */
  private static boolean isRunningUnsupportedRelease(NodeStatus peer, NodeStatus own) {
    return !peer.roles().isSupported()
        && peer.isEstablished()
        && (!own.hasRing() || own.sharesRingWith(peer) && !own.removed().containsKey(peer.node()));
  }

  /**
   * Returns the status with which this node responds to a probe of {@code peer}.
   *
   * <p>Of this node and a node of release 1.x, the one that starts later must stop. {@link #byPeer}
   * stops this node. Release 1.x stops only if a node that has joined reports an unknown feature
   * level, so a serving node reports the level that it requires of its peers. That release prints
   * the level and its version, and does not store it.
   */
  public static NodeStatus statusFor(NodeStatus peer, NodeStatus own) {
    return own.serving() && !peer.roles().isSupported() && !peer.isEstablished()
        ? own.asJoinedAt(own.level().join(FeatureLevel.THIRD))
        : own;
  }

  private static boolean isReplaced(NodeStatus node, NodeStatus witness) {
    return node.claims().isOvertakenIn(witness.claims(), node.node(), node.roles().directory());
  }

  /** Decides between two processes with one id, unless the claims of their directories do. */
  private static boolean keepsId(NodeStatus peer, NodeStatus own) {
    if (!own.serving() && peer.isEstablished()) {
      return true;
    }
    boolean isEarlier = peer.roles().startedAtMillis() < own.roles().startedAtMillis();
    if (peer.roles().directory().equals(own.roles().directory())) { // A disk was cloned.
      return peer.roles().start() == own.roles().start()
          ? isEarlier
          : peer.roles().start() > own.roles().start();
    }
    return !own.hasRing() && (peer.hasRing() || isEarlier);
  }

  /**
   * Returns why this node must stop because its seeds belong to another cluster. Call this method
   * only after the node's own cluster has had time to respond, because a seed's address may have
   * been reassigned.
   *
   * <p>A starting node stops unless it has also found its own cluster. A serving node stops only
   * for a stronger ring, and only if it lacks a majority of its own.
   *
   * @param answers the statuses of all peers that currently respond
   */
  public static Optional<ExitReason> bySeeds(
      NodeStatus own, List<HostPort> seeds, List<NodeStatus> answers) {
    boolean isSupported =
        own.serving()
            ? hasMajority(own)
            : answers.stream().anyMatch(peer -> peer.hasRing() && accepts(own, peer));
    return answers.stream()
        .filter(peer -> !isSupported && outranks(peer, own, seeds.indexOf(peer.at())))
        .map(peer -> mismatch(own, peer))
        .filter(reason -> !reason.isEmpty())
        .findFirst()
        .map(ExitReason::refusal);
  }

  /**
   * Returns whether this node must give way if its settings or its ring differ from the peer's.
   *
   * @param seed the peer's position among this node's seeds, or -1
   */
  private static boolean outranks(NodeStatus peer, NodeStatus own, int seed) {
    if (!own.hasRing()) {
      return peer.isEstablished() || seed == 0;
    }
    return peer.isEstablished()
        && seed >= 0
        && (!own.serving() || own.compat().equals(peer.compat()) && isWeaker(own, peer));
  }

  /** A ring that has only ever had one member may have been created by mistake, so it has none. */
  private static boolean hasMajority(NodeStatus own) {
    return (own.ringMembers().size() > 1 || !own.removed().isEmpty())
        && 2 * own.running().size() > own.ringMembers().size();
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
    int size = Integer.compare(here.running().size(), there.running().size());
    return size < 0 || size == 0 && here.ring().compareTo(there.ring()) > 0;
  }
}
