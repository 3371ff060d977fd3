package aitta.server.persistence.journal.index;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * In-memory index of one persistence id: where its records lie and what is deleted or damaged.
 * Visible state is guarded by this object's monitor; staged state belongs to the writer's thread.
 */
public final class IdIndex {
  /**
   * Marks of an id, kept at the head of each segment.
   *
   * @param highest last sequence number ever written
   * @param deletedTo events up to here are deleted
   */
  record Marks(long highest, long deletedTo) {}

  /** Receives the number of records per segment that a deletion removed. */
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

  /** Highest sequence number ever written. */
  public synchronized long highest() {
    return highest;
  }

  synchronized boolean isDeleted(long seqNr) {
    return seqNr <= deletedTo;
  }

  /** Makes the record at {@code offset} visible to replays. */
  public synchronized void add(long generation, long lastSeqNr, int offset, int bytes) {
    RecordRun last = runs.isEmpty() ? null : runs.get(runs.size() - 1);
    if (last == null || !last.takes(generation, lastSeqNr)) {
      last = new RecordRun(generation, lastSeqNr);
      runs.add(last);
    }
    last.add(lastSeqNr, offset, bytes);
    highest = Math.max(highest, lastSeqNr);
  }

  /** Takes in marks that recovery has found. */
  synchronized void note(Marks marks, Released released) {
    highest = Math.max(highest, marks.highest());
    if (marks.deletedTo() > deletedTo) {
      delete(marks.deletedTo(), released);
    }
  }

  /** Makes a deletion visible. */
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

  /** Undeleted records with events from {@code fromSeqNr} on, oldest first. */
  synchronized List<RecordRun.View> from(long fromSeqNr) {
    long after = Math.max(fromSeqNr - 1, deletedTo);
    return runs.stream()
        .filter(run -> run.lastSeqNr() > after)
        .map(run -> run.after(after))
        .toList();
  }

  // For the writer only: sequence numbers of records that are written, but not yet visible.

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

  /** Resets staged numbers to the visible ones, after a failed write. */
  public synchronized void unstage() {
    stagedHighest = highest;
    stagedDeletedTo = deletedTo;
  }
}
