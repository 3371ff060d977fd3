package aitta.simulation.disk;

import aitta.server.persistence.state.table.DiskSpace;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A {@link SimulatedDisk} as opened by a process. Unflushed rows exist only in memory and are lost
 * in a crash.
 */
public final class OpenDisk implements RowStore {
  private final SimulatedDisk disk;
  private final Map<TableId, SimulatedDisk.Table> tables = new TreeMap<>();
  private final Set<TableId> read = new HashSet<>(); // tables that an open scan may be reading
  private boolean closed;

  public OpenDisk(SimulatedDisk disk) {
    this.disk = disk;
    disk.flushed.forEach((id, table) -> tables.put(id, table.copy()));
  }

  public SimulatedDisk disk() {
    return disk;
  }

  /** Closes the disk when its process exits. Later reads and writes fail. */
  public void close() {
    closed = true;
  }

  public boolean isClosed() {
    return closed;
  }

  private void checkOpen() {
    if (closed) {
      throw new IllegalStateException("the disk is closed because its process has exited");
    }
  }

  public Set<TableId> tables() {
    return new TreeSet<>(tables.keySet());
  }

  private SimulatedDisk.Table table(TableId id) {
    return tables.getOrDefault(id, SimulatedDisk.Table.EMPTY);
  }

  @Override
  public byte[] get(TableId table, byte[] row) {
    checkOpen();
    byte[] value = table(table).rows().get(row);
    if (value == null && holes(table).contains(row)) {
      throw Holes.failure(table);
    }
    return value;
  }

  @Override
  public RowScan scan(TableId table, byte[] from, byte[] to) {
    return scan(table, from, to, holes(table));
  }

  @Override
  public RowScan scanReadable(TableId table, byte[] from, byte[] to) {
    return scan(table, from, to, Holes.NONE);
  }

  private RowScan scan(TableId table, byte[] from, byte[] to, Holes holes) {
    checkOpen();
    TreeMap<byte[], byte[]> all = table(table).rows();
    read.add(table);
    TableMark mark = mark(table).orElse(TableMark.NONE);
    return new RowScan() {
      private Map.Entry<byte[], byte[]> at;
      private byte[] place = from; // the scan resumes at the first row at or after this name

      @Override
      public void seek(byte[] row) {
        at = null;
        boolean isBehind = to != null && Arrays.compareUnsigned(row, to) > 0;
        place = Arrays.compareUnsigned(row, from) < 0 ? from : isBehind ? to : row;
      }

      @Override
      public boolean next() {
        return nextBefore(Holes.END);
      }

      @Override
      public boolean previous() {
        return previousFrom(from);
      }

      @Override
      public boolean seekFirst(byte[] low, byte[] high) {
        seek(low);
        return nextBefore(high) && Arrays.compareUnsigned(row(), high) < 0;
      }

      @Override
      public boolean seekLast(byte[] low, byte[] high) {
        seek(high);
        return previousFrom(low) && Arrays.compareUnsigned(row(), low) >= 0;
      }

      @Override
      public byte[] get(byte[] row) {
        if (!all.containsKey(row) && holes.contains(row)) {
          throw Holes.failure(table);
        }
        return all.get(row);
      }

      private boolean nextBefore(byte[] high) {
        Map.Entry<byte[], byte[]> next = all.ceilingEntry(place);
        byte[] end = to == null ? Holes.END : to;
        boolean isIn = next != null && Arrays.compareUnsigned(next.getKey(), end) < 0;
        if (!holes.isEmpty()
            && holes.within(place, high).overlaps(place, isIn ? next.getKey() : end)) {
          throw Holes.failure(table);
        }
        return moveTo(isIn ? next : null);
      }

      private boolean previousFrom(byte[] low) {
        byte[] origin = at == null ? place : at.getKey();
        Map.Entry<byte[], byte[]> before = all.lowerEntry(origin);
        boolean isIn = before != null && Arrays.compareUnsigned(before.getKey(), from) >= 0;
        if (!holes.isEmpty()
            && holes
                .within(low, origin)
                .overlaps(isIn ? Holes.Span.of(before.getKey()).to() : from, origin)) {
          throw Holes.failure(table);
        }
        if (!isIn) {
          seek(from);
        }
        return isIn && moveTo(before);
      }

      private boolean moveTo(Map.Entry<byte[], byte[]> row) {
        at = row;
        place = row == null ? place : Arrays.copyOf(row.getKey(), row.getKey().length + 1);
        return row != null;
      }

      @Override
      public TableMark mark() {
        return mark;
      }

      @Override
      public byte[] row() {
        return at.getKey();
      }

      @Override
      public byte[] value() {
        return at.getValue();
      }

      @Override
      public void close() {
        at = null;
      }
    };
  }

