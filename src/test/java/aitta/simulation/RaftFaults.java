package aitta.simulation;

import aitta.core.ring.ReplicaSet;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.strong.table.RaftTables;
import aitta.server.strong.table.StoredRaftLogs;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;

/** Injects storage faults into Raft replicas: damaged tables and full disks. */
final class RaftFaults {
  private static final long MILLI = 1_000_000;

  /**
   * The row ranges of a Raft replica's table that can be damaged, in this order: the whole table,
   * the log entries, the Raft state, all objects, and two subsets of the objects' rows.
   */
  private static final List<RaftDisk.Block> BLOCKS =
      List.of(
          new RaftDisk.Block(new byte[] {0}, new byte[] {1}),
          new RaftDisk.Block(new byte[] {0, 'e'}, new byte[] {0, 'f'}),
          new RaftDisk.Block(new byte[] {0, 'f'}, new byte[] {1}),
          new RaftDisk.Block(new byte[] {0, 'S'}, new byte[] {0, 'T'}),
          new RaftDisk.Block(new byte[] {0, 'S', 'b'}, new byte[] {0, 'S', 'o'}),
          new RaftDisk.Block(new byte[] {0, 'S', 'o'}, new byte[] {0, 'S', 'p'}));

  /**
   * Upper bounds, in ms, of the delay before a crash that interrupts the replacement of a damaged
   * table. One bound is chosen at random for each crash.
   */
  private static final int[] UNTIL_CRASH = {1, 1, 5, 30, 300, 1_500};

  private final SimulatedCluster cluster;
  private final BiConsumer<SimulatedNode, Long> crash;
  private int damagedRange = -1; // the range that was damaged last, or -1

  /**
   * Creates the fault injector.
   *
   * @param crash kills a node and restarts it after the given number of nanoseconds
   */
  RaftFaults(SimulatedCluster cluster, BiConsumer<SimulatedNode, Long> crash) {
    this.cluster = cluster;
    this.crash = crash;
  }

  /**
   * Whether a Raft replica has yet to replace its damaged table and fetch the data from its peers.
   */
  boolean isRepairing() {
    return damagedRange >= 0 && !canTolerateLoss(damagedRange);
  }

  /**
   * Damages a block in the table that stores a Raft log, and often crashes the node while the node
   * replaces that table.
   *
   * @param isScripted whether the plan schedules the crash itself; if so, the damaged block is one
   *     that is not read at startup
   */
  void damage(SimulatedNode node, int range, boolean isScripted, SplittableRandom random) {
    if (!node.isUp() || !canTolerateLoss(range)) {
      return;
    }
    OpenDisk disk = node.process().state().disk();
    TableId table = RaftStorage.tableOf(disk, range);
    if (disk.mark(table).isEmpty()) {
      return;
    }
    disk.flush(); // only flushed rows can be damaged
    int block = isScripted ? BLOCKS.size() - 1 : random.nextInt(BLOCKS.size());
    cluster.log(() -> "block " + block + " of " + table + " is damaged at " + node.id);
    damagedRange = range;
    RaftDisk.Faults faults = node.disk().logFaults;
    faults.damaged.put(table, BLOCKS.get(block));
    int[] crashes = {isScripted ? 0 : random.nextInt(4)};
    faults.atStep =
        () -> {
          if (crashes[0]-- > 0 && random.nextInt(4) > 0) {
            crashSoon(node, random);
          }
        };
    if (!isScripted && random.nextInt(3) == 0) {
      crashSoon(node, random); // a restart reads rows that are otherwise never read
    }
  }

  private void crashSoon(SimulatedNode node, SplittableRandom random) {
    long until = random.nextLong(UNTIL_CRASH[random.nextInt(UNTIL_CRASH.length)] * MILLI);
    long down = random.nextLong(20, random.nextBoolean() ? 100 : 3_000) * MILLI;
    RaftDisk.Faults faults = node.disk().logFaults;
    Runnable asked = faults.atStep;
    cluster
        .timeline()
        .after(
            until,
            () -> {
              if (faults.atStep == asked) { // otherwise the faults have been healed
                crash.accept(node, down);
              }
            });
  }

