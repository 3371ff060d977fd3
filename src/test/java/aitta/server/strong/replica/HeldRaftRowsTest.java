package aitta.server.strong.replica;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.raft.Entry;
import aitta.core.raft.HardState;
import aitta.core.raft.LogOutline;
import aitta.core.raft.PersistentState;
import aitta.core.raft.Position;
import aitta.core.raft.Write;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.SavedObjects;
import aitta.core.strong.row.Transaction;
import aitta.server.persistence.state.CheckpointReader;
import aitta.server.persistence.state.CrashedStore;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.strong.replica.RaftReplica.EventBatch;
import aitta.server.strong.table.Change;
import aitta.server.strong.table.CommittedRows;
import aitta.server.strong.table.RaftTables;
import aitta.server.strong.table.SavedRaftLog;
import aitta.server.strong.table.SnapshotChunk;
import aitta.server.strong.table.SnapshotRows;
import aitta.server.strong.table.StoredRows;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests crashes, snapshots and backups of a busy Raft replica while its latest rows are still
 * buffered in memory. The Raft entries are large and are compacted quickly, so most of them never
 * reach RocksDB.
 */
class HeldRaftRowsTest {
  private static final TableId TABLE = TableId.log(1);
  private static final int KEYS = 60;

  private final Random random = new Random(7);
  private final List<EventBatch> journal = new ArrayList<>();
  // hash of each key's value after the last entry
  private final Map<Key, Integer> values = new HashMap<>();
  @TempDir Path home;
  private StateStore store;
  private RaftTableWriter writer;
  private CommittedRows decided;
  private int folders;

