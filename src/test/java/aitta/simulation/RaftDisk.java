package aitta.simulation;

import aitta.server.persistence.state.table.Corruptions;
import aitta.server.persistence.state.table.DiskFullException;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The view of an {@link OpenDisk} that Raft replicas use. It injects damaged blocks and full disks.
 * The simulation's checks read the underlying disk and so bypass these faults.
 */
final class RaftDisk implements RowStore {
  /** How much free space a disk has. */
  enum FreeSpace {
    ENOUGH,
    /** The node reports its disk as full, but can still write to reserved space. */
    RESERVE,
    /** Writes to tables fail. The journal still works, because its space is preallocated. */
    NONE
  }

  /**
   * A damaged block: the rows from {@code from} (inclusive) to {@code to} (exclusive) cannot be
   * read.
   */
  record Block(byte[] from, byte[] to) {
    boolean has(byte[] row) {
      return Arrays.compareUnsigned(row, from) >= 0 && Arrays.compareUnsigned(row, to) < 0;
    }
  }

  /**
   * The current faults of a disk. They survive crashes, but are not included in copies of the disk.
   */
  static final class Faults {
    final Map<TableId, Block> damaged = new HashMap<>();
    FreeSpace room = FreeSpace.ENOUGH;
    Runnable atStep = () -> {}; // runs at each step of replacing a damaged table
  }

  private final OpenDisk disk;
  private final boolean recordsDamage;
  private final Faults faults;

  /**
   * Wraps a disk.
   *
   * @param recordsDamage whether the replacement of a damaged table is flushed to disk; false only
   *     for a planted bug
   */
  RaftDisk(OpenDisk disk, boolean recordsDamage) {
    this.recordsDamage = recordsDamage;
    this.disk = disk;
    this.faults = disk.disk().logFaults;
  }

  private void check(TableId table, byte[] row) {
    Block block = faults.damaged.get(table);
    if (block != null && block.has(row)) {
      throw Corruptions.of(table);
    }
  }

  @Override
  public byte[] get(TableId table, byte[] row) {
    byte[] value = disk.get(table, row);
    if (value != null) {
      check(table, row);
    }
    return value;
  }

  @Override
  public RowScan scan(TableId table, byte[] from, byte[] to) {
    RowScan scan = disk.scan(table, from, to);
    return new RowScan() {
      @Override
      public boolean next() {
        return checked(scan.next());
      }

      @Override
      public boolean previous() {
        return checked(scan.previous());
      }

      private boolean checked(boolean isThere) {
        if (isThere) {
          check(table, scan.row());
        }
        return isThere;
      }

      @Override
      public void seek(byte[] row) {
        scan.seek(row);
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
    if (faults.room == FreeSpace.NONE) {
      throw new DiskFullException("no room for " + table, null);
    }
    if (seqNr > 0 || recordsDamage) {
      disk.apply(table, seqNr, changes, note);
    }
  }

  @Override
  public Optional<TableMark> mark(TableId table) {
    return disk.mark(table);
  }

  @Override
  public void flush() {
    if (recordsDamage) {
      disk.flush();
    }
  }

  @Override
  public void drop(TableId table) {
    disk.drop(table);
  }

  @Override
  public Holes holes(TableId table) {
    return disk.holes(table);
  }

  @Override
  public RowScan scanReadable(TableId table, byte[] from, byte[] to) {
    return disk.scanReadable(table, from, to);
  }

  @Override
  public void fill(TableId table, Holes.Span span, List<RowChange> changes) {
    disk.fill(table, span, changes);
  }
}
