package aitta.server.strong.table;

import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Overlay;
import aitta.core.strong.row.Rows;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Rows as the decided entries left them: those of the table, and over them the effects of entries
 * that are on their way to it.
 */
public final class DecidedRows implements Rows {
  private record Applying(long index, EntryEffects effects) {}

  private final StoredRows stored;
  private final Deque<Applying> applying = new ArrayDeque<>();
  private Overlay rows;
  private long decided;

  /**
   * @param applied index of the last entry whose effects the table has
   */
  public DecidedRows(StoredRows stored, long applied) {
    this.stored = stored;
    this.rows = new Overlay(stored);
    this.decided = applied;
  }

  /**
   * Copies the rows for another thread, which {@link #rest}s them at the end. They stay right until
   * a further entry is decided.
   */
  public DecidedRows copy() {
    DecidedRows copy = new DecidedRows(stored.copy(), decided);
    applying.forEach(one -> copy.add(one.index(), one.effects()));
    return copy;
  }

  /**
   * Takes in a decided entry.
   *
   * @param effects null for none
   */
  public void add(long index, EntryEffects effects) {
    decided = index;
    if (effects != null) {
      applying.add(new Applying(index, effects));
      rows.apply(effects);
    }
  }

  /** What an entry does that is on its way to the table; null if it is not, or does nothing. */
  public EntryEffects effects(long index) {
    for (Applying one : applying) {
      if (one.index() >= index) {
        return one.index() == index ? one.effects() : null;
      }
    }
    return null;
  }

  /** Index of the last decided entry. */
  public long decided() {
    return decided;
  }

  /** Reports that the table has the effects of all entries up to one. */
  public void stored(long index) {
    stored.close();
    if (applying.removeIf(one -> one.index() <= index)) {
      rows = new Overlay(stored);
      applying.forEach(one -> rows.apply(one.effects()));
    }
  }

  /** Lets go of the disk until rows are read again. */
  public void rest() {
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