  @BeforeEach
  void open() {
    store = StateStore.open(folder(), StateSettings.defaults());
    writer = new RaftTableWriter(store, TABLE);
    decided = new CommittedRows(new StoredRows(TABLE, store), 0);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Path folder() {
    return home.resolve("store-" + folders++);
  }

  /** Appends entries. Each append also applies and compacts the previous entry. */
  private void write(int entries) {
    for (int i = 0; i < entries; i++) {
      long applied = journal.size();
      Transaction entry = new Transaction(decided, applied + 1, 1_000);
      change(new ObjectStore(entry));
      Position base = applied == 0 ? Position.START : new Position(1, 1, applied);
      Entry next = new Entry(new Position(1, 1, applied + 1), new Change(entry.effects()));
      Write write = new Write(applied + 1, HardState.fresh(), base, applied, List.of(next));
      decided.add(applied + 1, entry.effects());
      journal.add(writer.write(write, applied));
      decided.stored(applied);
    }
  }

  private void change(ObjectStore objects) {
    Key deleted = Key.of("b", "k" + random.nextInt(KEYS));
    objects.delete(deleted);
    values.remove(deleted);
    Key set = Key.of("b", "k" + random.nextInt(KEYS));
    byte[] value = new byte[30_000];
    random.nextBytes(value);
    objects.setValue(set, value, ObjectStore.NEVER);
    values.put(set, Arrays.hashCode(value));
  }

  private static long seqNr(StateStore of) {
    return of.mark(TABLE).orElse(TableMark.NONE).seqNr();
  }

  /**
   * Appends entries until the store buffers the rows of more than three events in memory. The store
   * buffers rows like this only for Raft tables.
   */
  private void writeUntilSomeAreHeld() {
    for (int tries = 0; tries < 20; tries++) {
      write(3);
      try (StateStore crashed = CrashedStore.of(store, folder())) {
        if (journal.size() - seqNr(crashed) > 3) {
          return;
        }
      }
    }
    throw new AssertionError("the store never buffered more than three events");
  }

  private static Map<String, Integer> hashes(RowScan scan) {
    try (scan) {
      Map<String, Integer> all = new TreeMap<>();
      while (scan.next()) {
        all.put(HexFormat.of().formatHex(scan.row()), Arrays.hashCode(scan.value()));
      }
      return all;
    }
  }

  @Test
  void journalReplayAfterACrashRestoresAllBufferedRows() {
    for (int crash = 0; crash < 4; crash++) {
      writeUntilSomeAreHeld();
      try (StateStore crashed = CrashedStore.of(store, folder())) {
        for (long seqNr = seqNr(crashed) + 1; seqNr <= journal.size(); seqNr++) {
          new RaftTableWriter(crashed, TABLE).replay(journal.get((int) seqNr - 1));
        }
        assertThat(hashes(crashed.scan(TABLE, new byte[0], null)))
            .isEqualTo(hashes(store.scan(TABLE, new byte[0], null)));
      }
      write(10);
    }
  }

  @Test
  void eventsReportedAsFlushedSurviveACrash() {
    writeUntilSomeAreHeld();
    assertThat(store.flushedSeqNr(TABLE)).isZero();
    store.flush();
    assertThat(store.flushedSeqNr(TABLE)).isEqualTo(journal.size());
    try (StateStore crashed = CrashedStore.of(store, folder())) {
      assertThat(seqNr(crashed)).isEqualTo(journal.size());
    }
  }

  @Test
  void snapshotTransferIsConsistentWhenBothReplicasHaveUnflushedRows() {
    write(100);
    writeUntilSomeAreHeld();
    try (StateStore follower = CrashedStore.of(store, folder())) {
      for (long seqNr = seqNr(follower) + 1; seqNr <= journal.size(); seqNr++) {
        new RaftTableWriter(follower, TABLE).replay(journal.get((int) seqNr - 1));
      }
      write(40);
      writeUntilSomeAreHeld();
      Position at = new Position(1, 1, journal.size() - 1);
      Map<Key, Integer> expected = objects(store);

      assertThat(copy(at, follower)).as("number of snapshot chunks").isGreaterThan(1);

      assertThat(objects(follower)).isEqualTo(expected).isNotEqualTo(objects(store));
      PersistentState saved = new RaftTableWriter(follower, TABLE).read();
      assertThat(saved.log()).isEqualTo(LogOutline.after(at));
    }
  }

  /** Transfers a snapshot while the leader keeps writing, and returns the number of chunks. */
  private int copy(Position at, StateStore follower) {
    RaftTableWriter receiver = new RaftTableWriter(follower, TABLE);
    int parts = 0;
    try (RowScan scan = SnapshotChunk.scan(store, TABLE)) {
      for (byte[] from = new byte[0]; parts == 0 || from.length > 0; parts++) {
        write(20);
        SnapshotChunk part = SnapshotChunk.read(scan, at, from, SnapshotChunk.DEFAULT_BYTES);
        receiver.install(from, part);
        from = part.next();
      }
    }
    return parts;
  }

  /**
   * Reads each key with a point lookup, so that the expected values do not depend on the scans
   * under test.
   */
  private static Map<Key, Integer> objects(StateStore of) {
    Map<Key, Integer> found = new HashMap<>();
    for (int i = 0; i < KEYS; i++) {
      Key key = Key.of("b", "k" + i);
      try (StoredRows rows = new StoredRows(TABLE, of)) {
        SavedObjects.find(rows, key)
            .versions()
            .forEach(version -> found.put(key, Arrays.hashCode(version.value())));
      }
    }
    return found;
  }

  private static SavedObjects.Visitor<RuntimeException> into(Map<Key, Integer> found) {
    return (key, siblings) -> found.put(key, Arrays.hashCode(siblings.versions().get(0).value()));
  }

  @Test
  void backupIncludesEntriesThatWereBufferedInMemory() {
    write(40);
    writeUntilSomeAreHeld();
    Path checkpoint = store.checkpoint();
    Map<Key, Integer> found = new HashMap<>();
    try (CheckpointReader saved = CheckpointReader.open(checkpoint)) {
      new SavedRaftLog(saved, TABLE, saved.marks().get(TABLE)).visit(1_000, into(found));
    }
    assertThat(found).isEqualTo(values);
  }

  @Test
  void continuousBackupReadsAPointInTimeViewThatIncludesUnflushedRows() {
    write(40);
    writeUntilSomeAreHeld();
    Map<Key, Integer> expected = objects(store);
    Map<Key, Integer> found = new HashMap<>();
    try (var view = RaftTables.view(store.scan(TABLE, new byte[0], null), 1)) {
      write(40);
      SavedObjects.visitAllForJoin(new SnapshotRows(view.rows()), into(found));
    }
    assertThat(found).isEqualTo(expected);
  }
}
