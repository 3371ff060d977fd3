package aitta.server.eventual.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Dot;
import aitta.server.eventual.replica.table.RecoverySources;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.eventual.replica.table.ReplicaMetadata;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;

/**
 * Tracks a replica's {@link RecoveryState}, incarnation and {@link RecoverySources}. Changes are
 * written with the replica's next event. Used by one thread.
 *
 * <p>The <em>caught-up row</em> says in which data directory, and under which epoch, the replica
 * was caught up. A restarted replica with that row is unverified; one without it is catching up.
 */
final class RecoveryTracker {
  /** Caught-up row while {@link #hasOnlyNewWrites}: an empty id, which no directory has. */
  private static final byte[] ONLY_NEW_WRITES = new byte[0];

  private static final String BEFORE_EPOCH = "@";

  private final ReplicaSetup shared;
  private final ReplicaState state;
  private RecoveryState recovery;
  private long incarnation;
  private RecoverySources sources;
  private boolean isCaughtUpOnceWritten; // once the caught-up row is on disk
  private long caughtUpAfterBatch; // number of a batch
  private boolean hasOnlyNewWrites; // made empty, and has taken only new writes since
  private final UnverifiedPosition unverified;
  private ReplicaSet replicaSet; // the newest that is known

  /**
   * @param saved metadata from the replica's last event
   * @param last number of that event; 0 for none
   * @param origin origin of the table, if it has no event yet
   * @param replicaSet newest known replica set of the range
   */
  RecoveryTracker(
      TableId table,
      ReplicaSetup shared,
      ReplicaState state,
      ReplicaMetadata saved,
      long last,
      ReplicaTables.Origin origin,
      ReplicaSet replicaSet) {
    this.shared = shared;
    this.state = state;
    this.replicaSet = replicaSet;
    unverified = new UnverifiedPosition(saved.unverifiedSeqNr(), last);
    boolean isNew = saved.incarnation() == 0;
    incarnation = isNew ? Dot.drawWriter(shared.random()) : saved.incarnation();
    if (isNew) {
      recovery = origin.fresh() ? RecoveryState.CAUGHT_UP : RecoveryState.CATCHING_UP;
      hasOnlyNewWrites = !origin.fresh() && !origin.salvaged();
      writeCaughtUpRow(origin.fresh() ? caughtUpRow() : hasOnlyNewWrites ? ONLY_NEW_WRITES : null);
    } else {
      recovery = RecoveryState.UNVERIFIED;
      byte[] row = shared.store().get(table, RowNames.CAUGHT_UP_IN);
      hasOnlyNewWrites = row != null && row.length == 0;
      if (!wasCaughtUpHere(row)) {
        startCatchingUp();
      }
    }
    if (recovery != RecoveryState.UNVERIFIED) {
      unverified.close();
    }
    sources =
        RecoverySources.decode(
            shared.store().get(table, RowNames.RECOVERY_SOURCES), shared.directory().id());
    updateSources();
  }

  /** Encodes the directory id and the current epoch. */
  private byte[] caughtUpRow() {
    return (shared.directory().id() + BEFORE_EPOCH + replicaSet.epoch()).getBytes(UTF_8);
  }

  /**
   * Whether the replica was caught up when it was last used, in this directory or in the one that
   * this is a copy of. What was before a forced reconfiguration does not count.
   */
  private boolean wasCaughtUpHere(byte[] row) {
    String[] idAndEpoch =
        new String(row == null ? ONLY_NEW_WRITES : row, UTF_8).split(BEFORE_EPOCH);
    int since = idAndEpoch.length == 1 ? 0 : Integer.parseInt(idAndEpoch[1]);
    boolean isCopy = shared.directory().isCopied().getAsBoolean() && !idAndEpoch[0].isEmpty();
    return (idAndEpoch[0].equals(shared.directory().id()) || isCopy)
        && (since >= replicaSet.epoch() || !shared.ownership().isForced().test(replicaSet));
  }

  private void writeCaughtUpRow(byte[] row) {
    state.alsoWrite(new RowChange(RowNames.CAUGHT_UP_IN, row));
  }

  /**
   * Starts catching up, under a new incarnation: positions that others know of the old one no
   * longer count.
   */
  private void startCatchingUp() {
    recovery = RecoveryState.CATCHING_UP;
    isCaughtUpOnceWritten = false;
    unverified.close();
    incarnation = Dot.drawWriter(shared.random());
    writeCaughtUpRow(hasOnlyNewWrites ? ONLY_NEW_WRITES : null);
  }

  long incarnation() {
    return incarnation;
  }

  /**
   * Returns the incarnation for messages to peers; 0 while unverified, so that they record no
   * position. Say A has lost events 81 to 90 and writes new ones up to 95: B must remember 90 to
   * find that out, not 95.
   */
  long incarnationForPeers() {
    return recovery == RecoveryState.UNVERIFIED ? 0 : incarnation;
  }

