package aitta.server.eventual.replica;

import aitta.core.model.Key;
import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Dot;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.core.version.Version;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.table.RowChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decisions of a replica: which versions it assigns, and what is written next. Knows no actor, disk
 * or clock. Used by one thread; each start of the replica's log has its own.
 */
public final class ReplicaState {
  /** Limits for writes of clients. */
  public record Limits(int maxSiblings, long maxSiblingsBytes) {
    /**
     * Whether joined siblings fit into an event: three times as much as a client may write. So much
     * comes together from three owners that could not reach each other.
     */
    public boolean canJoin(Siblings current, Siblings incoming) {
      return (current.valueBytes() + incoming.valueBytes()) / 3 <= maxSiblingsBytes
          || current.join(incoming).valueBytes() / 3 <= maxSiblingsBytes;
    }
  }

  /**
   * Changes that are written as one event.
   *
   * @param number number of the batch since the start, from 1
   * @param after newest siblings of the changed keys; empty for collected keys
   * @param before earlier siblings of the same keys
   * @param growth by how much the statistics grow with each changed key
   * @param statistics statistics of the range after this batch
   * @param otherRows changes of other rows
   */
  public record Batch(
      long number,
      Map<Key, Siblings> after,
      Map<Key, Siblings> before,
      Map<Key, RangeStatistics> growth,
      RangeStatistics statistics,
      List<RowChange> otherRows) {

    /** Whether the batch writes the caught-up row, see {@link RecoveryTracker}. */
    boolean recordsCaughtUp() {
      return otherRows.stream()
          .filter(change -> Arrays.equals(change.row(), RowNames.CAUGHT_UP_IN))
          .reduce((before, last) -> last)
          .filter(last -> last.value() != null && last.value().length > 0)
          .isPresent();
    }

    /** Whether the batch has a vote about the next replica set. */
    public boolean hasVote() {
      return otherRows.stream().anyMatch(change -> Arrays.equals(change.row(), RowNames.ACCEPTOR));
    }
  }

  /**
   * Siblings that are not on disk yet.
   *
   * @param before siblings on disk, or being written
   * @param omittedBytes bytes of values that are on disk, but left out of {@code before}
   */
  private record Staged(Siblings siblings, Siblings before, long omittedBytes) {}

  private final Limits limits;
  private final ReplicaWriter writer;
  private RangeStatistics statistics; // including the batch that is being written
  private final StagedRows<Key, Staged> staging = new StagedRows<>();
  private long batches;
  private boolean eventWaits;
  private List<RowChange> otherRows = new ArrayList<>();
  private final List<RowChange> onceDrained = new ArrayList<>();

  /**
   * @param writer a fresh random id, at least {@link Dot#FIRST_RANDOM} unsigned
   * @param statistics statistics of the stored state
   */
  public ReplicaState(long writer, RangeStatistics statistics, Limits limits) {
    this.writer = new ReplicaWriter(limits);
    renewWriter(writer);
    this.statistics = statistics;
    this.limits = limits;
  }

  /** See {@link ReplicaWriter#renew}. */
  void renewWriter(long fresh) {
    writer.renew(fresh);
  }

  /**
   * Returns the newest siblings of a key that are not stored yet; null if the stored ones are the
   * newest.
   */
  public Siblings pending(Key key) {
    Staged staged = staging.pending(key);
    return staged == null ? null : staged.siblings();
  }

  /** Whether the key's newest siblings wait for the next batch. */
  public boolean isWaiting(Key key) {
    return staging.waiting(key) != null;
  }

  /** Whether siblings of the key, not necessarily the newest, are being written. */
  public boolean isWriting(Key key) {
    return staging.isWriting(key);
  }

  /**
   * Makes the next version of a key, without storing it.
   *
   * @param current newest siblings of the key, pending or stored
   * @param sent the part of them that may be sent: at least what was sent with this writer's last
   *     version
   * @param read context that was read from other owners; a plain overwrite supersedes it
   * @param above the version's timestamp is higher than this
   * @param nowMillis wall clock
   */
  public NextVersion prepare(
      Siblings current,
      Siblings sent,
      Request.Write write,
      ClientContext read,
      long above,
      long nowMillis) {
    return writer.next(current, sent, write, read, above, nowMillis);
  }

  /**
   * Whether the prepared version of a write with a client's context can still be stored under its
   * dot. It cannot if the key has received a later version, whose context would cover that dot or
   * whose timestamp would not be lower.
   */
  public boolean isStorable(Siblings current, AssignedVersion prepared) {
    Dot dot = prepared.dot();
    return dot.writer() == writer.ofContextWrites()
        && dot.counter() > current.context().highestOf(dot.writer())
        && prepared.timestamp() > current.highestTimestamp();
  }

