package aitta.server.backup;

import aitta.core.codec.FeatureLevel;
import aitta.core.codec.Output;
import aitta.core.feed.FeedPosition;
import aitta.core.feed.KnownFeedPositions;
import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.backup.continuous.ContinuousBackup;
import aitta.server.backup.format.BackupHistory;
import aitta.server.backup.format.ClusterSecrets;
import aitta.server.backup.format.NodeIdentity;
import aitta.server.backup.full.NodeBackup;
import aitta.server.backup.storage.BackupStorage;
import aitta.server.backup.storage.DirectoryStorage;
import aitta.server.cluster.engine.ReplicaView;
import aitta.server.cluster.peer.ColdFormat;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.support.config.TimeLimits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/** A test node with a real state store, which serves as the source of backups. */
public final class SavedNode implements ContinuousBackup.Source, NodeBackup.Source, AutoCloseable {
  public static final int RANGES = 16;
  private static final byte[] PLACES = {0, 'p'};
  public static final byte[] SECRET = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

  public final NodeBackup backup;
  private final StateStore store;
  private final String name;
  private final BackupHistory history;
  public volatile List<String> members = List.of("n1", "n2");
  public volatile byte[] settings = new byte[0];
  public volatile boolean diskFull;
  public volatile boolean isOwner = true;

  /** Runs before each check of the disk, which a backup also makes while it writes its file. */
  public volatile Runnable onDiskCheck = () -> {};

  /** Runs after a continuous backup has listed the tables, and before it opens them. */
  public volatile Runnable afterListing = () -> {};

  /**
   * The record of which change feed cursors are valid, which is stored with each replica. A test
   * changes it to simulate a restart.
   */
  public KnownFeedPositions places = KnownFeedPositions.NONE.started(7, 0);

  private final Map<TableId, Long> collections = new HashMap<>();
  private long events;

  public SavedNode(Path home, Path backups, String name, Clock clock) {
    this(home, new DirectoryStorage(backups), name, clock);
  }

  public SavedNode(Path home, BackupStorage backups, String name, Clock clock) {
    this.name = name;
    history = new BackupHistory(home.resolve(name + ".history"));
    store = StateStore.open(home.resolve(name), StateSettings.defaults());
    NodeIdentity identity = new NodeIdentity("barn", "ring-1", name, RANGES, 3);
    backup = new NodeBackup(backups, identity, this, clock, TimeLimits.DEFAULT.backupPrepare());
  }

  @Override
  public BackupHistory history() {
    return history;
  }

  public StateStore store() {
    return store;
  }

  public void put(Key key, Siblings siblings) {
    put(table(key), key, siblings);
  }

  public static TableId table(Key key) {
    return TableId.inEpoch(key.range(RANGES), 1);
  }

  void put(TableId table, Key key, Siblings siblings) {
    byte[] row = RowNames.of(key);
    Output change = new Output(64).putByte(0).putByte('n');
    change.putRaw(key.bucket().getBytes(StandardCharsets.US_ASCII)).putByte(0);
    change.putLong(FeedPosition.numberOf(events + 1, 0));
    apply(
        table,
        collections.getOrDefault(table, 0L),
        RowChange.put(row, SiblingsFormat.encode(siblings)),
        RowChange.put(change.toBytes(), row));
  }

  /**
   * The stored form of one round of tombstone garbage collection. It mirrors the record that the
   * real replica uses.
   */
  private record Collection(long number, long proposal, List<DeadKey> keys) {}

  /**
   * Writes the state after {@code number} rounds of tombstone garbage collection. The last round
   * removed the keys in {@code forgotten}.
   */
  public void collected(TableId table, long number, List<DeadKey> forgotten) {
    byte[] row = ColdFormat.RECORDS.encode(new Collection(number, 7, forgotten), Collection.class);
    List<RowChange> changes = new ArrayList<>();
    forgotten.forEach(dead -> changes.add(new RowChange(RowNames.of(dead.key()), null)));
    changes.add(new RowChange(RowNames.COLLECTION, row));
    collections.put(table, number);
    apply(table, number, changes.toArray(RowChange[]::new));
  }

  private void apply(TableId table, long collections, RowChange... some) {
    List<RowChange> changes = new ArrayList<>(List.of(some));
    changes.add(RowChange.put(PLACES, places.encode()));
    Output note = new Output(64).putByte(1).putVarint(1).putVarint(1).putLong(-1);
    store.apply(
        table, ++events, changes, note.putVarint(0).putVarint(collections).putVarint(0).toBytes());
  }

  /** Runs all steps of a backup on this node. */
  public void save(String what, String... members) throws IOException {
    backup.prepare(what);
    backup.firstCheckpoint(what);
    backup.secondCheckpoint(what, List.of(members), List.of());
  }

  @Override
  public Path checkpoint() {
    return store.checkpoint();
  }

  @Override
  public Set<TableId> tables() {
    return store.tables();
  }

  @Override
  public SortedMap<TableId, TableMark> marks() {
    SortedMap<TableId, TableMark> marks = store.marks();
    afterListing.run();
    return marks;
  }

  @Override
  public RowStore rows() {
    return store;
  }

  @Override
  public List<String> members() {
    return members;
  }

  @Override
  public FeatureLevel level() {
    return FeatureLevel.SECOND;
  }

  @Override
  public int raftEpoch(int range) {
    return isOwner ? 1 : ReplicaView.NO_EPOCH;
  }

  @Override
  public ClusterSecrets secrets() {
    return new ClusterSecrets(List.of(SECRET), settings);
  }

  @Override
  public boolean isDiskFull() {
    if (Thread.holdsLock(backup)) {
      throw new IllegalStateException(
          "the disk was accessed while holding the NodeBackup monitor, which would block other threads");
    }
    onDiskCheck.run();
    return diskFull;
  }

  @Override
  public void close() {
    store.close();
  }

  @Override
  public String toString() {
    return name;
  }
}
