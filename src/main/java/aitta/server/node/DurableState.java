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
 * Opens a node's tables, and remembers damage over restarts. Damaged tables that stop all writes
 * are recorded before the store is closed, dropped when it is opened again, and forgotten once new
 * ones have replaced them. If all tables are lost, the data directory counts as copied, as the
 * journal may still hold older replicas.
 *
 * <p>A node with the only copies drops nothing, as nobody could fill new tables. It does without
 * compaction until, at a start, all its tables can be read and written anew.
 */
final class DurableState {
  private static final Logger LOG = LoggerFactory.getLogger(DurableState.class);
  private static final String WHOLE = "damage in an unknown table has stopped all writes.";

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
   * @throws aitta.server.persistence.state.table.StorageException if the disk does not allow it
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
          if (rescued.tables().isEmpty()) { // it did not open, and was replaced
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

  /** Former owners do not count: a ring of two would name its first node as such for ever. */
  private static boolean hasOnlyCopies(DataDirectory directory) throws IOException {
    Ring ring = directory.ring().orElse(null);
    List<NodeId> alone = List.of(directory.node());
    return ring != null
        && (ring.replicas() == 1
            || ring.members().size() == 1
            || ring.replicaSets().stream().anyMatch(set -> set.owners().equals(alone)));
  }

  /** Records the loss on disk, before empty tables could be taken for complete ones. */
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
   * Number of the last event in each table, by persistence id. The journal must have been at least
   * so far.
   */
  Map<String, Long> marks() {
    return marks;
  }

  /** Ranges whose logs were damaged, and begin anew. */
  Set<Integer> droppedLogs() {
    return ranges(TableId.LOG, dropped);
  }

  /** Ranges that have tables of a kind. */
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
   * Tables of a range, or of hints, in order. The last one is to be used.
   *
   * @param first id of the first table, if there is none yet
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

  /** Forgets the dropped tables, once new ones have replaced them. */
  void replaced() throws IOException {
    if (!dropped.isEmpty()) {
      store.flush();
      directory.forgetDamagedTables();
    }
  }

  /**
   * Records damage that has stopped all writes.
   *
   * @return whether such damage has just been recorded
   */
  boolean noteDamage() {
    CorruptionException damage = store.damage().orElse(null);
    if (damage == null || isNoted) {
      return false;
    }
    Set<TableId> all = new TreeSet<>(damage.tables());
    if (dropped.containsAll(all)) {
      // Dropping did not help: RocksDB deletes no file of its first level without reading it.
      all.clear();
    }
    LOG.error(
        "The storage accepts no writes any more; {} will be dropped, if other nodes have copies: {}",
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
