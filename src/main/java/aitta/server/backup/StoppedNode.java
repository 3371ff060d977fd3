package aitta.server.backup;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.model.Key;
import aitta.core.strong.SavedObjects;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.eventual.hint.HintStore;
import aitta.server.eventual.hint.SavedHints;
import aitta.server.eventual.replica.RangeReplica;
import aitta.server.eventual.replica.table.LostKeys;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.journal.OfflineJournal;
import aitta.server.persistence.journal.segment.JournalCorruptException;
import aitta.server.persistence.journal.segment.JournalException;
import aitta.server.persistence.state.CheckpointReader;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.Holes;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.strong.replica.RaftReplica;
import aitta.server.strong.table.SavedRaftLog;
import aitta.server.strong.table.StrongRowNames;
import com.typesafe.config.ConfigFactory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorSystem;

/**
 * Reads the data directory of a stopped node without changing it. The journal is replayed into a
 * temporary store that shares the node's immutable files. A second temporary store merges the
 * replicas and hints and sorts their keys, so memory does not grow with the data. Not thread-safe.
 */
public final class StoppedNode {
  private static final TableId SORTED = TableId.range(0, 0);

  private interface Step {
    void run() throws InterruptedException;
  }

  private final Path directory;
  private final Predicate<Key> selected;
  private final Consumer<String> damage;
  private long added;

  /**
   * Prepares to read some keys of a directory.
   *
   * @param directory a data directory, or a folder {@code set-aside-*} of release 1.x
   * @param damage receives a message for each damaged part, the rest of which is skipped
   */
  public StoppedNode(Path directory, Predicate<Key> selected, Consumer<String> damage) {
    this.directory = directory;
    this.selected = selected;
    this.damage = damage;
  }

  /**
   * Visits the selected keys in byte order, including tombstones and expired values. The objects of
   * strong buckets reflect all entries of the node's Raft logs, even uncommitted ones.
   *
   * @param scratch an empty folder with room for the journal and the selected data, which the
   *     caller deletes
   * @throws IOException if the directory is in use, holds no node's data or cannot be opened
   */
  public void visit(Path scratch, SavedObjects.Visitor<IOException> visitor)
      throws IOException, InterruptedException {
    DataDirectory.readRing(directory); // This fails unless the directory holds a node's data.
    Path replayed = scratch.resolve("replayed");
    Closeable lock = DataDirectory.lockForReading(directory);
    try (lock;
        StateStore sorted = StateStore.open(scratch.resolve("sorted"), StateSettings.defaults())) {
      replayJournal(replayed);
      try (CheckpointReader state = CheckpointReader.open(replayed)) {
        collect(state, sorted);
      }
      try (RowScan scan = sorted.scan(SORTED, new byte[0], null)) {
        while (scan.next()) {
          Input row = new Input(scan.value());
          Siblings siblings = SiblingsFormat.read(row);
          visitor.visit(StrongRowNames.keyOf(row.getBytes()), siblings);
        }
      }
    } catch (StorageException | JournalException e) {
      throw new IOException("cannot export " + directory + ": " + e.getMessage(), e);
    }
  }

  private void replayJournal(Path target) throws IOException, InterruptedException {
    // This actor system only supplies the serializers of the events.
    ActorSystem system =
        ActorSystem.create(
            "export",
            ConfigFactory.parseString("pekko { loglevel = OFF, stdout-loglevel = OFF }")
                .withFallback(ConfigFactory.defaultReference()));
    try (StateStore store = StateStore.openLinkedCopy(directory.resolve("state"), target)) {
      OfflineJournal journal = OfflineJournal.open(directory.resolve("journal"), system, damage);
      for (String id : journal.ids()) {
        TableId table = TableId.parse(id);
        if (store.hasLostHead(table)) {
          continue;
        }
        unlessDamaged(() -> {
          switch (table.kind()) {
            case TableId.RANGE -> RangeReplica.replay(journal, table, store);
            case TableId.HINTS -> HintStore.replay(journal, table, store);
            default -> RaftReplica.replay(journal, table, store);
          }
        });
      }
    } finally {
      system.terminate();
    }
  }

  private void collect(CheckpointReader state, StateStore sorted) throws InterruptedException {
    unlessDamaged(state::verifyMarks);
    unlessDamaged(() -> SavedHints.read(state, (key, siblings) -> add(key, siblings, sorted)));
    for (TableId table : state.newest(TableId.RANGE).keySet()) {
      unlessDamaged(() -> {
        try (RowScan scan = state.scanReadable(table, RowNames.FIRST_KEY, null)) {
          while (scan.next()) {
            add(RowNames.keyOf(scan.row()), SiblingsFormat.decode(scan.value()), sorted);
          }
        }
        LostKeys lost = LostKeys.ofRow(state.get(table, RowNames.LOST_KEYS));
        state
            .holes(table)
            .union(lost == null ? Holes.NONE : lost.rows())
            .within(RowNames.FIRST_KEY, Holes.END)
            .spans()
            .forEach(span -> damage.accept(table + " has lost " + RowNames.describe(span)));
      });
    }
    for (Map.Entry<TableId, TableMark> table : state.newest(TableId.RAFT_LOG).entrySet()) {
      unlessDamaged(() -> {
        SavedRaftLog log = new SavedRaftLog(state, table.getKey(), table.getValue());
        if (log.isWhole()) {
          log.visit(0, (key, version) -> add(key, version, sorted));
        }
      });
    }
  }

  private void add(Key key, Siblings siblings, StateStore sorted) {
    if (!selected.test(key)) {
      return;
    }
    added++;
    // A field's name may be too long for a row name. Fields arrive in order, so a number suffices.
    byte[] row =
        new Output(64)
            .putRaw(StrongRowNames.of(key.object()))
            .putLong(key.isPart() ? added : 0)
            .toBytes();
    byte[] earlier = sorted.get(SORTED, row);
    Output value = new Output(256);
    SiblingsFormat.write(
        earlier == null ? siblings : siblings.join(SiblingsFormat.read(new Input(earlier))), value);
    value.putBytes(StrongRowNames.of(key));
    sorted.apply(SORTED, added, List.of(RowChange.put(row, value.toBytes())), new byte[0]);
  }

  private void unlessDamaged(Step step) throws InterruptedException {
    try {
      step.run();
    } catch (CorruptionException | JournalCorruptException | MalformedException e) {
      damage.accept(e.getMessage());
    }
  }
}
