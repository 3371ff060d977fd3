package aitta.server.eventual.replica;

import aitta.core.feed.KnownPlaces;
import aitta.core.feed.Match;
import aitta.core.feed.Place;
import aitta.core.model.Key;
import aitta.core.quorum.ListEntry;
import aitta.core.quorum.ListRequest.Show;
import aitta.core.version.ClientView;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.PeerMessage.Reply;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.Changed;
import aitta.server.eventual.replica.table.ReplicaTable;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.table.RowScan;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Serves change feeds from a replica's index of changes, and maintains the {@link KnownPlaces} by
 * which the replica resumes a cursor of another owner or of an earlier start. Only the {@link
 * RangeReplica} uses this object, and each of its starts has its own.
 */
final class ChangeFeed {
  /** The most index entries that one response examines, because other requests wait meanwhile. */
  private static final int MAX_EXAMINED = 512;

  private static final long COMPARISON_INTERVAL_NANOS = 1_000_000_000;

  private final ReplicaSetup setup;
  private final ReplicaTable table;
  private final PendingBatch pending;
  private final ReplicaEpoch epoch;
  private final int range;
  private final long start;
  private KnownPlaces places;
  private long next; // The number of the next change.
  private boolean isStartDurable;
  private boolean isCompared; // With a caught-up owner, since this start.
  private long comparisonRequestedNanos = Long.MIN_VALUE;

  /**
   * @param origin how the table came to be, or null if it already has events
   */
  ChangeFeed(
      ReplicaSetup setup,
      ReplicaTable table,
      PendingBatch pending,
      ReplicaEpoch epoch,
      ReplicaTables.@Nullable Origin origin) {
    this.setup = setup;
    this.table = table;
    this.pending = pending;
    this.epoch = epoch;
    this.range = table.id().range();
    this.start = setup.starts().next(range);
    this.next = table.seqNr() == 0 ? 0 : Place.behind(table.seqNr());
    this.places = table.places().started(start, next);
    if (origin == null) {
      if (setup.directory().isCopied().getAsBoolean()) {
        missedDeletes(); // The copy may be older than what readers have received.
      }
    } else if (origin.fresh()) {
      isCompared = true; // A replica that was created with its range has missed nothing.
    } else if (origin.collections() > 0) {
      missedDeletes();
    }
  }

  /** Returns the places that the next flush has to persist, if they have changed. */
  Optional<KnownPlaces> unsavedPlaces() {
    return places == table.places() ? Optional.empty() : Optional.of(places);
  }

  /**
   * Advances the feed after a commit. The end of the index moves only with changed keys, so that
   * cursors and matches stay valid while nothing happens. It also moves past forgotten deletes, or
   * even a cursor at the end would count as expired.
   */
  void committed(boolean hasChangedKeys) {
    places = table.places();
    isStartDurable = true;
    if (hasChangedKeys || places.highestFloor() > next) {
      next = Place.behind(table.seqNr());
    }
  }

  /** Returns the position after the last committed change. */
  Place end() {
    return new Place(start, next);
  }

  /**
   * Records a match, by which a cursor moves from one owner to another. Suppose an exchange shows
   * that A at its change 40 has everything that B had at its change 70. A reader whose cursor is at
   * 70 of B can then resume at 40 of A.
   *
   * @param own ignored if it belongs to an earlier start of this replica
   * @param isPeerCaughtUp if false, the peer may lack the same changes as this replica
   */
  void matched(Place peer, Place own, boolean isPeerCaughtUp) {
    if (peer.start() != 0 && own.start() == start) {
      isCompared |= isPeerCaughtUp;
      places = places.with(new Match(peer, own.number()));
      if (places != table.places()) {
        pending.markChanged();
      }
    }
  }

  /** Expires all earlier cursors, because keys may have disappeared without a tombstone here. */
  void missedDeletes() {
    places = places.forgotten(next);
  }

  /** Returns a page of changes, or a refusal unless the replica is known to lack none of them. */
  Reply changes(RangeMessage.FetchChanges fetch, boolean isCaughtUp) {
    // This check comes first, because after any other refusal the feed continues at another owner.
    if (fetch.after().isFrom(setup.self()) && isRolledBack(fetch.after())) {
      return new PeerMessage.Refused(
          fetch.id(), Reason.ROLLED_BACK, "range " + range + " is older than the cursor");
    }
    Reply refusal = epoch.refusal(fetch.id(), fetch.epoch());
    if (refusal != null) {
      return refusal;
    }
    boolean isOnlyOwner = epoch.replicaSet().owners().equals(List.of(setup.self()));
    if (isCaughtUp && isStartDurable && (isCompared || isOnlyOwner)) {
      return page(fetch);
    }
    if (isOnlyOwner) {
      pending.markChanged(); // This makes the start durable.
    } else if (!isCompared) {
      requestComparison();
    }
    return epoch.notCaughtUp(fetch.id(), "been compared with another one since it was started");
  }

  /**
   * Returns whether the table was rolled back to before a position that this node has issued. A
   * table in its first start replaces a lost one instead, and gets its data from the other owners.
   */
  private boolean isRolledBack(Place own) {
    return places.hasRestarted() && !places.contains(own, next);
  }

  private void requestComparison() {
    long now = setup.clock().nanos();
    if (comparisonRequestedNanos == Long.MIN_VALUE
        || now - comparisonRequestedNanos > COMPARISON_INTERVAL_NANOS) {
      comparisonRequestedNanos = now;
      setup.ownership().compare().accept(range);
    }
  }

  private Reply page(RangeMessage.FetchChanges fetch) {
    Place from = places.goOn(fetch.bucket(), fetch.after(), next);
    if (from == null) {
      return new PeerMessage.Refused(
          fetch.id(),
          Reason.FORGOTTEN,
          "deletes in range " + range + " are forgotten that were not told yet");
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
          Place at = from.pausedAt(RowNames.numberOf(scan.row()));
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
    if (view instanceof ClientView.One one) {
      return ListEntry.of(name, List.of(one.version()), show);
    } else if (view instanceof ClientView.Several several) {
      return ListEntry.of(name, several.versions(), show);
    }
    return new ListEntry(name, List.of(), List.of());
  }
}
