package aitta.simulation.check;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.Ring;
import aitta.core.version.Context;
import aitta.core.version.HybridTime;
import aitta.core.version.Siblings;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Verifies that an acknowledged write has w copies on disk. This class tracks where hints were
 * sent, so that it can tell whether an {@link Exemption} explains a missing copy.
 */
public final class CopiesOnDisk {
  private static final long SAMPLE_NANOS = 100_000_000;

  /** Time within which a hint is delivered if its target is reachable. */
  private static final long DELIVERY_NANOS = 2_500_000_000L;

  private record Hint(SimulatedNode holder, Key key, Collection<NodeId> targets, Context context) {}

  private final SimulatedCluster cluster;
  private final List<Hint> hints = new ArrayList<>();

  public CopiesOnDisk(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  public void hinted(SimulatedNode holder, Key key, Collection<NodeId> targets, Siblings siblings) {
    hints.add(new Hint(holder, key, targets, siblings.context()));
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
                Collectors.partitioningBy(
                    node ->
                        !node.isAbsent()
                            && !cluster.lostDisks().contains(node.disk())
                            && node.disk().holds(key, done.dot(), !write.strict())));
    List<NodeId> holders = byCopy.get(true).stream().map(node -> node.id).toList();
    List<Exemption> reasons = new ArrayList<>(); // one for each copy that is allowed to be missing
    if (holders.size() < w) {
      reasons.addAll(
          Collections.nCopies(cluster.lostDisks().copiesOf(key, done.dot()), Exemption.LOST_COPY));
      for (SimulatedNode node : byCopy.get(false)) {
        if (ownersBefore.contains(node)
            && !cluster.ownersOf(key).contains(node)
            && !cluster.lostDisks().contains(node.disk())) {
          reasons.add(Exemption.FORMER_OWNER);
        } else if (!write.strict()) {
          whyHintIsGone(node, key, done, sentNanos).ifPresent(reasons::add);
        }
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

  private Optional<Exemption> whyHintIsGone(
      SimulatedNode holder, Key key, Outcome.WriteDone done, long sentNanos) {
    List<NodeId> targets =
        hints.stream()
            .filter(
                hint ->
                    hint.holder() == holder
                        && hint.key().equals(key)
                        && hint.context().covers(done.dot()))
            .flatMap(hint -> hint.targets().stream())
            .toList();
    if (targets.isEmpty()) {
      return Optional.empty();
    }
    Ring ring = cluster.ring();
    List<NodeId> owners = cluster.decidedSets().newest(key.range(SimulatedCluster.RANGES)).owners();
    if (holder.isAbsent()
        || ring.isLeaving(holder.id)
        || !owners.containsAll(targets)
        || !ring.members().keySet().containsAll(targets)) {
      return Optional.of(Exemption.REROUTED_HINT);
    }
    long expiry =
        HybridTime.millis(done.siblings().highestTimestamp()) + cluster.hintMaxAge().toMillis();
    // The clock of the node with the hint may have jumped forward and back during the write.
    boolean hasExpired =
        LongStream.iterate(cluster.timeline().now(), at -> at >= sentNanos, at -> at - SAMPLE_NANOS)
            .anyMatch(at -> holder.wallMillisAt(at) > expiry);
    return hasExpired ? Optional.of(Exemption.EXPIRED_HINT) : Optional.empty();
  }
}
