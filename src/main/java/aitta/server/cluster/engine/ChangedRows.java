package aitta.server.cluster.engine;

import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the row names of a replica's changed keys in bounded memory. A change index lists keys in
 * the order of their changes, but a backup stores them in row order. Each pass over the index
 * therefore selects the smallest names that no earlier pass has returned. Not thread-safe.
 */
public final class ChangedRows implements Iterable<byte[]> {
  /** The heap that one pass may use, which holds about 190,000 names of 20 bytes. */
  private static final long PAGE_BYTES = 8 << 20;

  private static final int NAME_OVERHEAD_BYTES = 24;

  /** The number of index entries that cost about as much to read as one key costs to back up. */
  private static final int ENTRIES_PER_KEY = 16;

  /** The changed keys of a snapshot. */
  public interface Index {
    /** Passes the row name of each changed key to {@code names}, in any order. */
    void forEach(Consumer<byte[]> names);
  }

  /**
   * The result of one pass.
   *
   * @param changes the number of names in the whole index
   */
  private record Page(List<byte[]> names, byte @Nullable [] next, long changes) {}

  private final Index index;
  private final long pageBytes;
  private final Page first;

  private ChangedRows(Index index, long pageBytes) {
    this.index = index;
    this.pageBytes = pageBytes;
    this.first = page(new byte[0]);
  }

  /**
   * Returns the names in an index in unsigned byte order.
   *
   * @param keys the number of live keys in the replica
   * @return null if backing up all keys is cheaper than sorting the changed ones
   */
  public static @Nullable Iterable<byte[]> of(Index index, long keys) {
    return of(index, keys, PAGE_BYTES);
  }

  static @Nullable Iterable<byte[]> of(Index index, long keys, long pageBytes) {
    ChangedRows rows = new ChangedRows(index, pageBytes);
    long changes = rows.first.changes();
    long passes = changes / Math.max(1, rows.first.names().size());
    return passes * changes > ENTRIES_PER_KEY * (keys + changes) ? null : rows;
  }

  private Page page(byte[] from) {
    Selection selection = new Selection(from);
    index.forEach(selection::offer);
    List<byte[]> names = selection.smallest.stream().sorted(Arrays::compareUnsigned).toList();
    return new Page(names, selection.next, selection.offered);
  }

  /** Keeps the smallest names from a given name onwards that fit into a page, and at least one. */
  private final class Selection {
    private final byte[] from;
    private final PriorityQueue<byte[]> smallest =
        new PriorityQueue<>(Collections.reverseOrder(Arrays::compareUnsigned));
    private byte @Nullable [] next;
    private long bytes;
    private long offered;

    Selection(byte[] from) {
      this.from = from;
    }

    void offer(byte[] name) {
      offered++;
      if (Arrays.compareUnsigned(name, from) < 0
          || (next != null && Arrays.compareUnsigned(name, next) >= 0)) {
        return;
      }
      smallest.add(name);
      bytes += NAME_OVERHEAD_BYTES + name.length;
      while (bytes > pageBytes && smallest.size() > 1) {
        next = smallest.remove();
        bytes -= NAME_OVERHEAD_BYTES + next.length;
      }
    }
  }

  @Override
  public Iterator<byte[]> iterator() {
    return new Iterator<>() {
      private Page page = first;
      private int position;

      @Override
      public boolean hasNext() {
        return position < page.names().size() || page.next() != null;
      }

      @Override
      public byte[] next() {
        if (position == page.names().size()) {
          byte[] from = page.next();
          if (from == null) {
            throw new NoSuchElementException();
          }
          page = page(from);
          position = 0;
        }
        return page.names().get(position++);
      }
    };
  }
}
