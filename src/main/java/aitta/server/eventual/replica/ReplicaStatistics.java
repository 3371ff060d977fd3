package aitta.server.eventual.replica;

import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.persistence.state.table.TableId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** State and statistics of a node's replicas. Written by the replicas, read by any thread. */
public final class ReplicaStatistics {
  /**
   * State of one replica after its last write or verdict.
   *
   * @param table table of its rows
   * @param seqNrToVerify event number to confirm, see {@link RecoveryTracker}
   * @param replicaSet newest replica set that it knows
   * @param sealed whether it has accepted a successor of that replica set
   * @param canVerifyPeer whether it can confirm the other owner although it is catching up
   * @param predecessor former owner that has all it may lack; null for none
   */
  public record ReplicaSummary(
      TableId table,
      RangeStatistics statistics,
      ReplicaStatus status,
      RecoveryState recovery,
      long seqNrToVerify,
      ReplicaSet replicaSet,
      boolean sealed,
      boolean canVerifyPeer,
      NodeId predecessor) {
    /** Returns the replica incarnation, a random number drawn when the replica was made. */
    public long incarnation() {
      return status.incarnation();
    }
  }

  private final Map<Integer, ReplicaSummary> ready = new ConcurrentHashMap<>();

  void put(int range, ReplicaSummary replica) {
    ready.put(range, replica);
  }

  /** Withdraws the state of a table's replica, unless another table has taken its place. */
  void remove(TableId table) {
    ready.computeIfPresent(
        table.range(), (range, known) -> known.table().equals(table) ? null : known);
  }

  /** Returns the number of replicas that have read their data and answer. */
  public int readyRanges() {
    return ready.size();
  }

  /** Returns the state of a replica; empty while it is reading its data. */
  public Optional<ReplicaSummary> of(int range) {
    return Optional.ofNullable(ready.get(range));
  }

  /** Whether the replica of a range has accepted a next replica set that is not yet decided. */
  public boolean isSealed(int range) {
    return of(range).filter(ReplicaSummary::sealed).isPresent();
  }

  /**
   * Returns the table from which a range can be listed; null if there is none. A replica that is
   * catching up may lack keys, and one that is no longer an owner's gets no writes.
   */
  public TableId tableOf(int range, NodeId owner) {
    ReplicaSummary replica = ready.get(range);
    boolean shown =
        replica != null
            && replica.recovery() != RecoveryState.CATCHING_UP
            && replica.replicaSet().isOwner(owner);
    return shown ? replica.table() : null;
  }

  /** Returns the number of caught-up replicas. */
  public int caughtUpRanges() {
    return (int)
        ready.values().stream()
            .filter(replica -> replica.recovery() == RecoveryState.CAUGHT_UP)
            .count();
  }

  /**
   * Returns the number of caught-up replicas of ranges that {@code owner} owns, as far as they
   * know.
   */
  public int caughtUpRangesOf(NodeId owner) {
    return (int)
        ready.values().stream()
            .filter(
                replica ->
                    replica.recovery() == RecoveryState.CAUGHT_UP
                        && replica.replicaSet().isOwner(owner))
            .count();
  }

  public RangeStatistics total() {
    return ready.values().stream()
        .map(ReplicaSummary::statistics)
        .reduce(RangeStatistics.NONE, RangeStatistics::plus);
  }
}
