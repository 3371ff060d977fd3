package aitta.simulation;

import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.strong.table.RaftTables;
import aitta.server.strong.table.StoredRaftLogs;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;

/** Damages the tables of logs, and fills the disks under them. */
final class RaftFaults {
  private static final long MILLI = 1_000_000;

  /** All rows, entries, the log's state, all objects, and some of their rows. */
  private static final List<RaftDisk.Block> BLOCKS =
      List.of(
          new RaftDisk.Block(new byte[] {0}, new byte[] {1}),
          new RaftDisk.Block(new byte[] {0, 'e'}, new byte[] {0, 'f'}),
          new RaftDisk.Block(new byte[] {0, 'f'}, new byte[] {1}),
          new RaftDisk.Block(new byte[] {0, 'S'}, new byte[] {0, 'T'}),
          new RaftDisk.Block(new byte[] {0, 'S', 'b'}, new byte[] {0, 'S', 'o'}),
          new RaftDisk.Block(new byte[] {0, 'S', 'o'}, new byte[] {0, 'S', 'p'}));

  /** Most milliseconds from a step of a replacement to a crash. */
  private static final int[] UNTIL_CRASH = {1, 1, 5, 30, 300, 1_500};

  private final SimulatedCluster cluster;
  private final BiConsumer<SimulatedNode, Long> crash;
  private int damagedRange = -1; // of the last damage

  /**
   * @param crash kills a node for so many nanoseconds
   */
  RaftFaults(SimulatedCluster cluster, BiConsumer<SimulatedNode, Long> crash) {
    this.cluster = cluster;
    this.crash = crash;
  }

  /** Whether a damaged table is not replaced and filled yet. */
  boolean isMending() {
    return damagedRange >= 0 && !isSound(damagedRange);
  }

  /**
   * Damages a block of a log's table. Often the node crashes while it replaces that.
   *
   * @param isScripted whether the plan has the crash, and wants a block that a start does not read
   */
  void damage(SimulatedNode node, int range, boolean isScripted, SplittableRandom random) {
    if (!node.isUp() || !isSound(range)) {
      return;
    }
    OpenDisk disk = node.process().state().disk();
    TableId table = RaftStorage.tableOf(disk, range);
    if (disk.mark(table).isEmpty()) {
      return;
    }
    disk.flush(); // rows in memory take no damage
    int block = isScripted ? BLOCKS.size() - 1 : random.nextInt(BLOCKS.size());
    cluster.tell(() -> "block " + block + " of " + table + " is damaged at " + node.id);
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
      crashSoon(node, random); // a start reads what else nobody does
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
              if (faults.atStep == asked) { // else all has healed
                crash.accept(node, down);
              }
            });
  }

  /**
   * Whether a log may lose one more table: no node has a damaged one, and all owners have a whole
   * one, with the entries that they may have had. No majority would survive two losses.
   */
  private boolean isSound(int range) {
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

  /** Fills the disk of a node for a while, or those of all. */
  void fill(SimulatedNode node, long lasts, SplittableRandom random) {
    RaftDisk.Room room = random.nextInt(4) == 0 ? RaftDisk.Room.NONE : RaftDisk.Room.RESERVE;
    for (SimulatedNode one : random.nextInt(3) == 0 ? cluster.nodes() : List.of(node)) {
      leave(one, room);
      cluster.timeline().after(lasts, () -> leave(one, RaftDisk.Room.ENOUGH));
    }
  }

  private void leave(SimulatedNode node, RaftDisk.Room room) {
    if (node.disk().logFaults.room != room) {
      cluster.tell(() -> "room on the disk of " + node.id + ": " + room);
      node.disk().logFaults.room = room;
    }
  }

  /**
   * Makes room. Damage stays until it is found, but in an only copy: the checks excuse no lost
   * object. Its log waits for an operator all the same, and has to salvage everything.
   */
  void heal() {
    for (SimulatedNode node : cluster.nodes()) {
      leave(node, RaftDisk.Room.ENOUGH);
      RaftDisk.Faults faults = node.disk().logFaults;
      faults.atStep = () -> {};
      List<TableId> onlyCopies =
          faults.damaged.keySet().stream()
              .filter(table -> cluster.ownersOf(table.range()).equals(List.of(node)))
              .toList();
      onlyCopies.forEach(faults.damaged::remove);
      if (!node.isUp() || onlyCopies.isEmpty()) {
        continue;
      }
      if (onlyCopies.stream().anyMatch(table -> lacksEvents(node, table))) {
        crash.accept(node, 0L); // a salvage gives up what damage has kept from being replayed
      } else {
        node.process()
            .acceptLostLogs(range -> onlyCopies.stream().anyMatch(table -> table.range() == range));
      }
    }
  }

  private static boolean lacksEvents(SimulatedNode node, TableId table) {
    SimulatedDisk.Events events = node.disk().journal.get(table.persistenceId());
    TableMark mark = node.process().state().disk().mark(table).orElse(TableMark.NONE);
    return events != null && events.last() > mark.seqNr();
  }
}
