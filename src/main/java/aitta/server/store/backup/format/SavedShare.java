package aitta.server.store.backup.format;

import aitta.core.codec.MalformedException;
import aitta.core.strong.SavedObjects;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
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
import aitta.server.strong.table.SavedRaftLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.commons.io.function.IORunnable;
import org.apache.commons.io.function.IOSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the RocksDB checkpoints from which a node writes its share of a one-time backup. Not
 * thread-safe.
 */
public final class SavedShare implements AutoCloseable {

  /** The replica of one range in a checkpoint. */
  record Replica(
      SavedShare share, CheckpointReader state, TableId table, long collections, SavedRounds rounds)
      implements SavedReplica {
    @Override
    public SavedRows rows() throws IOException {
      TableScan scan = share.reading(() -> state.scan(table, RowNames.FIRST_KEY, null));
      return new Rows(share, Objects.requireNonNull(scan));
    }

    @Override
    public String toString() {
      return share + ": " + table;
    }
  }

  private record Rows(SavedShare share, TableScan scan) implements SavedRows {
    @Override
    public byte @Nullable [] next() throws IOException {
      return share.reading(() -> scan.next() ? scan.row() : null);
    }

    @Override
    public Siblings siblings() throws IOException {
      return Objects.requireNonNull(share.reading(() -> SiblingsFormat.decode(scan.value())));
    }

    @Override
    public void close() {
      scan.close();
    }
  }

  private final Path folder;
  private final Manifest manifest;
  private final ClusterSecrets secrets;
  private final List<CheckpointReader> states = new ArrayList<>();
  private final List<Replica> replicas = new ArrayList<>();
  private final Map<Integer, SavedRaftLog> logs = new TreeMap<>(); // The best log of each range.
  private @Nullable SavedHints hints;

  private SavedShare(Path folder, Manifest manifest, ClusterSecrets secrets) {
    this.folder = folder;
    this.manifest = manifest;
    this.secrets = secrets;
  }

  /**
   * Opens checkpoints of one node.
   *
   * @param folder the directory that contains the checkpoints, for error messages
   * @param checkpoints newest first. An older one contributes only the tables that the newer ones
   *     lack, and its hints and Raft logs
   */
  public static SavedShare open(
      Path folder, List<Path> checkpoints, Manifest manifest, ClusterSecrets secrets)
      throws IOException {
    SavedShare share = new SavedShare(folder, manifest, secrets);
    try {
      share.read(() -> share.openStates(checkpoints));
      return share;
    } catch (IOException | RuntimeException e) {
      share.close();
      throw e;
    }
  }

  private void openStates(List<Path> checkpoints) {
    Set<TableId> later = new HashSet<>();
    for (Path path : checkpoints) {
      CheckpointReader state = CheckpointReader.open(path);
      states.add(state);
      state
          .newest(TableId.RANGE)
          .forEach(
              (table, mark) -> {
                if (later.add(table)) {
                  replicas.add(replicaIn(state, table, mark));
                }
              });
      state
          .newest(TableId.RAFT_LOG)
          .forEach((table, mark) -> add(new SavedRaftLog(state, table, mark)));
    }
    hints = new SavedHints(states, manifest.ranges());
  }

  private void add(SavedRaftLog log) {
    logs.merge(log.range(), log, (one, other) -> end(other).isBetterThan(end(one)) ? other : one);
  }

  private static LogEnd end(SavedRaftLog log) {
    return new LogEnd(log.range(), log.isWhole(), log.last());
  }

  private Replica replicaIn(CheckpointReader state, TableId table, TableMark mark) {

    long collections = RangeReplicaSerializer.decodeState(mark.note()).collections();
    SavedRounds rounds = new SavedRounds(collections);
    rounds.add(collections, SavedReplicas.collection(row -> state.get(table, row), collections));
    return new Replica(this, state, table, collections, rounds);
  }

  public Manifest manifest() {
    return manifest;
  }

  public ClusterSecrets secrets() {
    return secrets;
  }

  /** Returns the replicas of eventual buckets for a {@link SavedPosition#part(int, boolean)}. */
  public List<Replica> replicas(int part) {
    return replicas.stream()
        .filter(replica -> SavedPosition.part(replica.table().range(), false) == part)
        .toList();
  }

  /** Returns the end of the most up-to-date Raft log of each range. */
  public List<LogEnd> logs() {
    return logs.values().stream().map(SavedShare::end).toList();
  }

  /** Returns whether {@link #logs} has a whole Raft log of the range. */
  public boolean hasObjects(int range) {
    return logs.containsKey(range) && logs.get(range).isWhole();
  }

  /**
   * Visits the objects of a range that {@linkplain #hasObjects has them}, in the form of {@link
   * SavedObjects#visitForJoin}.
   */
  public void visitForJoin(int range, SavedObjects.Visitor<IOException> visitor)
      throws IOException {
    read(() -> Objects.requireNonNull(logs.get(range)).visitForJoin(visitor));
  }

  /**
   * Checks that no table is hidden by damage. Any other damage shows when its rows are read.
   *
   * @throws BackupDamagedException naming the damaged file
   */
  public void verifyListOfTables() throws IOException {
    read(() -> states.forEach(CheckpointReader::verifyMarks));
  }

  /** Visits the hints that the node stores for the keys of a range. */
  public void hints(int range, SavedHints.Visitor<IOException> visitor) throws IOException {
    read(() -> Objects.requireNonNull(hints).visit(range, visitor));
  }

  /**
   * Runs a read, and reports any storage failure as a {@link BackupDamagedException} that names the
   * folder.
   */
  private <T> @Nullable T reading(IOSupplier<T> reading) throws IOException {
    try {
      return reading.get();
    } catch (CorruptionException e) {
      String file = e.file().orElse("a blob file");
      throw new BackupDamagedException(folder + ": " + file + " is damaged: " + e.getMessage(), e);
    } catch (MalformedException | StorageException e) {
      throw new BackupDamagedException(folder + " cannot be read: " + e.getMessage());
    }
  }

  private void read(IORunnable action) throws IOException {
    reading(
        () -> {
          action.run();
          return action;
        });
  }

  @Override
  public void close() {
    states.forEach(CheckpointReader::close);
  }

  @Override
  public String toString() {
    return folder.toString();
  }
}
