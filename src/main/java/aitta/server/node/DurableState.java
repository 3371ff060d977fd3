package aitta.server.node;

import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.persistence.state.StateRescue;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.TableId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a node's RocksDB tables, and recovers from corruption that an earlier run has detected.
 *
 * <p>When corruption blocks all writes, this class lists the corrupt tables in a file in the data
 * directory. The next startup drops those tables, and clears the list once new tables have replaced
 * them. If all tables are lost, the data directory is marked as untrusted, which means that it may
 * lack acknowledged writes. This is necessary because the journal may still hold events of older
 * replicas.
 *
 * <p>A node that holds the only copy of some range drops no tables, because no other node could
 * refill them. Such a node runs without compaction until a later startup can read and rewrite all
 * of its tables.
 */
final class DurableState {
  private static final Logger LOG = LoggerFactory.getLogger(DurableState.class);
  private static final String UNKNOWN_TABLE_CORRUPT =
      "corruption in an unidentified table has stopped all writes.";

  private final DataDirectory directory;
  private final StateStore store;
  private final Set<TableId> dropped;
  private final Map<String, Long> marks;
  private boolean isRecorded;

  private DurableState(DataDirectory directory, StateStore store, Set<TableId> dropped) {
    this.directory = directory;
    this.store = store;
    this.dropped = dropped;
    this.marks =
        store.marks().entrySet().stream()
            .collect(Collectors.toMap(e -> e.getKey().persistenceId(), e -> e.getValue().seqNr()));
  }

  /**
   * Opens the tables. If an earlier run has recorded corruption, first drops or rewrites the
   * affected tables.
   *
   * @throws aitta.server.persistence.state.table.StorageException if the store cannot be opened
   */
  static DurableState open(DataDirectory directory, StateSettings settings) {
    Path path = directory.path().resolve("state");
    try {
      List<String> recorded = directory.damagedTables().orElse(null);
      Set<TableId> dropped = new TreeSet<>();
      StateStore rescued;
      if (recorded != null && hasOnlyCopies(directory)) {
        if (!StateRescue.rewrite(path, settings) && !StateRescue.isMissing(path)) {
          rescued = StateRescue.openUncompacted(path, settings, () -> distrust(directory));
          // The store could not be opened and was replaced by an empty one.
          if (rescued.tables().isEmpty()) {
            directory.forgetDamagedTables();
          }
          return new DurableState(directory, rescued, dropped);
        }
        directory.forgetDamagedTables();
        recorded = null;
      }
      if (recorded != null && recorded.isEmpty() && !StateRescue.isMissing(path)) {
        distrust(directory);
        rescued = StateRescue.openEmpty(path, settings, UNKNOWN_TABLE_CORRUPT);
      } else {
        (recorded == null ? List.<String>of() : recorded)
            .forEach(id -> dropped.add(TableId.parse(id)));
        if (StateRescue.isMissing(path)) {
          distrust(directory);
        }
        rescued = StateRescue.open(path, settings, dropped, () -> distrust(directory));
      }
      if (recorded != null && recorded.isEmpty()) {
        directory.forgetDamagedTables();
      }
      return new DurableState(directory, rescued, dropped);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns whether this node is the only owner of some range. A range's previous owners do not
   * count as copies: in a ring that grew from one node to two, the first node stays the only
   * previous owner forever.
   */
  private static boolean hasOnlyCopies(DataDirectory directory) throws IOException {
    Ring ring = directory.ring().orElse(null);
    List<NodeId> onlyThisNode = List.of(directory.node());
    return ring != null
        && (ring.replicas() == 1
            || ring.members().size() == 1
            || ring.replicaSets().stream().anyMatch(set -> set.owners().equals(onlyThisNode)));
  }

  /**
   * Records on disk that the data directory may have lost acknowledged writes, so that empty tables
   * are not mistaken for complete ones.
   */
  private static void distrust(DataDirectory directory) {
    try {
      if (directory.hasMadeRanges()) {
        directory.distrust();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  StateStore store() {
    return store;
  }

  /**
   * Returns the sequence number of the last journal event that each table has applied, keyed by
   * persistence id. A journal with lower sequence numbers has lost events.
   */
  Map<String, Long> marks() {
    return marks;
  }

  /**
   * Returns the ranges whose Raft log was dropped because of corruption. These Raft logs start
   * empty.
   */
  Set<Integer> droppedLogs() {
    return ranges(TableId.RAFT_LOG, dropped);
  }

  /** Returns the ranges that have a table of the given kind. */
  Set<Integer> ranges(byte kind) {
    return ranges(kind, store.tables());
  }

  private static Set<Integer> ranges(byte kind, Collection<TableId> tables) {
    return tables.stream()
        .filter(table -> table.kind() == kind)
        .map(TableId::range)
        .collect(Collectors.toSet());
  }

  /**
   * Returns the tables with the same kind and range as {@code first}, oldest first. The last one is
   * the current table.
   *
   * @param first the id to use if no such table exists yet
   */
  List<TableId> tablesLike(TableId first) {
    List<TableId> tables = new ArrayList<>();
    for (TableId table : store.tables()) {
      if (isLike(first, table)) {
        tables.add(table);
      }
    }
    dropped.stream()
        .filter(table -> isLike(first, table))
        .filter(table -> tables.stream().allMatch(other -> other.compareTo(table) < 0))
        .reduce((earlier, later) -> later)
        .ifPresent(table -> tables.add(table.next()));
    return tables.isEmpty() ? List.of(first) : tables;
  }

  private static boolean isLike(TableId first, TableId table) {
    return table.kind() == first.kind() && table.range() == first.range();
  }

  /**
   * Clears the record of corrupt tables. Call this method after new tables have replaced the
   * dropped ones.
   */
  void replaced() throws IOException {
    if (!dropped.isEmpty()) {
      store.flush();
      directory.forgetDamagedTables();
    }
  }

  /**
   * Checks for corruption that has stopped all writes, and records the affected tables on disk.
   *
   * @return whether this call has recorded such corruption
   */
  boolean recordCorruption() {
    CorruptionException damage = store.damage().orElse(null);
    if (damage == null || isRecorded) {
      return false;
    }
    Set<TableId> all = new TreeSet<>(damage.tables());
    if (dropped.containsAll(all)) {
      // The same tables were already dropped at startup, but the corruption remains, because
      // RocksDB cannot delete a level-0 file without reading it. Record an empty set, which makes
      // the next startup drop all tables.
      all.clear();
    }
    LOG.error(
        "The storage is corrupt and accepts no writes; {} will be dropped if other nodes have"
            + " copies: {}",
        all.isEmpty() ? "all tables" : all,
        damage.getMessage());
    if (!all.isEmpty()) {
      all.addAll(dropped);
    }
    try {
      directory.keepDamagedTables(all.stream().map(TableId::persistenceId).toList());
      isRecorded = true;
      return true;
    } catch (IOException e) {
      LOG.error("Cannot record which tables are damaged: {}", e.getMessage());
      return false;
    }
  }
}
