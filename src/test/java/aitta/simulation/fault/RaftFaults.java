package aitta.simulation.fault;

import aitta.core.raft.HardState;
import aitta.core.raft.Position;
import aitta.core.ring.ReplicaSet;
import aitta.server.persistence.state.table.Holes.Span;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.RaftTable;
import aitta.server.strong.table.SnapshotChunk;
import aitta.server.strong.table.StoredRaftLogs;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.disk.OpenDisk;
import aitta.simulation.disk.RaftDisk;
import aitta.simulation.disk.RaftStorage;
import aitta.simulation.disk.SimulatedDisk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;

/** Injects storage faults into Raft replicas: damaged tables and full disks. */
public final class RaftFaults {
  /**
   * A special value of {@link aitta.simulation.scenario.Plan.Action#lastsMillis} for damage that
   * costs no object.
   */
  public static final long ONLY_INDEXES = 1;

  private static final long MILLI = 1_000_000;

  /**
   * The row ranges of a Raft replica's table that can be damaged, in this order: the whole table,
   * the log entries, the Raft state, all objects, and two subsets of the objects' rows.
   */
  private static final List<Span> BLOCKS =
      List.of(
          new Span(new byte[] {0}, new byte[] {1}),
          new Span(new byte[] {0, 'e'}, new byte[] {0, 'f'}),
          new Span(new byte[] {0, 'f'}, new byte[] {1}),
          new Span(new byte[] {0, 'S'}, new byte[] {0, 'T'}),
          new Span(new byte[] {0, 'S', 'b'}, new byte[] {0, 'S', 'o'}),
          new Span(new byte[] {0, 'S', 'o'}, new byte[] {0, 'S', 'p'}));

  /**
   * Upper bounds, in ms, of the delay before a crash that interrupts the repair of a damaged table.
   * One bound is chosen at random for each crash.
   */
  private static final int[] UNTIL_CRASH = {1, 1, 5, 30, 300, 1_500};

  private static final Span INDEXES = new Span(new byte[] {0, 'S', 'k'}, new byte[] {0, 'S', 'o'});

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

  /** Whether a Raft replica has yet to repair its damaged table with the data of its peers. */
  boolean isRepairing() {
    return damagedRange >= 0 && !canTolerateLoss(damagedRange);
  }

  /**
   * Destroys a block of one replica's table, or different object rows on every owner. A range's
   * only copy loses just index rows, because the checks allow no lost objects.
   *
   * @param mode 0 or {@link #ONLY_INDEXES} if the plan schedules the crashes itself
   */
  void damage(SimulatedNode node, int range, long mode, SplittableRandom random) {
    boolean isScripted = mode == 0 || mode == ONLY_INDEXES;
    if (!node.isUp() || !canTolerateLoss(range)) {
      return;
    }
    List<SimulatedNode> owners = cluster.ownersOf(range);
    if (mode == ONLY_INDEXES || hasOnlyCopy(node, range)) {
      destroy(node, range, INDEXES, isScripted, random);
    } else if (isScripted || owners.size() < 3 || random.nextBoolean()) {
      int block = isScripted ? BLOCKS.size() - 1 : random.nextInt(BLOCKS.size());
      destroy(node, range, BLOCKS.get(block), isScripted, random);
    } else {
      List<byte[]> bounds = new ArrayList<>(List.of(SnapshotChunk.FIRST, SnapshotChunk.END));
      objectsOf(node, range).rows().forEach(row -> bounds.add(row.name()));
      bounds.sort(Arrays::compareUnsigned);
      int[] cuts = random.ints(owners.size() + 1, 0, bounds.size()).sorted().toArray();
      for (int i = 0; i < owners.size(); i++) {
        destroy(
            owners.get(i),
            range,
            new Span(bounds.get(cuts[i]), bounds.get(cuts[i + 1])),
            false,
            random);
      }
    }
  }

  /** Makes a hole, and often crashes the node during the repair. */
  private void destroy(
      SimulatedNode node, int range, Span span, boolean isScripted, SplittableRandom random) {
    TableId table = TableId.log(range);
    if (!node.isUp() || diskOf(node).mark(table).isEmpty()) {
      return;
    }
    cluster.log(() -> "the rows " + span + " of " + table + " are damaged at " + node.id);
    damagedRange = range;
    diskOf(node).damage(table, span);
    if (!cluster.bug().recordsDamage()) {
      diskOf(node).fill(table, span, List.of());
    }
    int[] crashes = {isScripted ? 0 : random.nextInt(4)};
    node.disk().logFaults.atStep =
        () -> {
          if (crashes[0]-- > 0 && random.nextInt(4) > 0) {
            crashSoon(node, random);
          }
        };
    if (!isScripted && random.nextInt(3) == 0) {
      crash.accept(node, 20 * MILLI); // The log cannot be restored from memory.
    } else {
      node.process().damageFound(range);
    }
  }

  private static OpenDisk diskOf(SimulatedNode node) {
    return node.isUp() ? node.process().state().disk() : new OpenDisk(node.disk());
  }

  private static SnapshotChunk objectsOf(SimulatedNode node, int range) {
    return SnapshotChunk.read(
        SnapshotChunk.scan(diskOf(node), TableId.log(range)),
        Position.START,
        new byte[0],
        Integer.MAX_VALUE);
  }

  /**
   * Returns why a repair is incomplete, or null. Accepts the loss of an only copy's index rows, as
   * an operator would.
   */
  String whatIsUnrepaired() {
    for (int range : damagedRange < 0 ? new int[0] : cluster.ranges()) {
      Set<String> copies = new HashSet<>();
      for (SimulatedNode node : cluster.ownersOf(range)) {
        if (!diskOf(node).holes(TableId.log(range)).isEmpty()) {
          if (node.isUp() && hasOnlyCopy(node, range)) {
            node.process().acceptLostLogs(other -> other == range);
          }
          return node.id + " has holes in the Raft table of range " + range;
        }
        copies.add(HexFormat.of().formatHex(objectsOf(node, range).encode()));
      }
      if (copies.size() > 1) {
        return "the owners of range " + range + " have different strong objects";
      }
    }
    return null;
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
      OpenDisk disk = diskOf(node);
      boolean isLost =
          directory.lostLogs == null
              || directory.lostLogs.lost().contains(range)
              || directory.flushed.entrySet().stream()
                  .anyMatch(table ->
                      table.getKey().kind() == TableId.RAFT_LOG
                          && !table.getValue().holes().isEmpty());
      if (isLost || cluster.ownersOf(range).contains(node) && !isWhole(disk, range)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isWhole(OpenDisk disk, int range) {
    TableId table = RaftStorage.tableOf(disk, range);
    HardState state = new RaftTable(table, disk).hardState();
    return state.table() == HardState.Table.WHOLE
        && !state.isLost()
        && StoredRaftLogs.hasReachedItsFloor(disk, table);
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

  /** Frees all disk space, and stops the crashes during repairs. */
  void heal() {
    for (SimulatedNode node : cluster.nodes()) {
      leave(node, RaftDisk.FreeSpace.ENOUGH);
      node.disk().logFaults.atStep = () -> {};
    }
  }

  private boolean hasOnlyCopy(SimulatedNode node, int range) {
    ReplicaSet newest = cluster.decidedSets().newest(range);
    return (newest.hasGrownFromOne() ? newest.before() : newest.owners()).equals(List.of(node.id));
  }
}
