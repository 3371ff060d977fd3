package aitta.server.eventual.replica.table;

import aitta.core.feed.KnownPlaces;
import aitta.core.feed.Match;
import aitta.core.feed.Place;
import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.server.cluster.changes.LogStarts;
import aitta.server.eventual.replica.ReplicaSiblings;
import aitta.server.persistence.state.table.RowChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Index of the newest change of each key, for the change feed, with the {@link KnownPlaces} by
 * which this replica resumes a reader's cursor. Its rows are written with the keys. Used by one
 * thread; each start of the replica's log has its own.
 */
public final class ChangeIndex {
  private static final long PAUSE_NANOS = 1_000_000_000;

  private final ReplicaSiblings siblings;
  private final long start;
  private KnownPlaces places;
  private KnownPlaces written; // in the last event, written or not
  private boolean isStartStored;
  private long comparedNanos = Long.MIN_VALUE; // when a comparison was last asked for
  private boolean isCompared; // with a caught-up owner since the start, or need not be
  private long next; // number of the next change, behind the event that is being written
  private long stored; // number of the next change, behind what is on disk

  /**
   * @param start id of this start of the log: unique, see {@link LogStarts}
   * @param row the stored {@link KnownPlaces}; null for none
   * @param seqNr of the last event on disk
   */
  public ChangeIndex(ReplicaSiblings siblings, long start, byte[] row, long seqNr) {
    this.siblings = siblings;
    this.start = start;
    this.next = seqNr == 0 ? 0 : Place.behind(seqNr);
    this.stored = next;
    this.written = KnownPlaces.decode(row);
    this.places = written.started(start, next);
  }

  /**
   * Reports that an event is to be written. The end of the index moves only with changed keys, so
   * that cursors and matches stay valid while nothing happens. It also moves past collected
   * tombstones, or even a cursor at the end would count as expired.
   */
  public void writing(long event, boolean hasChanges) {
    if (hasChanges || places.highestFloor() > next) {
      next = Place.behind(event);
    }
  }

  /**
   * Returns the changes of the index that belong to an event. To be called once the event before it
   * is in the store.
   *
   * @param after changed keys in their order
   * @param before earlier siblings of the same keys
   */
  public List<RowChange> rows(Map<Key, StoredSiblings> after, Map<Key, Siblings> before) {
    List<RowChange> rows = new ArrayList<>(2 * after.size() + 1);
    after.forEach(
        (key, stored) -> {
          boolean isForgotten = stored.siblings().isEmpty();
          if (!before.get(key).isEmpty()) {
            long last = siblings.lastChange(key);
            rows.add(RowChange.delete(RowNames.change(key.bucket(), last)));
            places = isForgotten ? places.forgotten(key.bucket(), last) : places;
          }
          if (!isForgotten) {
            byte[] row = RowNames.change(key.bucket(), stored.change());
            rows.add(RowChange.put(row, RowNames.of(key)));
          }
        });
    siblings.forgetRead();
    if (places != written) {
      written = places;
      rows.add(RowChange.put(RowNames.PLACES, places.encode()));
    }
    return rows;
  }

  /** Reports that the last event is in the store. */
  public void written() {
    stored = next;
    isStartStored = true; // the first event has it
  }

  /** Place behind all that the replica has, or is writing. */
  public Place end() {
    return new Place(start, next);
  }

  /** Number of the next change behind what is on disk. */
  public long stored() {
    return stored;
  }

  /**
   * Records a match, by which a cursor moves from one owner to another. Say an exchange shows that
   * A at its change 40 has all that B had at its change 70. A reader whose cursor is at 70 of B can
   * then resume at 40 of A.
   *
   * @param peer place of the other owner
   * @param own place of this one; of an earlier start if it was started again meanwhile
   * @param isCaughtUp whether the other one is: else it may lack the same as this one
   * @return whether an event has to write it down
   */
  public boolean matched(Place peer, Place own, boolean isCaughtUp) {
    if (peer.start() == 0 || own.start() != start) {
      return false;
    }
    isCompared |= isCaughtUp;
    places = places.with(new Match(peer, own.number()));
    return places != written;
  }

  /** Records that the replica was made together with its range, so that it has missed nothing. */
  public void beganWithRange() {
    isCompared = true;
  }

  /**
   * Expires all earlier positions at this replica, because keys may have disappeared without a
   * tombstone here.
   */
  public void missedDeletes() {
    places = places.forgotten(next);
  }

  /**
   * Whether readers may follow this replica.
   *
   * @param isAlone whether there are no other owners to compare with
   */
  public boolean isReady(boolean isAlone) {
    return isStartStored && (isCompared || isAlone);
  }

  /** Whether to ask for a comparison, for which a reader waits: at most once a second. */
  public boolean isToBeCompared(long nowNanos) {
    boolean isDue = comparedNanos == Long.MIN_VALUE || nowNanos - comparedNanos > PAUSE_NANOS;
    boolean asks = !isCompared && isDue;
    comparedNanos = asks ? nowNanos : comparedNanos;
    return asks;
  }

  /**
   * Whether this table was rolled back to before a position that this node has issued. A table in
   * its first start replaces a lost one instead, and gets its data from the other owners.
   */
  public boolean isRolledBack(Place own) {
    return places.hasRestarted() && !places.contains(own, stored);
  }

  /** See {@link KnownPlaces#goOn}. */
  public Place goOn(String bucket, Place given) {
    return places.goOn(bucket, given, stored);
  }
}
