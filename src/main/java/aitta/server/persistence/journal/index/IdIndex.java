package aitta.server.persistence.journal.index;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The in-memory index of one persistence id: where its records are stored, and up to which sequence
 * number its events are deleted. Committed state is guarded by this object's monitor. Only the
 * writer thread accesses the staged state, which also covers records that are not yet committed.
 */
public final class IdIndex {
  /**
   * The two sequence numbers that the journal keeps for each persistence id. They are repeated at
   * the start of every segment.
   *
   * @param highest the highest sequence number ever written
   * @param deletedTo the sequence number up to which events are deleted, inclusive
   */
  record Marks(long highest, long deletedTo) {}

  /** Receives, for each segment, the number of records that a deletion removed. */
  public interface Released {
    void records(long generation, int count);
  }

  private final String id;
  private final byte[] idBytes;
  private final List<RecordRun> runs = new ArrayList<>(2);
  private long highest;
  private long deletedTo;

  private long stagedHighest;
  private long stagedDeletedTo;

  IdIndex(String id) {
    this.id = id;
    this.idBytes = id.getBytes(StandardCharsets.UTF_8);
  }

  public String id() {
    return id;
  }

  public byte[] idBytes() {
    return idBytes;
  }

  synchronized Marks marks() {
    return new Marks(highest, deletedTo);
  }

  /** Returns the highest sequence number ever written, even if that event has been deleted. */
  public synchronized long highest() {
    return highest;
  }

  synchronized boolean isDeleted(long seqNr) {
    return seqNr <= deletedTo;
  }

  /** Makes the record at {@code offset} visible to replays. */
  public synchronized void add(long generation, long lastSeqNr, int offset, int bytes) {
    RecordRun last = runs.isEmpty() ? null : runs.get(runs.size() - 1);
    if (last == null || !last.accepts(generation, lastSeqNr)) {
      last = new RecordRun(generation, lastSeqNr);
      runs.add(last);
    }
    last.add(lastSeqNr, offset, bytes);
    highest = Math.max(highest, lastSeqNr);
  }

  /**
   * Raises this id's highest sequence number, and the sequence number up to which its events are
   * deleted, to the values that recovery has read from disk.
   */
  synchronized void advanceTo(Marks marks, Released released) {
    highest = Math.max(highest, marks.highest());
    if (marks.deletedTo() > deletedTo) {
      delete(marks.deletedTo(), released);
    }
  }

  /**
   * Removes the events up to {@code toSeqNr} from the index, so that replays no longer see them.
   */
  public synchronized void delete(long toSeqNr, Released released) {
    deletedTo = Math.max(deletedTo, toSeqNr);
    for (RecordRun run : runs) {
      int dropped = run.dropUpTo(deletedTo);
      if (dropped > 0) {
        released.records(run.generation(), dropped);
      }
    }
    runs.removeIf(RecordRun::isEmpty);
  }

  /**
   * Returns the undeleted records that contain events at or after {@code fromSeqNr}, oldest first.
   */
  synchronized List<RecordRun.View> from(long fromSeqNr) {
    long after = Math.max(fromSeqNr - 1, deletedTo);
    return runs.stream()
        .filter(run -> run.lastSeqNr() > after)
        .map(run -> run.after(after))
        .toList();
  }

  // Staged sequence numbers include records that are appended but not yet committed. Only the
  // writer thread uses them.

  public long stagedHighest() {
    return stagedHighest;
  }

  public long stagedDeletedTo() {
    return stagedDeletedTo;
  }

  public void stage(long highest, long deletedTo) {
    stagedHighest = highest;
    stagedDeletedTo = deletedTo;
  }

  /** Resets the staged sequence numbers to the committed ones, after recovery or a failed write. */
  public synchronized void unstage() {
    stagedHighest = highest;
    stagedDeletedTo = deletedTo;
  }
}
