package aitta.server.store.backup.format;

import aitta.core.codec.MalformedException;
import aitta.core.model.Key;
import aitta.core.strong.SavedObjects;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Reads the files that one node contributed to a full backup, which are RocksDB checkpoints. Not
 * thread-safe.
 */
public final class SavedShare implements NodeShare {
  /** A read operation that may run into a damaged file. */
  private interface Reading<T> {
    T read() throws IOException;
  }

  /** The replica of one range in a checkpoint. */
  record Replica(
      SavedShare share,
      CheckpointReader state,
      TableId table,
      long collections,
      List<DeadKey> forgotten)
      implements SavedReplica {
    @Override
    public SavedRows rows() throws IOException {
      TableScan scan = share.reading(() -> state.scan(table, RowNames.FIRST_KEY, null));
      return new Rows(share, scan);
    }

    @Override
    public String toString() {
      return share + ": " + table;
    }
  }

  private record Rows(SavedShare share, TableScan scan) implements SavedRows {
    @Override
    public byte[] next() throws IOException {
      return share.reading(() -> scan.next() ? scan.row() : null);
    }

    @Override
    public Siblings siblings() throws IOException {
      return share.reading(() -> SiblingsFormat.decode(scan.value()));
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
  private final List<SavedRaftLog> logs = new ArrayList<>();
  private SavedHints hints;

  private SavedShare(Path folder, Manifest manifest, ClusterSecrets secrets) {
    this.folder = folder;
    this.manifest = manifest;
    this.secrets = secrets;
  }

  /**
   * Opens the folder that holds one node's files of a full backup.
   *
   * @throws BackupDamagedException if a file is missing, has the wrong length or is unreadable; the
   *     message names the file
   */
  public static SavedShare open(Path folder) throws IOException {
    if (ShareFolder.isUnfinished(folder)) {
      throw new BackupDamagedException(folder + " was never completed and cannot be used");
    }
    Manifest manifest = Manifest.read(folder);
    manifest.checkFiles(folder);
    SavedShare share = new SavedShare(folder, manifest, ClusterSecrets.read(folder));
    try {
      share.reading(
          () -> {
            share.openStates();
            return null;
          });
      return share;
    } catch (IOException | RuntimeException e) {
      share.close();
      throw e;
    }
  }

  private void openStates() {
    Set<TableId> later = new HashSet<>();
    for (String name : List.of(ShareFolder.STATE, ShareFolder.FIRST)) {
      Path path = folder.resolve(name);
      if (Files.isDirectory(path)) {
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
            .forEach((table, mark) -> logs.add(new SavedRaftLog(state, table, mark)));
      }
    }
    hints = new SavedHints(states, manifest.ranges());
  }

  private Replica replicaIn(CheckpointReader state, TableId table, TableMark mark) {
    byte[] row = state.get(table, SavedReplicas.collectionRow());
    long collections = RangeReplicaSerializer.decodeState(mark.note()).collections();
    return new Replica(this, state, table, collections, SavedReplicas.collection(row, collections));
  }

  @Override
  public Manifest manifest() {
    return manifest;
  }

  @Override
  public ClusterSecrets secrets() {
    return secrets;
  }

  @Override
  public Instant savedUntil() {
    return Instant.parse(manifest.started());
  }

  @Override
  public TimeSpan span() {
    return new TimeSpan(savedUntil(), savedUntil());
  }

  @Override
  public void verifyOtherTimes() {} // A full backup covers only one point in time.

  @Override
  public List<Replica> replicas(int part) {
    return replicas.stream()
        .filter(replica -> SavedPosition.part(replica.table().range(), false) == part)
        .toList();
  }

  @Override
  public List<SavedRaftLog> logs() {
    return logs;
  }

  @Override
  public void visit(SavedRaftLog log, SavedObjects.Visitor<IOException> visitor)
      throws IOException {
    reading(
        () -> {
          log.visit(System.currentTimeMillis(), visitor);
          return null;
        });
  }

  @Override
  public void verify() throws IOException {
    reading(
        () -> {
          states.forEach(CheckpointReader::verify);
          for (Replica replica : replicas) {
            try (TableScan scan = replica.state().scan(replica.table(), RowNames.FIRST_KEY, null)) {
              while (scan.next()) {
                SiblingsFormat.decode(scan.value());
              }
            }
          }
          for (SavedRaftLog log : logs) {
            log.visit(0, (key, version) -> {});
          }
          return null;
        });
  }

  @Override
  public void hints(int range, BiConsumer<Key, Siblings> visitor) throws IOException {
    reading(
        () -> {
          hints.visit(range, visitor);
          return null;
        });
  }

  /**
   * Runs a read, and reports any storage failure as a {@link BackupDamagedException} that names the
   * backup folder.
   */
  private <T> T reading(Reading<T> reading) throws IOException {
    try {
      return reading.read();
    } catch (CorruptionException e) {
      String file = e.file().orElse("one of " + blobs());
      throw new BackupDamagedException(folder + ": " + file + " is damaged: " + e.getMessage());
    } catch (MalformedException | StorageException e) {
      throw new BackupDamagedException(folder + " cannot be read: " + e.getMessage());
    }
  }

  /**
   * Lists all blob files for an error message, because RocksDB does not report which one is
   * damaged.
   */
  private String blobs() {
    return manifest.files().stream()
        .map(Manifest.SavedFile::path)
        .filter(path -> path.endsWith(".blob"))
        .collect(Collectors.joining(", "));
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
