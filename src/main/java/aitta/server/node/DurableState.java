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
 * Opens a node's RocksDB tables and tracks corruption across restarts. Corrupt tables that block
 * all writes are recorded before the store is closed, and dropped when it is reopened. The record
 * is cleared once new tables have replaced them. If all tables are lost, the data directory is
 * marked as untrusted, like a restored copy, because the journal may still hold older replicas.
 *
 * <p>A node that holds the only copy of some range drops nothing, because no other node could
 * refill its tables. It runs without compaction until, at some startup, all of its tables can be
 * read and rewritten.
 */
final class DurableState {
  private static final Logger LOG = LoggerFactory.getLogger(DurableState.class);
  private static final String WHOLE = "corruption in an unidentified table has stopped all writes.";

  private final DataDirectory directory;
  private final StateStore store;
  private final Set<TableId> dropped;
  private final Map<String, Long> marks;
  private boolean isNoted;

  private DurableState(DataDirectory directory, StateStore store, Set<TableId> dropped) {
    this.directory = directory;
    this.store = store;
    this.dropped = dropped;
    this.marks =
        store.marks().entrySet().stream()
            .collect(Collectors.toMap(e -> e.getKey().persistenceId(), e -> e.getValue().seqNr()));
  }

  /**
   * Opens the tables, and deals with any corruption that an earlier run has recorded.
   *
   * @throws aitta.server.persistence.state.table.StorageException if the store cannot be opened
   */
  static DurableState open(DataDirectory directory, StateSettings settings) {
    Path path = directory.path().resolve("state");
    try {
      List<String> noted = directory.damagedTables().orElse(null);
      Set<TableId> dropped = new TreeSet<>();
      StateStore rescued;
      if (noted != null && hasOnlyCopies(directory)) {
        if (!StateRescue.rewrite(path, settings) && !StateRescue.isMissing(path)) {
          rescued = StateRescue.openUncompacted(path, settings, () -> distrust(directory));
          // The store could not be opened and was replaced by an empty one.
          if (rescued.tables().isEmpty()) {
            directory.forgetDamagedTables();
          }
          return new DurableState(directory, rescued, dropped);
        }
        directory.forgetDamagedTables();
        noted = null;
      }
      if (noted != null && noted.isEmpty() && !StateRescue.isMissing(path)) {
        distrust(directory);
        rescued = StateRescue.openEmpty(path, settings, WHOLE);
      } else {
        (noted == null ? List.<String>of() : noted).forEach(id -> dropped.add(TableId.parse(id)));
        if (StateRescue.isMissing(path)) {
          distrust(directory);
        }
        rescued = StateRescue.open(path, settings, dropped, () -> distrust(directory));
      }
      if (noted != null && noted.isEmpty()) {
        directory.forgetDamagedTables();
      }
      return new DurableState(directory, rescued, dropped);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns whether this node is the only owner of some range. Previous owners are ignored, because
   * a two-node ring would list its first node as the only previous owner forever.
   */
  private static boolean hasOnlyCopies(DataDirectory directory) throws IOException {
    Ring ring = directory.ring().orElse(null);
    List<NodeId> alone = List.of(directory.node());
    return ring != null
        && (ring.replicas() == 1
            || ring.members().size() == 1
            || ring.replicaSets().stream().anyMatch(set -> set.owners().equals(alone)));
  }

  /**
   * Durably marks the data directory as untrusted, so that empty tables are not mistaken for
   * complete ones.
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
   * Returns the sequence number of the last event applied to each table, by persistence id. The
   * journal must have reached at least these numbers.
   */
  Map<String, Long> marks() {
    return marks;
  }

  /**
   * Returns the ranges whose Raft log tables were dropped because of corruption and start empty.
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
    if (damage == null || isNoted) {
      return false;
    }
    Set<TableId> all = new TreeSet<>(damage.tables());
    if (dropped.containsAll(all)) {
      // Dropping these tables did not help, because RocksDB cannot delete a level-0 file without
      // reading it. An empty set requests that all tables be dropped.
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
      isNoted = true;
      return true;
    } catch (IOException e) {
      LOG.error("Cannot record which tables are damaged: {}", e.getMessage());
      return false;
    }
  }
}
