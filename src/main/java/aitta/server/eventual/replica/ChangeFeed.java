package aitta.server.eventual.replica;

import aitta.core.feed.FeedPosition;
import aitta.core.feed.FeedSyncPoint;
import aitta.core.feed.KnownFeedPositions;
import aitta.core.model.Key;
import aitta.core.request.ListEntry;
import aitta.core.request.ListRequest.Show;
import aitta.core.version.ClientView;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.PeerMessage.PeerResponse;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.Changed;
import aitta.server.eventual.replica.table.ReplicaTable;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowScan;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Serves change feeds from a replica's change index. This class also maintains the {@link
 * KnownFeedPositions}, which let the replica resume a cursor that was issued by another owner or
 * before a restart.
 *
 * <p>Not thread-safe. The {@link RangeReplica} creates a new instance each time it starts.
 */
final class ChangeFeed {
  /**
   * The maximum number of index entries scanned for one response. The scan blocks the replica's
   * other requests.
   */
  private static final int MAX_EXAMINED = 512;

  private static final long COMPARISON_INTERVAL_NANOS = 1_000_000_000;

  private final ReplicaSetup setup;
  private final ReplicaTable table;
  private final PendingBatch pending;
  private final ReplicaEpoch epoch;
  private final int range;
  private final long start;
  private KnownFeedPositions positions;
  private long next; // The number that the next change will get.
  private boolean isStartDurable;
  private boolean isCompared; // True after a Merkle tree comparison with a caught-up owner.
  private long comparisonRequestedNanos = Long.MIN_VALUE;

  /**
   * Creates the feed state for a replica that has just started.
   *
   * @param origin how the table was created, or null if the table already has events
   * @param collections the last round of tombstone garbage collection that counts as applied. A new
   *     table has no record of the deletes in those rounds
   */
  ChangeFeed(
      ReplicaSetup setup,
      ReplicaTable table,
      PendingBatch pending,
      ReplicaEpoch epoch,
      ReplicaGuardian.@Nullable Origin origin,
      long collections) {
    this.setup = setup;
    this.table = table;
    this.pending = pending;
    this.epoch = epoch;
    this.range = table.id().range();
    this.start = setup.starts().next(range);
    this.next = table.seqNr() == 0 ? 0 : FeedPosition.firstNumberAfter(table.seqNr());
    // A table that cannot tell what it has lost may have renumbered its changes.
    boolean isRenumbered = table.lostRows().equals(Holes.ALL);
    this.positions = (isRenumbered ? KnownFeedPositions.NONE : table.places()).started(start, next);
    if (table.lost() != null && collections > 0) {
      missedDeletes(); // The table may have lost tombstones that were collected afterwards.
    } else if (origin == null) {
      if (setup.directory().isCopied().getAsBoolean()) {
        // A copied data directory may lack changes that clients have already received, so expire
        // all cursors.
        missedDeletes();
      }
    } else if (origin.fresh() && table.lost() == null) {
      // A replica that was created together with its range cannot have missed a write.
      isCompared = true;
    } else if (collections > 0) {
      missedDeletes();
    }
  }

  /**
   * Returns the feed positions that the next flush must persist, or empty if they are unchanged.
   */
  Optional<KnownFeedPositions> unsavedPlaces() {
    return positions == table.places() ? Optional.empty() : Optional.of(positions);
  }

  /**
   * Advances the end of the change feed after a commit. The end moves only if keys have changed, so
   * that cursors and {@link FeedSyncPoint}s stay valid while the range is idle. The end also moves
   * past garbage-collected deletes, because otherwise even an up-to-date cursor would count as
   * expired.
   */
  void committed(boolean hasChangedKeys) {
    positions = table.places();
    isStartDurable = true;
    if (hasChangedKeys || positions.highestFloor() > next) {
      next = FeedPosition.firstNumberAfter(table.seqNr());
    }
  }

  /** Returns the change feed position after the last committed change. */
  FeedPosition end() {
    return new FeedPosition(start, next);
  }

  /**
   * Records a pair of equivalent change feed positions, which lets a cursor fail over from another
   * owner to this replica. Suppose anti-entropy shows that B, at its change 70, had everything that
   * A had at its change 40. A client whose cursor is at change 70 of B can then resume at change 40
   * of A.
   *
   * @param own this replica's position; the pair is ignored if that position predates a restart
   * @param isPeerCaughtUp if false, the peer may lack the same changes as this replica
   */
  void matched(FeedPosition peer, FeedPosition own, boolean isPeerCaughtUp) {
    if (peer.start() != 0 && own.start() == start) {
      isCompared |= isPeerCaughtUp;
      positions = positions.with(new FeedSyncPoint(peer, own.number()));
      if (positions != table.places()) {
        pending.markChanged();
      }
    }
  }

