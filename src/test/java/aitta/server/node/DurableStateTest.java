package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurableStateTest {
  private static final TableId FIRST = TableId.inEpoch(3, 1);

  @TempDir Path home;
  private DataDirectory directory;
  private String directoryId;

  @BeforeEach
  void makeDirectory() throws IOException {
    directory = DataDirectory.open(home, new NodeId("n1"), "test");
    directoryId = directory.id();
    try (StateStore store = open().store()) {
      apply(store, FIRST, 7);
      apply(store, FIRST.next(), 4);
    }
    directory.markRangesMade();
  }

  @AfterEach
  void close() throws IOException {
    directory.close();
  }

  private DurableState open() {
    return DurableState.open(directory, StateSettings.defaults());
  }

  private static void apply(StateStore store, TableId table, long seqNr) {
    store.apply(table, seqNr, List.of(RowChange.put(new byte[] {1}, new byte[9])), new byte[0]);
  }

  @Test
  void reopenedStoreReportsTheLastAppliedEventOfEachTable() {
    DurableState kept = open();
    try (StateStore store = kept.store()) {
      assertThat(kept.tablesLike(FIRST)).containsExactly(FIRST, FIRST.next());
      assertThat(kept.marks())
          .containsEntry(FIRST.persistenceId(), 7L)
          .containsEntry(FIRST.next().persistenceId(), 4L);
      assertThat(kept.recordCorruption()).isFalse();
      assertThat(store.damage()).isEmpty();
    }
    assertThat(directory.id()).isEqualTo(directoryId);
  }

  @Test
  void corruptTableIsReplacedByANewTableRatherThanAnOlderGeneration() throws IOException {
    directory.keepDamagedTables(List.of(FIRST.next().persistenceId()));
    TableId another = FIRST.next().next();
    for (int starts = 0; starts < 2; starts++) {
      DurableState kept = open();
      try (StateStore store = kept.store()) {
        assertThat(store.tables()).containsExactly(FIRST);
        assertThat(kept.tablesLike(FIRST)).containsExactly(FIRST, another);
      }
    }
    DurableState kept = open();
    try (StateStore store = kept.store()) {
      apply(store, another, 1);
      kept.replaced();
    }
    assertThat(directory.damagedTables()).isEmpty();
    try (StateStore store = open().store()) {
      assertThat(store.tables()).containsExactly(FIRST, another);
    }
  }

  @Test
  void missingTablesAreRecordedAsDataLoss() throws IOException {
    delete(home.resolve("state"));
    try (StateStore store = open().store()) {
      assertThat(store.tables()).isEmpty();
    }
    assertThat(directory.isIncomplete()).isTrue();
    assertThat(directory.id()).isNotEqualTo(directoryId);
  }

  @Test
  void unreadableTablesAreRecordedAsDataLoss() throws IOException {
    Files.delete(home.resolve("state").resolve("CURRENT"));
    try (StateStore store = open().store()) {
      assertThat(store.tables()).isEmpty();
    }
    assertThat(directory.isIncomplete()).isTrue();
    String renamed = directory.id();
    open().store().close();
    assertThat(directory.id()).as("directory id after a second start").isEqualTo(renamed);
  }

  @Test
  void allTablesAreDroppedIfTheCorruptTableCannotBeIdentified() throws IOException {
    directory.keepDamagedTables(List.of());
    try (StateStore store = open().store()) {
      assertThat(store.tables()).isEmpty();
    }
    assertThat(directory.isIncomplete()).isTrue();
    assertThat(directory.damagedTables()).isEmpty();
  }

  @Test
  void nodeWithTheOnlyReplicaKeepsAcceptingWritesDespiteACorruptTable() throws IOException {
    useSingleNodeRing();
    TableId damaged = TableId.log(1);
    TableId sound = TableId.log(2);
    try (StateStore store = open().store()) {
      Random random = new Random(1);
      for (int row = 1; row <= 100; row++) {
        byte[] value = new byte[1000];
        random.nextBytes(value);
        store.apply(
            damaged, row, List.of(RowChange.put(new byte[] {(byte) row}, value)), new byte[0]);
      }
      apply(store, sound, 1);
    }
    damageLargestFile();
    directory.keepDamagedTables(List.of(damaged.persistenceId(), sound.persistenceId()));
    DurableState kept = open();
    try (StateStore store = kept.store()) {
      assertThat(store.tables()).contains(damaged, sound);
      assertThatThrownBy(
              () ->
                  IntStream.rangeClosed(1, 100)
                      .forEach(row -> store.get(damaged, new byte[] {(byte) row})))
          .isInstanceOf(CorruptionException.class);
      // These flushes create more SST files than RocksDB would normally allow without compaction.
      for (int seqNr = 2; seqNr <= 40; seqNr++) {
        apply(store, sound, seqNr);
        store.flush();
      }
      kept.replaced();
      store.drop(damaged);
    }
    assertThat(directory.damagedTables()).isPresent();
    try (StateStore store = open().store()) {
      assertThat(store.tables()).containsExactly(FIRST, FIRST.next(), sound);
      assertThat(store.mark(sound).orElseThrow().seqNr()).isEqualTo(40);
      assertThat(store.get(sound, new byte[] {1})).hasSize(9);
    }
    assertThat(directory.damagedTables()).isEmpty();
    assertThat(directory.id()).isEqualTo(directoryId);
  }

  @Test
  void startupUsesTheRebuiltStoreIfTheRebuildFinishedBeforeACrash() throws IOException {
    useSingleNodeRing();
    directory.keepDamagedTables(List.of());
    Files.move(home.resolve("state"), home.resolve("state.rewritten"));
    try (StateStore store = open().store()) {
      assertThat(store.tables()).containsExactly(FIRST, FIRST.next());
    }
    assertThat(directory.id()).isEqualTo(directoryId);
  }

  @Test
  void archivedFilesOfACorruptStoreAreNotDeletedByALaterRecovery() throws IOException {
    useSingleNodeRing();
    directory.keepDamagedTables(List.of(FIRST.persistenceId()));
    Files.delete(home.resolve("state").resolve("CURRENT"));
    open().store().close();
    List<Path> moved = folders("state.damaged-");
    assertThat(directory.damagedTables()).as("corruption record of the replaced store").isEmpty();
    directory.keepDamagedTables(List.of());
    open().store().close();
    assertThat(folders("state.damaged-")).hasSize(2).containsAll(moved);
  }

  @Test
  void unexpectedlyEmptyStoreDirectoryIsRecordedAsDataLoss() throws IOException {
    useSingleNodeRing();
    directory.keepDamagedTables(List.of());
    delete(home.resolve("state"));
    Files.createDirectory(home.resolve("state"));
    open().store().close();
    assertThat(directory.isIncomplete()).isTrue();
  }

  @Test
  void startupDiscardsTheRebuiltStoreIfACrashInterruptedTheRebuild() throws Exception {
    useSingleNodeRing();
    directory.keepDamagedTables(List.of());
    List<String> made = new ArrayList<>();
    try (WatchService watch = home.getFileSystem().newWatchService()) {
      home.register(watch, StandardWatchEventKinds.ENTRY_CREATE);
      open().store().close();
      watch.take().pollEvents().forEach(event -> made.add(event.context().toString()));
    }
    String begun = made.stream().filter(name -> name.startsWith("state.")).findFirst().get();
    // Simulate a crash during the rewrite, after which the original state was deleted.
    Files.move(home.resolve("state"), home.resolve(begun));
    directory.keepDamagedTables(List.of());
    try (StateStore store = open().store()) {
      assertThat(store.tables()).isEmpty();
    }
    assertThat(directory.isIncomplete()).isTrue();
    assertThat(home.resolve(begun)).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"15, true", "16, false"})
  void corruptTablesAreKeptUntilEveryKeyRangeHasASecondReplica(int shared, boolean isKept)
      throws IOException {
    useSingleNodeRing();
    List<NodeId> both = List.of(new NodeId("n1"), new NodeId("n2"));
    Ring grown = directory.ring().orElseThrow().withMember(new RingMember(both.get(1), "zone", 1));
    for (int range = 0; range < shared; range++) {
      grown = grown.withReplicaSets(new ReplicaSet(range, 2, both, both.subList(0, 1)));
    }
    directory.keepRing(grown);
    directory.keepDamagedTables(List.of(FIRST.persistenceId()));
    try (StateStore store = open().store()) {
      assertThat(store.tables().contains(FIRST)).isEqualTo(isKept);
    }
  }

  private List<Path> folders(String prefix) throws IOException {
    try (Stream<Path> files = Files.list(home)) {
      return files.filter(file -> file.getFileName().toString().startsWith(prefix)).toList();
    }
  }

  private void useSingleNodeRing() throws IOException {
    directory.keepRing(
        Ring.create("ring", List.of(new RingMember(new NodeId("n1"), "zone", 1)), 16, 3));
  }

  private void damageLargestFile() throws IOException {
    try (Stream<Path> files = Files.list(home.resolve("state"))) {
      Path largest =
          files
              .filter(file -> file.toString().endsWith(".sst"))
              .max(Comparator.comparingLong(file -> file.toFile().length()))
              .orElseThrow();
      byte[] bytes = Files.readAllBytes(largest);
      bytes[bytes.length / 2] ^= 1;
      Files.write(largest, bytes);
    }
  }

  @Test
  void newDirectoryWithoutTablesDoesNotCountAsDataLoss() throws IOException {
    DataDirectory fresh = DataDirectory.open(home.resolve("fresh"), new NodeId("n1"), "test");
    try (fresh) {
      try (StateStore store = DurableState.open(fresh, StateSettings.defaults()).store()) {
        assertThat(store.tables()).isEmpty();
      }
      assertThat(fresh.isTrusted()).isTrue();
    }
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
