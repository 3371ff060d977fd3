package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import aitta.core.raft.Position;
import aitta.core.raft.Promise;
import aitta.core.raft.Write;
import aitta.server.persistence.RowsChanged;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.RaftTable;
import aitta.server.strong.table.SnapshotChunk;
import java.util.List;
import java.util.Map;

/**
 * Events that change the table of a log, one at a time: each has what the log wants on disk, and
 * either the effects of decided entries or a part of another owner's objects. For the log's thread.
 */
public final class TableEvents {
  /**
   * An event on its way to the disk.
   *
   * @param write null if it has none of the log's
   * @param part of a copy, which it completes; null for none
   */
  public record Writing(Write write, SnapshotReceiver.Part part) {}

  private final TableId table;
  private final RowStore store;
  private final RaftTable rows;
  private long applied;
  private Write next; // null for none
  private Writing writing; // null for none
  private boolean isToBeCleared;
  private boolean isDue; // whether decided entries have waited long enough

  /**
   * @param applied index of the last entry whose effects the table has
   */
  public TableEvents(TableId table, RowStore store, RaftTable rows, long applied) {
    this.table = table;
    this.store = store;
    this.rows = rows;
    this.applied = applied;
  }

  /** Index of the last entry whose effects the table has, or will have after this event. */
  public long applied() {
    return applied;
  }

  boolean isWriting() {
    return writing != null;
  }

  /** Adds what the log wants on disk to the next event. */
  void add(Write write) {
    next = write;
  }

  /** Lets decided entries reach the table, also with an event of their own. */
  void apply() {
    isDue = true;
  }

  /** Deletes all objects, part by part, or no longer: the range has left this node, or is back. */
  void clear(boolean hasLeft) {
    isToBeCleared = hasLeft;
    isDue |= hasLeft;
  }

  private List<RowChange> cleared() {
    try (RowScan scan = SnapshotChunk.scan(store, table)) {
      SnapshotChunk some = SnapshotChunk.read(scan, Position.START, new byte[0]);
      isToBeCleared = some.next().length > 0;
      return some.rows().stream().map(row -> RowChange.delete(row.name())).toList();
    }
  }

  /**
   * Makes the next event, if there has to be one now.
   *
   * @param decided index of the last decided entry
   * @param part of a copy; null for none
   * @param promises what other owners have promised
   * @return null for none
   */
  public RowsChanged next(long decided, SnapshotReceiver.Part part, Map<NodeId, Promise> promises) {
    if (isWriting()) {
      return null;
    }
    List<RowChange> cleared =
        isToBeCleared && part == null && decided == applied ? cleared() : List.of();
    boolean isNeeded = next != null || part != null || !cleared.isEmpty();
    if (!isNeeded && !(isDue && decided > applied)) {
      return null;
    }
    RowsChanged event;
    SnapshotReceiver.Part written = null;
    if (part != null) {
      SnapshotChunk.Differences differences = part.differencesTo(store, table);
      written = differences.areAll() ? part : null; // else it comes again
      Position whole = written != null && part.isLast() ? part.at() : null;
      applied = whole == null ? applied : whole.index();
      event = rows.event(next, differences.changes(), whole, applied);
    } else if (!cleared.isEmpty()) {
      event = rows.event(next, cleared, null, applied);
    } else {
      event = rows.event(next, promises, applied, decided);
      applied = decided;
    }
    writing = new Writing(next, written);
    next = null;
    isDue = false;
    return event;
  }

  /** Reports that the event is on disk, and returns what it was. */
  public Writing written() {
    Writing written = writing;
    writing = null;
    return written;
  }
}
