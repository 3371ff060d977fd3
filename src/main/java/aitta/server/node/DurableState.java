package aitta.server.node;

import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.persistence.state.StateRescue;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.TableId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.commons.io.function.Uncheck;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a node's RocksDB tables, and recovers from corruption that an earlier run has detected.
 *
 * <p>If the store must be reopened because of corruption, this class lists the suspected tables in
 * a file in the data directory, and the next startup repairs them. If all tables are lost, the data
 * directory is marked as untrusted, which means that it may lack acknowledged writes. This is
 * necessary because the journal may still hold events of older replicas.
 */
final class DurableState {
  private static final Logger LOG = LoggerFactory.getLogger(DurableState.class);

  private final DataDirectory directory;
  private final StateStore store;
  private boolean isRecorded;

  private DurableState(DataDirectory directory, StateStore store) {
    this.directory = directory;
    this.store = store;
  }

  /**
   * Opens the tables. If an earlier run has recorded corruption, first repairs the affected tables.
   *
   * @throws aitta.server.persistence.state.table.StorageException if the store cannot be opened
   */
  static DurableState open(DataDirectory directory, StateSettings settings) {
    Path path = directory.path().resolve("state");
    try {
      Optional<Set<TableId>> suspects =
          directory
              .damagedTables()
              .map(ids -> ids.stream().map(TableId::parse).collect(Collectors.toSet()));
      StateStore store = StateRescue.open(path, settings, suspects, () -> distrust(directory));
      if (suspects.isPresent() && store.compacts()) {
        directory.forgetDamagedTables();
      }
      return new DurableState(directory, store);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Records on disk that the data directory may have lost acknowledged writes, so that empty tables
   * are not mistaken for complete ones.
   */
  private static void distrust(DataDirectory directory) {
    if (directory.hasMadeRanges()) {
      Uncheck.run(directory::distrust);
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
    return store.marks().entrySet().stream()
        .collect(Collectors.toMap(e -> e.getKey().persistenceId(), e -> e.getValue().seqNr()));
  }

  /** Returns the ranges that have a table of the given kind. */
  Set<Integer> ranges(byte kind) {
    return store.tables().stream()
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
    List<TableId> tables = store.tables().stream().filter(table -> isLike(first, table)).toList();
    return tables.isEmpty() ? List.of(first) : tables;
  }

  private static boolean isLike(TableId first, TableId table) {
    return table.kind() == first.kind() && table.range() == first.range();
  }

  /**
   * Checks for corruption for which the store must be reopened, and records the affected tables on
   * disk.
   *
   * @return whether this call has recorded such corruption
   */
  boolean recordCorruption() {
    CorruptionException damage = store.damage().orElse(null);
    // A store does not compact if its repair has failed at startup. A restart would fail again.
    if (damage == null || isRecorded || !store.compacts()) {
      return false;
    }
    LOG.error("The storage is corrupt and is reopened for repair: {}", damage.getMessage());
    try {
      directory.keepDamagedTables(damage.tables().stream().map(TableId::persistenceId).toList());
      isRecorded = true;
      return true;
    } catch (IOException e) {
      LOG.error("Cannot record which tables are damaged: {}", e.getMessage());
      return false;
    }
  }
}
