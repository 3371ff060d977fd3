package aitta.simulation.disk;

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

/**
 * The view of an {@link OpenDisk} that Raft replicas use. It injects full disks. The simulation's
 * checks read the underlying disk and so bypass these faults.
 */
public final class RaftDisk implements RowStore {
  /** How much free space a disk has. */
  public enum FreeSpace {
    ENOUGH,
    /** The node reports its disk as full, but can still write to reserved space. */
    RESERVE,
    /** Writes to tables fail. The journal still works, because its space is preallocated. */
    NONE
  }

  /**
   * The current faults of a disk. They survive crashes, but are not included in copies of the disk.
   */
  public static final class Faults {
    public FreeSpace room = FreeSpace.ENOUGH;
    public Runnable atStep = () -> {}; // runs at each step of repairing a damaged table
  }

  private final OpenDisk disk;
  private final Faults faults;

  RaftDisk(OpenDisk disk) {
    this.disk = disk;
    this.faults = disk.disk().logFaults;
  }

  @Override
  public byte[] get(TableId table, byte[] row) {
    return disk.get(table, row);
  }

  @Override
  public RowScan scan(TableId table, byte[] from, byte[] to) {
    return disk.scan(table, from, to);
  }

  @Override
  public void apply(TableId table, long seqNr, List<RowChange> changes, byte[] note) {
    if (faults.room == FreeSpace.NONE) {
      throw new DiskFullException("no room for " + table, null);
    }
    disk.apply(table, seqNr, changes, note);
  }

  @Override
  public Optional<TableMark> mark(TableId table) {
    return disk.mark(table);
  }

  @Override
  public void flush() {
    disk.flush();
  }

  @Override
  public DiskSpace diskSpace() {
    return disk.diskSpace();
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
    faults.atStep.run();
  }

  @Override
  public void repair(TableId table, TableMark mark, List<RowChange> changes) {
    disk.repair(table, mark, changes);
  }

  @Override
  public void addHole(TableId table, Holes.Span span) {
    disk.addHole(table, span);
  }
}
