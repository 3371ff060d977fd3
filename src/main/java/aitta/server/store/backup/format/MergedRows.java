package aitta.server.store.backup.format;

import aitta.core.version.Siblings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BinaryOperator;

/**
 * Merges several sorted sources of the same range into one iterator that returns each key once.
 * Only the current key is held in memory.
 */
public final class MergedRows implements SavedRows {
  private record Head(byte[] row, SavedRows rows) {}

  private final BinaryOperator<Siblings> merge;
  private final List<SavedRows> sources;
  // The sources that supplied the current key and must be advanced next.
  private final List<SavedRows> taken;
  private final PriorityQueue<Head> heads =
      new PriorityQueue<>((one, other) -> Arrays.compareUnsigned(one.row, other.row));
  private Siblings siblings;

  public MergedRows(Collection<? extends SavedRows> sources) {
    this(sources, Siblings::join);
  }

  /**
   * Creates an iterator with a custom merge function.
   *
   * @param merge combines two states of the same key
   */
  public MergedRows(Collection<? extends SavedRows> sources, BinaryOperator<Siblings> merge) {
    this.merge = merge;
    this.sources = List.copyOf(sources);
    this.taken = new ArrayList<>(sources);
  }

  @Override
  public byte[] next() throws IOException {
    for (SavedRows rows : taken) {
      byte[] row = rows.next();
      if (row != null) {
        heads.add(new Head(row, rows));
      }
    }
    taken.clear();
    if (heads.isEmpty()) {
      return null;
    }
    byte[] first = heads.peek().row;
    siblings = Siblings.EMPTY;
    while (!heads.isEmpty() && Arrays.equals(heads.peek().row, first)) {
      SavedRows rows = heads.poll().rows;
      siblings = merge.apply(siblings, rows.siblings());
      taken.add(rows);
    }
    return first;
  }

  @Override
  public Siblings siblings() {
    return siblings;
  }

  @Override
  public void close() {
    sources.forEach(SavedRows::close);
  }
}
