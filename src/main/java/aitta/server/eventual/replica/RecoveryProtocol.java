package aitta.server.eventual.replica;

import aitta.core.model.NodeId;
import aitta.server.eventual.replica.PeerPositions.PeerPosition;
import aitta.server.eventual.replica.RangeReplica.Command;
import aitta.server.eventual.replica.RangeReplica.Event;
import aitta.server.eventual.replica.table.Completeness;
import aitta.server.eventual.replica.table.RecoverySources;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.persistence.state.table.Holes;
import java.util.Map;

/** The commands and events with which a {@link RangeReplica} detects lost writes and catches up. */
public interface RecoveryProtocol {
  /**
   * Changes the replica's {@link RecoveryState}. The command is ignored if the replica's
   * incarnation has changed, because the verdict then concerns data that the replica may no longer
   * have.
   */
  record ApplyVerdict(Verdict verdict, long incarnation) implements Command {}

  /**
   * The result of checking a restarted replica for lost writes, or of repairing a replica that has
   * lost writes.
   */
  enum Verdict {
    /**
     * No other owner has seen the replica at a higher sequence number, so it has lost no writes.
     */
    CONFIRMED,
    /** Another owner has seen the replica at a higher sequence number, so it has lost writes. */
    DENIED,
    /** The replica has received the data of enough caught-up owners. */
    CAUGHT_UP,
    /** An operator accepts that writes may be lost. */
    LOSS_ACCEPTED
  }

  /**
   * Reports that the replica has the data of the reachable owners, although too few of them are
   * caught up. That can be enough for a replica that has lost only some keys to disk corruption.
   *
   * @param withoutQuorum the rows that too few of the other owners have intact
   */
  record Gathered(long incarnation, Holes withoutQuorum) implements Command {}

  /** Merges the next batch of these rows from the {@link OutdatedTables}. The sender repeats it. */
  record MergeOutdated(long incarnation, Holes withoutQuorum) implements Command {}

  /**
   * Persists the incarnations (random ids) of the other owners' replicas immediately if any of them
   * has changed. Otherwise, they would be persisted only with the next write.
   */
  enum SaveIncarnations implements Command {
    INSTANCE
  }

  /** The replica was created, fell behind, or caught up; see {@link RecoveryTracker}. */
  record RecoveryStateChanged(
      long incarnation,
      long unverifiedSeqNr,
      Completeness completeness,
      RecoverySources sources,
      String directoryId)
      implements Event {}

  /**
   * The replica learned the sequence numbers of the other owners' replicas; see {@link
   * PeerPositions}.
   */
  record PeerPositionsRecorded(Map<NodeId, PeerPosition> peerPositions) implements Event {}
}