  /**
   * Expires all existing cursors. Called when keys may have been deleted without leaving a
   * tombstone on this replica, so that the feed cannot report those deletes.
   */
  void missedDeletes() {
    positions = positions.withCollectedTombstone(next);
  }

  /**
   * Returns a page of changes. Returns a refusal instead if this replica might be missing changes.
   */
  PeerResponse changes(RangeMessage.FetchChanges fetch, boolean isCaughtUp) {
    // The rollback check comes first, because any other refusal makes the feed fail over to another
    // owner, which would hide the rollback.
    if (fetch.after().isFrom(setup.self()) && isRolledBack(fetch.after())) {
      return fetch.refusal(
          Reason.ROLLED_BACK,
          "range " + range + " was rolled back to a state older than the cursor");
    }
    PeerResponse refusal = epoch.refusal(fetch.id(), fetch.epoch());
    if (refusal != null) {
      return refusal;
    }
    boolean isOnlyOwner = epoch.replicaSet().owners().equals(List.of(setup.self()));
    if (isCaughtUp && isStartDurable && (isCompared || isOnlyOwner)) {
      return page(fetch);
    }
    if (isOnlyOwner) {
      // Force a flush, because the feed may not be served until this restart is recorded on disk.
      pending.markChanged();
    } else if (!isCompared) {
      requestComparison();
    }
    return epoch.notCaughtUp(
        fetch.id(), "been compared with another owner's replica since it started");
  }

  /**
   * Returns whether this node once issued a cursor for a change that the replica no longer has,
   * which means that its disk was rolled back. A replica that has never restarted does not count as
   * rolled back: it replaces a lost replica, and gets its data from the other owners.
   */
  private boolean isRolledBack(FeedPosition own) {
    return positions.hasRestarted() && !positions.contains(own, next);
  }

  private void requestComparison() {
    long now = setup.clock().nanos();
    if (comparisonRequestedNanos == Long.MIN_VALUE
        || now - comparisonRequestedNanos > COMPARISON_INTERVAL_NANOS) {
      comparisonRequestedNanos = now;
      setup.ownership().compare().accept(range);
    }
  }

  private PeerResponse page(RangeMessage.FetchChanges fetch) {
    FeedPosition from = positions.resumePosition(fetch.bucket(), fetch.after(), next);
    if (from == null) {
      return fetch.refusal(
          Reason.FORGOTTEN,
          "the cursor has expired: range "
              + range
              + " has garbage-collected deletes that the feed had not yet delivered");
    }
    List<Changed> changes = new ArrayList<>();
    if (from.number() >= next) {
      return new RangeMessage.Changes(fetch.id(), changes, from.movedTo(from.number()), false);
    }
    byte[] first = RowNames.change(fetch.bucket(), from.number());
    byte[] end = RowNames.endOf(RowNames.changes(fetch.bucket()));
    int examined = 0;
    long bytes = 0;
    try (RowScan scan = setup.store().scan(table.id(), first, end)) {
      while (scan.next()) {
        if (examined++ == MAX_EXAMINED
            || changes.size() >= fetch.max()
            || bytes >= RangeMessage.MAX_CHANGES_BYTES) {
          FeedPosition at = from.pausedAt(RowNames.numberOf(scan.row()));
          return new RangeMessage.Changes(fetch.id(), changes, at, true);
        }
        Key key = RowNames.keyOf(scan.value());
        if (startsWith(key.name(), fetch.prefix())) {
          Siblings siblings = table.read(key);
          bytes += siblings.valueBytes();
          changes.add(new Changed(key, entry(key, siblings, fetch)));
        }
      }
    }
    return new RangeMessage.Changes(fetch.id(), changes, from.movedTo(next), false);
  }

  private static boolean startsWith(byte[] name, byte[] prefix) {
    return name.length >= prefix.length
        && Arrays.equals(name, 0, prefix.length, prefix, 0, prefix.length);
  }

  private ListEntry entry(Key key, Siblings siblings, RangeMessage.FetchChanges fetch) {
    String name = new String(RowNames.of(key), StandardCharsets.ISO_8859_1);
    Show show = fetch.values() ? Show.VALUES : Show.META;
    ClientView view = ClientView.of(siblings, fetch.latest(), setup.clock().millis());
    return ListEntry.of(name, view.versions(), show);
  }
}