  @Override
  public void apply(TableId id, long seqNr, List<RowChange> changes, byte[] note) {
    if (table(id).mark() != null && table(id).mark().seqNr() >= seqNr) {
      throw new IllegalArgumentException(id + " has event " + seqNr + " already");
    }
    repair(id, new TableMark(seqNr, note), changes);
  }

  @Override
  public void repair(TableId id, TableMark mark, List<RowChange> changes) {
    checkOpen();
    SimulatedDisk.Table table = table(id);
    TreeMap<byte[], byte[]> rows =
        table.mark() == null ? new TreeMap<>(Arrays::compareUnsigned) : table.rows();
    if (id.kind() == TableId.RAFT_LOG && read.remove(id)) {
      rows = new TreeMap<>(rows);
    }
    for (RowChange change : changes) {
      if (change.isDelete()) {
        rows.remove(change.row());
      } else {
        rows.put(change.row(), change.value());
      }
    }
    tables.put(id, new SimulatedDisk.Table(rows, mark, table.holes()));
  }

  /** Removes a row without writing a journal event. Used only by planted bugs. */
  public void remove(TableId table, byte[] row) {
    table(table).rows().remove(row);
  }

  @Override
  public Optional<TableMark> mark(TableId table) {
    checkOpen();
    return Optional.ofNullable(table(table).mark());
  }

  /** Flushes all rows to the disk, and deletes the journal events that the rows already reflect. */
  @Override
  public void flush() {
    checkOpen();
    disk.flushed.clear();
    tables.forEach((id, table) -> {
      disk.flushed.put(id, table.copy());
      SimulatedDisk.Events events = disk.journal.get(id.persistenceId());
      while (events != null && !events.kept.isEmpty() && isIn(table, events)) {
        events.kept.remove(0);
        events.deletedTo++;
      }
    });
  }

  @Override
  public DiskSpace diskSpace() {
    return new DiskSpace(Long.MAX_VALUE, Long.MAX_VALUE, 0);
  }

  private static boolean isIn(SimulatedDisk.Table table, SimulatedDisk.Events events) {
    return events.kept.get(0).sequenceNr() <= table.mark().seqNr();
  }

  @Override
  public void drop(TableId table) {
    checkOpen();
    tables.remove(table);
  }

  @Override
  public Holes holes(TableId table) {
    return table(table).holes();
  }

  @Override
  public void fill(TableId id, Holes.Span span, List<RowChange> changes) {
    checkOpen();
    SimulatedDisk.Table table = table(id).copy();
    changes.forEach(change -> table.rows().compute(change.row(), (row, old) -> change.value()));
    tables.replace(
        id, new SimulatedDisk.Table(table.rows(), table.mark(), table.holes().without(span)));
  }

  @Override
  public void addHole(TableId id, Holes.Span span) {
    checkOpen();
    SimulatedDisk.Table table = table(id);
    tables.replace(
        id, new SimulatedDisk.Table(table.rows(), table.mark(), table.holes().with(span)));
  }

  /** Destroys the rows of a span and flushes the hole, as the real store does after corruption. */
  public void damage(TableId id, Holes.Span span) {
    SimulatedDisk.Table table = table(id).copy();
    table.rows().subMap(span.from(), span.to()).keySet().removeIf(row -> !TableMark.isHeadRow(row));
    tables.replace(
        id, new SimulatedDisk.Table(table.rows(), table.mark(), table.holes().with(span)));
    flush();
  }

  /** Returns a row's value, or null if it is absent or destroyed. */
  public byte[] getReadable(TableId table, byte[] row) {
    return table(table).rows().get(row);
  }
}
