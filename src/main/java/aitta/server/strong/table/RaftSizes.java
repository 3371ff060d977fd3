package aitta.server.strong.table;

import aitta.core.strong.BucketSize;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the sizes of a node's Raft tables, because measuring a table takes a scan. This class
 * is thread-safe.
 */
public final class RaftSizes {
  private record Measured(long seqNr, BucketSize size) {}

  private final RaftTables tables;
  private volatile Map<TableId, Measured> last = Map.of();

  public RaftSizes(RaftTables tables) {
    this.tables = tables;
  }

  /** Returns the total size of the given ranges. Only tables that have changed are scanned. */
  public BucketSize measure(Collection<Integer> ranges) {
    Map<TableId, Measured> next = new HashMap<>();
    long keys = 0;
    long bytes = 0;
    long expiring = 0;
    for (int range : ranges) {
      TableId table = tables.of(range);
      long seqNr = tables.store().mark(table).orElse(TableMark.NONE).seqNr();
      Measured known = last.get(table);
      if (known == null || known.seqNr() != seqNr) {
        known = new Measured(seqNr, tables.size(List.of(range)));
      }
      next.put(table, known);
      keys += known.size().keys();
      bytes += known.size().bytes();
      expiring += known.size().expiring();
    }
    last = next;
    return new BucketSize(keys, bytes, expiring);
  }

  /** Returns the live bytes of each table at the last call of {@link #measure}. */
  public Map<TableId, Long> liveBytes() {
    Map<TableId, Long> sizes = new HashMap<>();
    last.forEach((table, measured) -> sizes.put(table, measured.size().bytes()));
    return sizes;
  }
}
