package aitta.simulation.check;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.Ring;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.server.eventual.hint.HintId;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Verifies that an acknowledged write has w copies on disk. This class tracks which hints were
 * deleted, so that it can tell whether an {@link Exemption} explains a missing copy.
 */
public final class CopiesOnDisk {
  /** Time within which a hint is delivered if its target is reachable. */
  private static final long DELIVERY_NANOS = 2_500_000_000L;

  private record DeletedHint(SimulatedNode holder, HintId id, Context history) {}

  private final SimulatedCluster cluster;
  private final List<DeletedHint> deletedHints = new ArrayList<>();

  public CopiesOnDisk(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** Records a hint that {@code holder} is about to delete from its disk. */
  public void deletesHint(SimulatedNode holder, HintId hint) {
    deletedHints.add(new DeletedHint(holder, hint, holder.disk().historyOf(hint)));
  }

  /**
   * Checks the copies of a write at the moment of its acknowledgement. A sloppy write is checked
   * again later, since delivering its hints must not reduce the number of copies.
   *
   * @param sentNanos when the client sent the write
   * @param ownersBefore the owners of the key at that time
   */
  public void check(
      Request.Write write,
      Outcome.WriteDone done,
      long sentNanos,
      List<SimulatedNode> ownersBefore) {
    require(Check.COPIES_ON_DISK, write, done, sentNanos, ownersBefore);
    if (!write.strict()) {
      cluster
          .timeline()
          .after(
              DELIVERY_NANOS,
              () -> require(Check.COPIES_KEPT, write, done, sentNanos, ownersBefore));
    }
  }

  private void require(
      Check check,
      Request.Write write,
      Outcome.WriteDone done,
      long sentNanos,
      List<SimulatedNode> ownersBefore) {
    Key key = write.key();
    int w = cluster.quorums().of(write, done, sentNanos);
    Map<Boolean, List<SimulatedNode>> byCopy =
        cluster.nodes().stream()
            .collect(
                Collectors.partitioningBy(node ->
                    !node.isAbsent()
                        && !cluster.lostDisks().contains(node.disk())
                        && node.disk().holds(key, done.dot(), !write.strict())));
    List<NodeId> holders = byCopy.get(true).stream().map(node -> node.id).toList();
    List<Exemption> reasons = new ArrayList<>(); // one for each copy that is allowed to be missing
    if (holders.size() < w) {
      reasons.addAll(
          Collections.nCopies(cluster.lostDisks().copiesOf(key, done.dot()), Exemption.LOST_COPY));
      Set<NodeId> unserved = new HashSet<>(); // owners whose hints were deleted undelivered
      for (SimulatedNode node : byCopy.get(false)) {
        List<NodeId> targets =
            write.strict() ? List.of() : targetsOfDeletedHints(node, key, done.dot());
        if (ownersBefore.contains(node)
            && !cluster.ownersOf(key).contains(node)
            && !cluster.lostDisks().contains(node.disk())) {
          reasons.add(Exemption.FORMER_OWNER);
        } else if (!targets.isEmpty() && isRerouted(node, key, targets)) {
          reasons.add(Exemption.REROUTED_HINT);
        } else {
          targets.stream()
              .filter(target -> !holders.contains(target) && !unserved.contains(target))
              .findFirst()
              .ifPresent(unserved::add);
        }
      }
      if (holders.size() + reasons.size() > done.n() / 2) {
        reasons.addAll(Collections.nCopies(unserved.size(), Exemption.EXPIRED_HINT));
      }
      reasons.stream()
          .limit(w - holders.size())
          .forEach(reason -> cluster.audit().exempts(reason, true));
    }
    cluster
        .audit()
        .require(
            check,
            holders.size() + reasons.size() >= w
                || cluster
                    .audit()
                    .exempts(
                        Exemption.COLLECTED_VERSION, cluster.ledger().isCollected(key, done.dot())),
            () ->
                "%s of %s was acknowledged with w=%d, but only %s have it on disk"
                    .formatted(done.dot(), key, w, holders));
  }

  private List<NodeId> targetsOfDeletedHints(SimulatedNode holder, Key key, Dot dot) {
    return deletedHints.stream()
        .filter(hint -> hint.holder() == holder && hint.id().key().equals(key))
        .filter(hint -> hint.history().covers(dot))
        .map(hint -> hint.id().target())
        .toList();
  }

  private boolean isRerouted(SimulatedNode holder, Key key, List<NodeId> targets) {
    Ring ring = cluster.ring();
    List<NodeId> owners = cluster.decidedSets().newest(key.range(SimulatedCluster.RANGES)).owners();
    return holder.isAbsent()
        || ring.isLeaving(holder.id)
        || !owners.containsAll(targets)
        || !ring.members().keySet().containsAll(targets);
  }
}
