package aitta.server.strong.table;

import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Overlay;
import aitta.core.strong.row.Rows;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A view of the rows after all committed entries. It overlays the stored table with the effects of
 * the entries that are committed but not written to the table yet.
 */
public final class CommittedRows implements Rows {
  private final StoredRows stored;
  private final NavigableMap<Long, EntryEffects> applying = new TreeMap<>(); // by index
  private Overlay rows;
  private long commitIndex;
  // Every batch of requests reads this row, which usually does not exist and rarely changes.
  private @Nullable Row logTime; // null until it has been read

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
    applying.forEach(copy::add);
    return copy;
  }

  /**
   * Adds a committed entry to the view.
   *
   * @param effects null for a no-op entry
   */
  public void add(long index, @Nullable EntryEffects effects) {
    commitIndex = index;
    if (effects != null) {
      applying.put(index, effects);
      rows.apply(effects);
      for (Row row : effects.rows()) {
        if (Arrays.equals(row.name(), Layout.LOG_TIME)) {
          logTime = row;
        }
      }
    }
  }

  /**
   * Returns the effects of a committed entry that is not in the table yet. Returns null for any
   * other entry, and for a no-op.
   */
  public @Nullable EntryEffects effects(long index) {
    return applying.get(index);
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
    if (applying.keySet().removeIf(one -> one <= index)) {
      rows = new Overlay(stored);
      applying.values().forEach(rows::apply);
    }
  }

  /** Closes the underlying storage scan. The next read reopens it. */
  public void releaseScan() {
    stored.close();
  }

  @Override
  public byte @Nullable [] get(byte[] row) {
    if (!Arrays.equals(row, Layout.LOG_TIME)) {
      return rows.get(row);
    }
    if (logTime == null) {
      logTime = new Row(row, rows.get(row));
    }
    return logTime.value();
  }

  @Override
  public @Nullable Row first(byte[] from, byte[] to) {
    return rows.first(from, to);
  }

  @Override
  public @Nullable Row last(byte[] from, byte[] to) {
    return rows.last(from, to);
  }
}