  /**
   * Rebuilds a {@linkplain #isStorable storable} version on the present siblings, with the dot and
   * timestamp that it was prepared with.
   */
  public NextVersion prepareAgain(Siblings sent, Request.Write write, AssignedVersion prepared) {
    ClientContext superseded = write.seen().join(ClientContext.of(prepared.superseded()));
    return VersionAssignment.of(
        prepared.dot(), superseded, sent, write, prepared.timestamp() - 1, 0, limits);
  }

  /** Stores a version that has just been prepared. */
  public void store(Key key, Siblings current, AssignedVersion version) {
    stage(key, current, current.join(version.siblings()));
  }

  /**
   * Joins siblings from another node.
   *
   * @param current newest siblings of the key, pending or stored
   * @return the joined siblings; {@code current} itself if nothing is new
   */
  public Siblings join(Key key, Siblings current, Siblings incoming) {
    if (current.includes(incoming)) {
      return current;
    }
    Siblings joined = current.join(incoming);
    stage(key, current, joined);
    return joined;
  }

  private void stage(Key key, Siblings before, Siblings after) {
    stage(key, before, 0, after);
  }

  private void stage(Key key, Siblings before, long omittedBytes, Siblings after) {
    Staged replaced = staging.waiting(key);
    Staged staged =
        replaced == null
            ? new Staged(after, before, omittedBytes)
            : new Staged(after, replaced.before(), replaced.omittedBytes());
    staging.stage(key, staged, SiblingsFormat.sizeBound(after));
  }

  /**
   * Deletes a key with its context, after tombstone garbage collection was decided. Its values are
   * not kept in memory meanwhile, as those of many keys would fill the heap.
   *
   * @param current newest siblings of the key, which are stored
   */
  public void collect(Key key, Siblings current) {
    List<Version> bare = current.versions().stream().map(Version::withoutValue).toList();
    stage(
        key,
        new Siblings(current.context(), bare, current.newest()),
        current.valueBytes(),
        Siblings.EMPTY);
  }

  /** Returns the number of the last batch. */
  long lastBatch() {
    return batches;
  }

  /** Adds a change of another row to the next batch. */
  public void alsoWrite(RowChange change) {
    otherRows.add(change);
  }

  /** Requests an event even if no row changes, for the metadata in it. */
  public void alsoWriteEvent() {
    eventWaits = true;
  }

  /** Adds a change of another row, written no sooner than all siblings that wait. */
  public void alsoWriteOnceDrained(RowChange change) {
    onceDrained.add(change);
  }

  /** Returns the bytes that wait for the disk or are being written. */
  public long unwrittenBytes() {
    return staging.unwrittenBytes();
  }

  /**
   * Returns the next batch to write; null if nothing waits or a batch is being written.
   *
   * @param maxBytes of the batch; the siblings of one key may be larger
   */
  public Batch nextBatch(long maxBytes) {
    if (staging.isBusy() || !staging.hasWaiting() && hasNoRows()) {
      return null;
    }
    Map<Key, Siblings> after = new LinkedHashMap<>();
    Map<Key, Siblings> before = new HashMap<>();
    Map<Key, RangeStatistics> growth = new HashMap<>();
    staging
        .nextBatch(maxBytes)
        .forEach(
            (key, staged) -> {
              after.put(key, staged.siblings());
              before.put(key, staged.before());
              RangeStatistics change =
                  new RangeStatistics(0, -staged.omittedBytes())
                      .changed(staged.before(), staged.siblings());
              growth.put(key, change);
              statistics = statistics.plus(change);
            });
    batches++;
    List<RowChange> others = otherRows;
    otherRows = new ArrayList<>();
    eventWaits = false;
    if (!staging.hasWaiting()) {
      others.addAll(onceDrained);
      onceDrained.clear();
    }
    return new Batch(batches, after, before, growth, statistics, others);
  }

  private boolean hasNoRows() {
    return otherRows.isEmpty() && onceDrained.isEmpty() && !eventWaits;
  }

  /** Whether a requested event is not being written yet. */
  boolean isEventWaiting() {
    return eventWaits;
  }

  /** Whether a batch is being written. */
  public boolean isBusy() {
    return staging.isBusy();
  }

  /** Reports that the batch is in the store. */
  public void written() {
    staging.written();
  }

  /** Returns the statistics of the range, including the batch that is being written. */
  public RangeStatistics statistics() {
    return statistics;
  }
}
