package aitta.server.backup.continuous;

import aitta.core.codec.MalformedException;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.backup.continuous.IncrementHeader.Contents;
import aitta.server.backup.continuous.IncrementHeader.Section;
import aitta.server.backup.format.BackupDamagedException;
import aitta.server.backup.format.ClusterSecrets;
import aitta.server.backup.format.LogEnd;
import aitta.server.backup.format.Manifest;
import aitta.server.backup.format.MemoryRows;
import aitta.server.backup.format.SavedRange;
import aitta.server.backup.format.SavedReplica;
import aitta.server.backup.format.SavedRounds;
import aitta.server.backup.format.SavedRows;
import aitta.server.backup.storage.BackupStorage;
import aitta.server.cluster.engine.ReplicaView;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.eventual.hint.SavedHints;
import aitta.server.eventual.replica.RangeReplicaSerializer;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.eventual.replica.table.SavedReplicas;
import aitta.server.persistence.state.CheckpointReader;
import aitta.server.persistence.state.TableScan;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.strong.table.RaftTables;
import aitta.server.strong.table.SavedRaftLog;
import aitta.server.strong.table.StrongRowNames;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import org.apache.commons.io.function.IORunnable;
import org.jspecify.annotations.Nullable;

/**
 * Writes a node's share of a one-time backup, which is a single base in the format of a continuous
 * backup. Unlike a continuous backup, it must contain every acknowledged write. It therefore also
 * has the node's hints, and the Raft entries that the node had not applied yet.
 */
public final class BaseFile {
  private static final int ROWS_PER_REPORT = 64;

  /**
   * A RocksDB checkpoint of a node.
   *
   * @param raftEpochs returns the {@link ReplicaView#epoch} that a range's Raft replica had then
   */
  public record Checkpoint(Path path, IntUnaryOperator raftEpochs) {}

  private record RangeTable(CheckpointReader state, TableId id, TableMark mark) {
    SavedReplica replica(TableScan scan) {
      long collections = RangeReplicaSerializer.decodeState(mark.note()).collections();
      SavedRounds rounds = new SavedRounds(collections);
      rounds.add(collections, SavedReplicas.collection(row -> state.get(id, row), collections));
      return new SavedReplica(id.toString(), true, false, collections, 0, rounds, new Rows(scan));
    }
  }

  private record Rows(TableScan scan) implements SavedRows {
    @Override
    public byte @Nullable [] next() {
      return scan.next() ? scan.row() : null;
    }

    @Override
    public Siblings siblings() {
      return SiblingsFormat.decode(scan.value());
    }
  }

  private final IncrementWriter writer;
  private final IORunnable progress;
  private long rows;

  private BaseFile(IncrementWriter writer, IORunnable progress) {
    this.writer = writer;
    this.progress = progress;
  }

  /** Returns the name of the file of a backup that started at the given time. */
  public static String name(Instant started) {
    return new Increment(0, 1, started).fileName();
  }

  /**
   * Writes the file from the RocksDB checkpoints of one node.
   *
   * @param checkpoints newest first. An older one contributes only the tables that the newer ones
   *     lack, and its hints and Raft logs
   * @param manifest names the file
   * @param progress is called for each range, and after every few keys. It may throw to stop
   *     writing, which discards the file
   * @return the length of the file
   * @throws BackupDamagedException if a checkpoint cannot be read
   */
  public static long write(
      List<Checkpoint> checkpoints,
      Manifest manifest,
      ClusterSecrets secrets,
      BackupStorage folder,
      IORunnable progress)
      throws IOException {
    Path parent = checkpoints.get(0).path().getParent();
    List<CheckpointReader> states = new ArrayList<>();
    try {
      checkpoints.forEach(one -> states.add(CheckpointReader.open(one.path())));
      // Damage could hide a whole table. Any other damage shows when its rows are read.
      states.forEach(CheckpointReader::verifyMarks);
      Map<Integer, SavedRaftLog> logs = bestLogs(states);
      Set<Integer> owned = authoritativeRanges(checkpoints, states);
      // An empty log does not show that its range has ever been used.
      logs.values()
          .removeIf(
              log -> !owned.contains(log.range()) && log.isWhole() && log.last().index() == 0);
      List<SavedPosition> partial =
          logs.keySet().stream()
              .filter(range -> !owned.contains(range))
              .map(range -> SavedPosition.partial(SavedPosition.part(range, true), null))
              .toList();
      List<LogEnd> ends = logs.values().stream().map(BaseFile::end).toList();
      var header = new IncrementHeader(manifest, secrets, new Contents(partial, true, ends));
      try (IncrementWriter writer = new IncrementWriter(new IncrementFolder(folder), header)) {
        new BaseFile(writer, progress).writeRanges(manifest.ranges(), states, logs);
        return writer.finish();
      }
    } catch (CorruptionException e) {
      String file = e.file().orElse("a blob file");
      throw new BackupDamagedException(parent + ": " + file + " is damaged: " + e.getMessage(), e);
    } catch (MalformedException | StorageException e) {
      throw new BackupDamagedException(parent + " cannot be read: " + e.getMessage(), e);
    } finally {
      states.forEach(CheckpointReader::close);
    }
  }

