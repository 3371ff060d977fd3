package aitta.server.eventual.replica;

import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Dot;
import aitta.server.eventual.replica.RangeReplica.RecoveryStateChanged;
import aitta.server.eventual.replica.table.Completeness;
import aitta.server.eventual.replica.table.Completeness.Partial;
import aitta.server.eventual.replica.table.RecoverySources;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.eventual.replica.table.ReplicaTable;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a replica's {@link RecoveryState}, incarnation and {@link RecoverySources}. Changes are
 * persisted by the next flush. Only the {@link RangeReplica} uses this object.
 *
 * <p>A replica that was caught up before a restart is unverified until the other owners confirm
 * that they never saw it at a higher sequence number. It takes writes meanwhile. Suppose B saw A at
 * event 90, but A restarts at 80, writes up to 95, and restarts again. A must still present 80, or
 * B would confirm it. An unverified replica therefore persists the 80 with its first new event.
 */
final class RecoveryTracker {
  private static final long VERIFIED = 0;

  private final ReplicaSetup setup;
  private final PendingBatch pending;
  private final long seqNrToVerify;
  private ReplicaSet replicaSet;
  private RecoveryState recovery;
  private long incarnation;
  private Completeness completeness;
  private RecoverySources sources;
  private boolean awaitsVerdict;
  private boolean isCaughtUpOnceDurable;
  private RecoveryStateChanged saved;

  /**
   * @param origin how the table came to be; only matters if {@code state} is empty
   * @param replicaSet the newest known replica set of the range
   */
  RecoveryTracker(
      ReplicaSetup setup,
      ReplicaTable table,
      PendingBatch pending,
      RangeReplica.State state,
      ReplicaTables.Origin origin,
      ReplicaSet replicaSet) {
    this.setup = setup;
    this.pending = pending;
    this.replicaSet = replicaSet;
    seqNrToVerify = state.unverifiedSeqNr() == VERIFIED ? table.seqNr() : state.unverifiedSeqNr();
    incarnation = state.incarnation();
    completeness = table.completeness();
    sources = table.recoverySources(setup.directory().id());
    saved = event(state.unverifiedSeqNr());
    if (state.isEmpty() && origin.fresh()) {
      recovery = RecoveryState.CAUGHT_UP;
      incarnation = Dot.drawWriter(setup.random());
      recordCaughtUp();
    } else if (state.isEmpty()) {
      completeness = origin.salvaged() ? Partial.MAY_HAVE_OLD_DATA : Partial.ONLY_NEW_WRITES;
      startCatchingUp();
    } else if (wasCaughtUpHere()) {
      recovery = RecoveryState.UNVERIFIED;
      awaitsVerdict = true;
    } else {
      startCatchingUp();
    }
    updateSources();
  }

  /**
   * Returns whether the replica was caught up when it was last used, in this directory or in the
   * one that this is a copy of. A forced reconfiguration since then voids that.
   */
  private boolean wasCaughtUpHere() {
    return completeness instanceof Completeness.CaughtUp was
        && (was.directoryId().equals(setup.directory().id())
            || setup.directory().isCopied().getAsBoolean())
        && (was.epoch() >= replicaSet.epoch() || !setup.ownership().isForced().test(replicaSet));
  }

  private void recordCaughtUp() {
    completeness = new Completeness.CaughtUp(setup.directory().id(), replicaSet.epoch());
    pending.markChanged();
  }

  /**
   * Draws a new incarnation, so that the positions that others know of the old one do not count.
   */
  private void startCatchingUp() {
    recovery = RecoveryState.CATCHING_UP;
    isCaughtUpOnceDurable = false;
    awaitsVerdict = false;
    incarnation = Dot.drawWriter(setup.random());
    completeness = hasOnlyNewWrites() ? Partial.ONLY_NEW_WRITES : Partial.MAY_HAVE_OLD_DATA;
    pending.markChanged();
  }

  long incarnation() {
    return incarnation;
  }

  /**
   * Returns the incarnation for messages to peers, or 0 while the replica is unverified, so that
   * they record no position. In the example above, B must remember 90 and not 95.
   */
  long incarnationForPeers() {
    return recovery == RecoveryState.UNVERIFIED ? 0 : incarnation;
  }

