package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks during a run that quorums overlap. Any quorum of owners that could answer a strict read,
 * in any epoch, must know every version that a strict quorum acknowledged. Also checks that as many
 * disks still have it as acknowledged it.
 */
final class QuorumWatch {
  private final SimulatedCluster cluster;
  private final WriteLedger ledger;
  private final Map<Dot, Integer> least =
      new HashMap<>(); // smallest quorum since the version exists
  private boolean over;

  QuorumWatch(SimulatedCluster cluster, WriteLedger ledger) {
    this.cluster = cluster;
    this.ledger = ledger;
  }

  /** Ends the checks, after an operator has accepted the loss of data. */
  void lossIsAccepted() {
    over = true;
  }

  void lookAtAll() {
    if (cluster.isMoving()) {
      ledger.keys().forEach(this::look);
    }
  }

  /** Checks the keys of a range. */
  void look(int range) {
    for (Key key : ledger.keys()) {
      if (key.range(SimulatedCluster.RANGES) == range) {
        look(key);
      }
    }
  }

  void look(Key key) {
    List<Dot> sure = ledger.sure(key);
    if (over || sure.isEmpty()) {
      return;
    }
    int range = key.range(SimulatedCluster.RANGES);
    Map<NodeId, Context> known = new HashMap<>();
    Map<ReplicaSet, List<NodeId>> caughtUp =
        new HashMap<>(); // by the replica set in whose epoch they answer
    int unknown = 0;
    for (SimulatedNode node : cluster.nodes()) {
      NodeState state = node.isUp() && node.process().hasStarted() ? node.process().state() : null;
      if (state != null && state.statistics().of(range).isPresent()) {
        known.put(node.id, state.held(key).context());
        ReplicaSet replicaSet = state.replicaSetOfReplica(range);
        if (replicaSet.isOwner(node.id) && state.isCaughtUp(range) && !state.isSealed(range)) {
          caughtUp.computeIfAbsent(replicaSet, l -> new ArrayList<>()).add(node.id);
        }
      } else if (!node.isAbsent() && (state == null || state.hasReplica(range))) {
        unknown++; // the node is down or recovering
      }
    }
    int now = cluster.decidedSets().newest(range).n() / 2 + 1;
    for (Dot dot : sure) {
      caughtUp.forEach(
          (replicaSet, answering) -> requireOverlap(key, dot, replicaSet, answering, known));
      // After a forced reconfiguration to fewer owners, more have it only once they caught up.
      int quorum = least.merge(dot, now, Math::min);
      long holders = unknown + known.values().stream().filter(has -> has.covers(dot)).count();
      if (!ledger.isDiskLost() && holders < Math.min(quorum, ledger.quorumOf(key, dot))) {
        cluster.wrong(
            dot
                + " of "
                + key
                + " was acknowledged by more nodes than the "
                + holders
                + " that have it on disk");
      }
    }
  }

  /** Checks one replica set: only its owners in the same epoch answer together. */
  private void requireOverlap(
      Key key, Dot dot, ReplicaSet replicaSet, List<NodeId> answering, Map<NodeId, Context> known) {
    List<NodeId> unaware = answering.stream().filter(node -> !known.get(node).covers(dot)).toList();
    if (unaware.size() > replicaSet.n() / 2) {
      cluster.wrong(
          dot
              + " of "
              + key
              + " was acknowledged, and "
              + unaware
              + " of "
              + replicaSet
              + " could answer without it");
    }
  }
}
