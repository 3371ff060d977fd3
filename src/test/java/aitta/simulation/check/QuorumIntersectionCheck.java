package aitta.simulation.check;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.simulation.cluster.NodeState;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.disk.SimulatedDisk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks throughout a run that quorums intersect. Any quorum of owners that could serve a strict
 * read, in an old or a current replica set, must have every version that a strict quorum
 * acknowledged. This class also checks that each such version stays on a quorum of disks.
 */
public final class QuorumIntersectionCheck {
  private record KeyVersion(Key key, Dot dot) {}

  private final SimulatedCluster cluster;
  private final WriteLedger ledger;
  private final Map<KeyVersion, Integer> least =
      new HashMap<>(); // smallest quorum size since the write

  public QuorumIntersectionCheck(SimulatedCluster cluster, WriteLedger ledger) {
    this.cluster = cluster;
    this.ledger = ledger;
  }

  public void checkAll() {
    if (cluster.changesOwners()) {
      ledger.keys().forEach(this::check);
    }
  }

  /** Checks quorum intersection for all keys of a range. */
  public void check(int range) {
    for (Key key : ledger.keys()) {
      if (key.range(SimulatedCluster.RANGES) == range) {
        check(key);
      }
    }
  }

  public void check(Key key) {
    List<Dot> acknowledged = ledger.strictlyAcknowledged(key);
    if (acknowledged.isEmpty()) {
      return;
    }
    int range = key.range(SimulatedCluster.RANGES);
    Map<NodeId, Context> known = new HashMap<>();
    // The owners that have caught up, grouped by the replica set that each one knows.
    Map<ReplicaSet, List<NodeId>> caughtUp = new HashMap<>();
    List<SimulatedDisk> closed = new ArrayList<>(); // disks of nodes that are down or recovering
    for (SimulatedNode node : cluster.nodes()) {
      NodeState state = node.isUp() && node.process().hasStarted() ? node.process().state() : null;
      if (state != null && state.statistics().of(range).isPresent()) {
        known.put(node.id, state.held(key).context());
        ReplicaSet replicaSet = state.replicaSetOfReplica(range);
        if (replicaSet.isOwner(node.id) && state.isCaughtUp(range) && !state.isSealed(range)) {
          caughtUp.computeIfAbsent(replicaSet, l -> new ArrayList<>()).add(node.id);
        }
      } else if (!node.isAbsent() && (state == null || state.hasReplica(range))) {
        closed.add(node.disk());
      }
    }
    int now = cluster.decidedSets().newest(range).n() / 2 + 1;
    for (Dot dot : acknowledged) {
      caughtUp.forEach(
          (replicaSet, answering) -> requireOverlap(key, dot, replicaSet, answering, known));
      // Use the smallest quorum size since the write, because newly added owners need time to catch
      // up.
      int quorum =
          Math.min(
              least.merge(new KeyVersion(key, dot), now, Math::min), ledger.quorumOf(key, dot));
      long running = known.values().stream().filter(has -> has.covers(dot)).count();
      long holders =
          running >= quorum
              ? running
              : running + closed.stream().filter(disk -> disk.holds(key, dot, false)).count();
      cluster
          .audit()
          .require(
              Check.COPIES_KEPT,
              holders >= quorum
                  || isCollected(key, dot)
                  || cluster
                      .audit()
                      .exempts(
                          Exemption.LOST_COPY,
                          holders + cluster.lostDisks().copiesOf(key, dot) >= quorum),
              () ->
                  "%s of %s was acknowledged by %d nodes, but only %d have it on disk"
                      .formatted(dot, key, quorum, holders));
    }
  }

  /**
   * Checks that every majority of one replica set has the version. Only owners that know the same
   * replica set can form a quorum, so each replica set is checked separately.
   */
  private void requireOverlap(
      Key key, Dot dot, ReplicaSet replicaSet, List<NodeId> answering, Map<NodeId, Context> known) {
    List<NodeId> unaware = answering.stream().filter(node -> !known.get(node).covers(dot)).toList();
    Audit audit = cluster.audit();
    audit.require(
        Check.QUORUM_OVERLAP,
        unaware.size() <= replicaSet.n() / 2
            || isCollected(key, dot)
            || !ledger.wasStrictlyAcknowledged(key, dot, Long.MAX_VALUE),
        () ->
            "%s of %s was acknowledged, but %s of %s could serve a strict read without it"
                .formatted(dot, key, unaware, replicaSet));
  }

  private boolean isCollected(Key key, Dot dot) {
    return cluster.audit().exempts(Exemption.COLLECTED_VERSION, ledger.isCollected(key, dot));
  }
}