  /** Returns the sequence number that the other owners are asked to confirm. */
  long seqNrToVerify() {
    return seqNrToVerify;
  }

  RecoveryState recovery() {
    return recovery;
  }

  boolean isCaughtUp() {
    return recovery == RecoveryState.CAUGHT_UP;
  }

  void apply(RangeReplica.Verdict verdict) {
    switch (verdict) {
      case CONFIRMED -> {
        if (awaitsVerdict && saved.unverifiedSeqNr() != VERIFIED) {
          recordCaughtUp();
        }
        awaitsVerdict = false;
        finishVerification();
      }
      case DENIED -> {
        if (recovery == RecoveryState.UNVERIFIED && !isCaughtUpOnceDurable) {
          startCatchingUp();
        }
      }
      case CAUGHT_UP, LOSS_ACCEPTED -> {
        if (!isCaughtUp() && !isCaughtUpOnceDurable) {
          isCaughtUpOnceDurable = true;
          awaitsVerdict = false;
          sources = RecoverySources.NONE;
          recordCaughtUp();
        }
      }
    }
  }

  /**
   * A confirmed replica is caught up once its old position is gone from the disk. Otherwise it
   * would present that position after a restart, and be denied although it has lost nothing.
   */
  private void finishVerification() {
    if (recovery == RecoveryState.UNVERIFIED
        && !awaitsVerdict
        && saved.unverifiedSeqNr() == VERIFIED) {
      recovery = RecoveryState.CAUGHT_UP;
    }
  }

  /** Returns the event for what has changed since the last call. The caller must persist it. */
  Optional<RecoveryStateChanged> takeChange() {
    RecoveryStateChanged current = event(awaitsVerdict ? seqNrToVerify : VERIFIED);
    boolean hasChanged = !current.equals(saved);
    saved = current;
    return hasChanged ? Optional.of(current) : Optional.empty();
  }

  private RecoveryStateChanged event(long unverifiedSeqNr) {
    return new RecoveryStateChanged(
        incarnation, unverifiedSeqNr, completeness, sources, setup.directory().id());
  }

  /** Completes the transitions that were waiting for the pending batch to become durable. */
  void persisted() {
    finishVerification();
    if (isCaughtUpOnceDurable) {
      isCaughtUpOnceDurable = false;
      recovery = RecoveryState.CAUGHT_UP;
    }
  }

  /**
   * Adopts a new replica set. A forced one means that a quorum of the earlier owners is gone for
   * good, perhaps with acknowledged writes. This replica then does not count until an operator
   * accepts the loss.
   */
  void learn(ReplicaSet next, boolean isForced) {
    replicaSet = next;
    if (isForced && (recovery != RecoveryState.CATCHING_UP || isCaughtUpOnceDurable)) {
      startCatchingUp();
    }
    updateSources();
  }

  private void updateSources() {
    boolean isCatchingUp = recovery == RecoveryState.CATCHING_UP && !isCaughtUpOnceDurable;
    RecoverySources next =
        isCatchingUp ? sources.under(replicaSet, setup.self()) : RecoverySources.NONE;
    if (!next.equals(sources)) {
      sources = next;
      pending.markChanged();
    }
  }

  /** Returns whether this replica can confirm the other owner although it is catching up. */
  boolean canVerifyPeer() {
    return sources.canVerifyPeer(replicaSet);
  }

  /** See {@link RecoverySources#predecessor}. */
  @Nullable NodeId predecessor() {
    return sources.predecessor(replicaSet, setup.self());
  }

  /** Must be called before siblings from an exchange or a handoff are stored, which may be old. */
  void beforeRepair() {
    if (hasOnlyNewWrites()) {
      completeness = Partial.MAY_HAVE_OLD_DATA;
      pending.markChanged();
    }
  }

  /** See {@link Partial#ONLY_NEW_WRITES}. */
  boolean hasOnlyNewWrites() {
    return completeness == Partial.ONLY_NEW_WRITES;
  }
}
