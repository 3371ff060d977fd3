package aitta.simulation;

import aitta.server.persistence.state.table.Corruptions;
import aitta.server.persistence.state.table.DiskFullException;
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

/** {@link OpenDisk} as the logs of ranges see it, with its faults. Checks read past them. */
final class RaftDisk implements RowStore {
  /** Room on a disk. */
  enum Room {
    ENOUGH,
    /** The node says that its disk is full, and writes out of its reserve. */
    RESERVE,
    /** The journal has its room before it is needed; tables take nothing. */
    NONE
  }

  /** Rows that cannot be read, from a name up to another. */
  record Block(byte[] from, byte[] to) {
    boolean has(byte[] row) {
      return Arrays.compareUnsigned(row, from) >= 0 && Arrays.compareUnsigned(row, to) < 0;
    }
  }

  /** What is wrong with a disk. It outlasts crashes, and is in no copy. */
  static final class Faults {
    final Map<TableId, Block> damaged = new HashMap<>();
    Room room = Room.ENOUGH;
    Runnable atStep = () -> {}; // told of each step in which a table is replaced
  }

  private final OpenDisk disk;
  private final boolean recordsDamage;
  private final Faults faults;

  /**
   * @param recordsDamage false for a bug: a table that replaces another one is not put on disk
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
    if (faults.room == Room.NONE) {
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
}