  /**
   * Whether the Raft group can tolerate that one replica loses its data. That requires that no node
   * has a damaged table, and that every owner has all entries that it may have acknowledged. Two
   * such losses at once could lose a committed entry.
   */
  private boolean canTolerateLoss(int range) {
    for (SimulatedNode node : cluster.nodes()) {
      if (node.isAbsent()) {
        continue;
      }
      SimulatedDisk directory = node.disk();
      OpenDisk disk = node.isUp() ? node.process().state().disk() : new OpenDisk(directory);
      boolean isLost =
          directory.lostLogs == null
              || directory.lostLogs.contains(range)
              || directory.flushed.keySet().stream()
                  .anyMatch(directory.logFaults.damaged::containsKey);
      if (isLost || cluster.ownersOf(range).contains(node) && !isWhole(disk, range)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isWhole(OpenDisk disk, int range) {
    RaftTables tables = new RaftTables(disk, one -> RaftStorage.tableOf(disk, one));
    return tables.isWhole(range) && StoredRaftLogs.hasReachedItsFloor(disk, tables.of(range));
  }

  /** Fills the disk of this node, or sometimes of all nodes, for {@code lasts} nanoseconds. */
  void fill(SimulatedNode node, long lasts, SplittableRandom random) {
    RaftDisk.FreeSpace room =
        random.nextInt(4) == 0 ? RaftDisk.FreeSpace.NONE : RaftDisk.FreeSpace.RESERVE;
    for (SimulatedNode one : random.nextInt(3) == 0 ? cluster.nodes() : List.of(node)) {
      leave(one, room);
      cluster.timeline().after(lasts, () -> leave(one, RaftDisk.FreeSpace.ENOUGH));
    }
  }

  private void leave(SimulatedNode node, RaftDisk.FreeSpace room) {
    if (node.disk().logFaults.room != room) {
      cluster.log(() -> "free space on the disk of " + node.id + ": " + room);
      node.disk().logFaults.room = room;
    }
  }

  /**
   * Frees all disk space. Damaged blocks stay damaged until a replica detects them. The exception
   * is a range's only replica, whose damage is undone, because the checks allow no lost objects. If
   * that replica is waiting for an operator, this method accepts the loss, and the replica must
   * then salvage all its data.
   */
  void heal() {
    for (SimulatedNode node : cluster.nodes()) {
      leave(node, RaftDisk.FreeSpace.ENOUGH);
      RaftDisk.Faults faults = node.disk().logFaults;
      faults.atStep = () -> {};
      List<TableId> onlyCopies =
          faults.damaged.keySet().stream()
              .filter(table -> hasOnlyCopy(node, table.range()))
              .toList();
      onlyCopies.forEach(faults.damaged::remove);
      if (!node.isUp() || onlyCopies.isEmpty()) {
        continue;
      }
      if (onlyCopies.stream().anyMatch(table -> lacksEvents(node, table))) {
        crash.accept(node, 0L); // restart first: salvaging would discard unreplayed events
      } else {
        node.process()
            .acceptLostLogs(range -> onlyCopies.stream().anyMatch(table -> table.range() == range));
      }
    }
  }

  private boolean hasOnlyCopy(SimulatedNode node, int range) {
    ReplicaSet newest = cluster.decidedSets().newest(range);
    return (newest.hasGrownFromOne() ? newest.before() : newest.owners()).equals(List.of(node.id));
  }

  private static boolean lacksEvents(SimulatedNode node, TableId table) {
    SimulatedDisk.Events events = node.disk().journal.get(table.persistenceId());
    TableMark mark = node.process().state().disk().mark(table).orElse(TableMark.NONE);
    return events != null && events.last() > mark.seqNr();
  }
}