  RecoveryState recovery() {
    return recovery;
  }

  boolean isCaughtUp() {
    return recovery == RecoveryState.CAUGHT_UP;
  }

  /** Applies a verdict of the other owners or of an operator. */
  void judge(RangeReplica.Verdict verdict) {
    switch (verdict) {
      case CONFIRMED:
        if (recovery == RecoveryState.UNVERIFIED) {
          confirm();
        }
        break;
      case DENIED:
        if (recovery == RecoveryState.UNVERIFIED && !isCaughtUpOnceWritten) {
          startCatchingUp();
        }
        break;
      default: // caught up, or a loss was accepted
        if (recovery != RecoveryState.CAUGHT_UP && !isCaughtUpOnceWritten) {
          isCaughtUpOnceWritten = true;
          caughtUpAfterBatch = state.lastBatch();
          unverified.close();
          hasOnlyNewWrites = false;
          state.alsoWrite(new RowChange(RowNames.CAUGHT_UP_IN, caughtUpRow()));
          sources = RecoverySources.NONE;
          state.alsoWrite(sources.row(shared.directory().id()));
        }
    }
  }

  private void setSources(RecoverySources next) {
    if (!next.equals(sources)) {
      sources = next;
      state.alsoWrite(sources.row(shared.directory().id()));
    }
  }

  /**
   * Takes the confirmation of the other owners. The replica is caught up only once an event without
   * the {@link UnverifiedPosition} is on disk. Else a restart would present the old position again,
   * and be denied though nothing is lost.
   */
  private void confirm() {
    if (unverified.awaitsVerdict() && unverified.isInLastEvent()) {
      writeCaughtUpRow(caughtUpRow()); // unchanged; causes an event without the position
    }
    unverified.close();
    finishConfirmation();
  }

  private void finishConfirmation() {
    if (recovery == RecoveryState.UNVERIFIED
        && !unverified.awaitsVerdict()
        && !unverified.isInLastEvent()) {
      recovery = RecoveryState.CAUGHT_UP;
    }
  }

  /** Returns the event number that others are to confirm. */
  long seqNrToVerify() {
    return unverified.seqNr();
  }

  /** Returns what the next event stores of the {@link UnverifiedPosition}. */
  long unverifiedSeqNrToWrite() {
    return unverified.toWrite();
  }

  /** Reports that the event with this position and batch is on disk. */
  void written(long unverifiedSeqNr, ReplicaState.Batch batch) {
    unverified.written(unverifiedSeqNr);
    finishConfirmation();
    if (isCaughtUpOnceWritten && batch.number() > caughtUpAfterBatch && batch.recordsCaughtUp()) {
      isCaughtUpOnceWritten = false;
      recovery = RecoveryState.CAUGHT_UP;
    }
  }

  /**
   * Takes a new replica set. A forced one means that a quorum of the earlier owners is gone for
   * good, perhaps with acknowledged writes. Then this replica does not count until an operator
   * accepts the loss.
   */
  void learn(ReplicaSet next, boolean isForced) {
    replicaSet = next;
    if (isForced && (recovery != RecoveryState.CATCHING_UP || isCaughtUpOnceWritten)) {
      startCatchingUp();
      state.renewWriter(Dot.drawWriter(shared.random())); // SentSiblings are forgotten
    }
    updateSources();
  }

  private void updateSources() {
    boolean isCatchingUp = recovery == RecoveryState.CATCHING_UP && !isCaughtUpOnceWritten;
    setSources(isCatchingUp ? sources.under(replicaSet, shared.self()) : RecoverySources.NONE);
  }

  /** Whether this replica can confirm the other owner although it is catching up. */
  boolean canVerifyPeer() {
    return sources.canVerifyPeer(replicaSet);
  }

  /** See {@link RecoverySources#predecessor}. */
  NodeId predecessor() {
    return sources.predecessor(replicaSet, shared.self());
  }

  /**
   * To be called before siblings from an exchange or a handoff are stored. They may be older than
   * this replica, so {@link #hasOnlyNewWrites} ends.
   */
  void beforeRepair() {
    if (hasOnlyNewWrites) {
      hasOnlyNewWrites = false;
      writeCaughtUpRow(null); // in the event that has the first of these data
    }
  }

  /**
   * Whether the replica has only writes from after its creation. Then it has nothing that an
   * earlier tombstone collection deleted.
   */
  boolean hasOnlyNewWrites() {
    return hasOnlyNewWrites;
  }

  /** Stores with the next event that the replica still has only new writes. */
  void recordOnlyNewWrites() {
    writeCaughtUpRow(ONLY_NEW_WRITES);
  }
}
