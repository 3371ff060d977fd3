package aitta.server.eventual.replica;

import aitta.server.persistence.state.table.DiskFullException;
import aitta.server.persistence.state.table.DiskSpace;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** A row store that counts row reads. It can also fail the first read and simulate a full disk. */
public final class CountedRows implements RowStore {
  volatile RowStore inner;
  private final RowStore first;
  private final AtomicInteger read = new AtomicInteger();
  private final AtomicInteger gets = new AtomicInteger();
  final AtomicInteger refusedWrites = new AtomicInteger();
  public final AtomicInteger repairsUntilFailure = new AtomicInteger();
  public volatile boolean hasMetIsolation;
  volatile boolean isFull;

  /**
   * Wraps a row store.
   *
   * @param first the store that serves the first read instead of {@code inner}
   */
  CountedRows(RowStore inner, RowStore first) {
    this.inner = inner;
    this.first = first;
  }

  public int read() {
    return read.get();
  }

  /** Returns how many of the reads were lookups of single rows. */
  public int gets() {
    return gets.get();
  }

  @Override
  public byte[] get(TableId table, byte[] row) {
    gets.incrementAndGet();
    return (read.getAndIncrement() == 0 ? first : inner).get(table, row);
  }

  @Override
  public RowScan scan(TableId table, byte[] fromInclusive, byte[] toExclusive) {
    RowScan scan = inner.scan(table, fromInclusive, toExclusive);
    return new RowScan() {
      @Override
      public boolean next() {
        read.incrementAndGet();
        return scan.next();
      }

      @Override
      public boolean previous() {
        read.incrementAndGet();
        return scan.previous();
      }

      @Override
      public void seek(byte[] row) {
        scan.seek(row);
      }

      @Override
      public TableMark mark() {
        return scan.mark();
      }

      @Override
      public byte[] get(byte[] row) {
        read.incrementAndGet();
        return scan.get(row);
      }

      @Override
      public byte[] row() {
        return scan.row();
      }

      @Override
      public byte[] value() {
        return scan.value();
      }

      @Override
      public void close() {
        scan.close();
      }
    };
  }

  @Override
  public void apply(TableId table, long seqNr, List<RowChange> changes, byte[] note) {
    if (isFull) {
      refusedWrites.incrementAndGet();
      throw new DiskFullException("for the test", null);
    }
    inner.apply(table, seqNr, changes, note);
  }

  @Override
  public Optional<TableMark> mark(TableId table) {
    return inner.mark(table);
  }

  @Override
  public boolean isIsolating(TableId table) {
    boolean isIsolating = inner.isIsolating(table);
    hasMetIsolation |= isIsolating;
    return isIsolating;
  }

  @Override
  public void flush() {
    inner.flush();
  }

  @Override
  public DiskSpace diskSpace() {
    return inner.diskSpace();
  }

  @Override
  public void drop(TableId table) {
    inner.drop(table);
  }

  @Override
  public Holes holes(TableId table) {
    return inner.holes(table);
  }

  @Override
  public RowScan scanReadable(TableId table, byte[] from, byte[] to) {
    return inner.scanReadable(table, from, to);
  }

  @Override
  public void fill(TableId table, Holes.Span span, List<RowChange> changes) {
    inner.fill(table, span, changes);
  }

  @Override
  public void repair(TableId table, TableMark mark, List<RowChange> changes) {
    if (repairsUntilFailure.decrementAndGet() == 0) {
      throw new DiskFullException("for the test", null);
    }
    inner.repair(table, mark, changes);
  }

  @Override
  public void addHole(TableId table, Holes.Span span) {
    inner.addHole(table, span);
  }
}
