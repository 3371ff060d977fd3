package aitta.server.strong.table;

import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Overlay;
import aitta.core.strong.row.Rows;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A view of the rows after all committed entries. It overlays the stored table with the effects of
 * the entries that are committed but not written to the table yet.
 */
public final class CommittedRows implements Rows {
  private record Applying(long index, EntryEffects effects) {}

  private final StoredRows stored;
  private final Deque<Applying> applying = new ArrayDeque<>();
  private Overlay rows;
  private long commitIndex;

  /**
   * Creates a view without pending entries.
   *
   * @param applied index of the last entry that has been applied to the table
   */
  public CommittedRows(StoredRows stored, long applied) {
    this.stored = stored;
    this.rows = new Overlay(stored);
    this.commitIndex = applied;
  }

  /**
   * Returns a copy for use by another thread, which must call {@link #releaseScan} when it is done.
   * The copy is valid until the next entry is committed.
   */
  public CommittedRows copy() {
    CommittedRows copy = new CommittedRows(stored.copy(), commitIndex);
    applying.forEach(one -> copy.add(one.index(), one.effects()));
    return copy;
  }

  /**
   * Adds a committed entry to the view.
   *
   * @param effects null for a no-op entry
   */
  public void add(long index, EntryEffects effects) {
    commitIndex = index;
    if (effects != null) {
      applying.add(new Applying(index, effects));
      rows.apply(effects);
    }
  }

  /**
   * Returns the effects of a committed entry that is not in the table yet. Returns null for any
   * other entry, and for a no-op.
   */
  public EntryEffects effects(long index) {
    for (Applying one : applying) {
      if (one.index() >= index) {
        return one.index() == index ? one.effects() : null;
      }
    }
    return null;
  }

  /** Returns the index of the last committed entry. */
  public long commitIndex() {
    return commitIndex;
  }

  /**
   * Drops the entries up to {@code index} from the overlay, after they have been written to the
   * table.
   */
  public void stored(long index) {
    stored.close();
    if (applying.removeIf(one -> one.index() <= index)) {
      rows = new Overlay(stored);
      applying.forEach(one -> rows.apply(one.effects()));
    }
  }

  /** Closes the underlying storage scan. The next read reopens it. */
  public void releaseScan() {
    stored.close();
  }

  @Override
  public byte[] get(byte[] row) {
    return rows.get(row);
  }

  @Override
  public Row first(byte[] from, byte[] to) {
    return rows.first(from, to);
  }

  @Override
  public Row last(byte[] from, byte[] to) {
    return rows.last(from, to);
  }
}