  /** Returns the ranges of which a checkpoint has the complete Raft replica of an owner. */
  private static Set<Integer> authoritativeRanges(
      List<Checkpoint> checkpoints, List<CheckpointReader> states) {
    Set<Integer> ranges = new HashSet<>();
    for (int i = 0; i < states.size(); i++) {
      for (TableId table : states.get(i).newest(TableId.RAFT_LOG).keySet()) {
        int epoch = checkpoints.get(i).raftEpochs().applyAsInt(table.range());
        try (ReplicaView view =
            RaftTables.view(states.get(i).scan(table, new byte[0], null), epoch)) {
          if (view.isAuthoritative()) {
            ranges.add(table.range());
          }
        }
      }
    }
    return ranges;
  }

  /** Returns the most up-to-date Raft log of each range. */
  private static Map<Integer, SavedRaftLog> bestLogs(List<CheckpointReader> states) {
    Map<Integer, SavedRaftLog> logs = new TreeMap<>();
    for (CheckpointReader state : states) {
      for (Map.Entry<TableId, TableMark> table : state.newest(TableId.RAFT_LOG).entrySet()) {
        SavedRaftLog log = new SavedRaftLog(state, table.getKey(), table.getValue());
        logs.merge(
            log.range(), log, (best, next) -> end(next).isBetterThan(end(best)) ? next : best);
      }
    }
    return logs;
  }

  private static LogEnd end(SavedRaftLog log) {
    return new LogEnd(log.range(), log.isWhole(), log.last());
  }

  private void writeRanges(
      int ranges, List<CheckpointReader> states, Map<Integer, SavedRaftLog> logs)
      throws IOException {
    SavedHints hints = new SavedHints(states, ranges);
    Map<TableId, RangeTable> tables = new LinkedHashMap<>();
    for (CheckpointReader state : states) {
      state
          .newest(TableId.RANGE)
          .forEach((id, mark) -> tables.putIfAbsent(id, new RangeTable(state, id, mark)));
    }
    for (int range = 0; range < ranges; range++) {
      progress.run();
      writeHints(range, hints);
      writeEventual(range, tables.values());
      writeStrong(range, logs.get(range));
    }
    progress.run();
  }

  private void writeHints(int range, SavedHints hints) throws IOException {
    writer.begin(
        new Section(SavedPosition.part(range, false), false, 0, List.of(), Section.Kind.HINTS, 0));
    hints.visit(range, (key, siblings) -> write(RowNames.of(key), siblings));
    writer.end();
  }

  /** Writes one replica, although the checkpoints hold two if the table was replaced meanwhile. */
  private void writeEventual(int range, Collection<RangeTable> tables) throws IOException {
    List<TableScan> scans = new ArrayList<>();
    List<SavedReplica> replicas = new ArrayList<>();
    try {
      for (RangeTable table : tables.stream().filter(one -> one.id().range() == range).toList()) {
        TableScan scan = table.state().scan(table.id(), RowNames.FIRST_KEY, null);
        scans.add(scan);
        replicas.add(table.replica(scan));
      }
      if (!replicas.isEmpty()) {
        writeMerged(SavedPosition.part(range, false), new SavedRange(replicas, skipped -> {}));
      }
    } finally {
      scans.forEach(TableScan::close);
    }
  }

  private void writeMerged(int part, SavedRange merged) throws IOException {
    writer.begin(new Section(part, true, merged.collections(), merged.forgotten()));
    SavedRows keys = merged.rows(new MemoryRows());
    for (byte[] row = keys.next(); row != null; row = keys.next()) {
      Siblings siblings = keys.siblings();
      if (!siblings.versions().isEmpty()) {
        write(row, siblings);
      }
    }
    writer.end();
  }

  private void writeStrong(int range, @Nullable SavedRaftLog log) throws IOException {
    if (log != null && log.isWhole()) {
      writer.begin(new Section(SavedPosition.part(range, true), true, 0, List.of()));
      log.visitForJoin((key, siblings) -> write(StrongRowNames.of(key), siblings));
      writer.end();
    }
  }

  private void write(byte[] row, Siblings siblings) throws IOException {
    writer.write(row, siblings);
    if (++rows % ROWS_PER_REPORT == 0) {
      progress.run();
    }
  }
}
