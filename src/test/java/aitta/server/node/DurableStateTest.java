package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
  void allTablesAreKeptIfTheCorruptTableCannotBeIdentified() throws IOException {
    directory.keepDamagedTables(List.of());
    try (StateStore store = open().store()) {
      assertThat(store.tables()).containsExactly(FIRST, FIRST.next());
    }
    assertThat(directory.isIncomplete()).isFalse();
    assertThat(directory.damagedTables()).isEmpty();
  }

  @Test
  void startupUsesTheRebuiltStoreIfTheRebuildFinishedBeforeACrash() throws IOException {
    directory.keepDamagedTables(List.of());
    Files.move(home.resolve("state"), home.resolve("state.rewritten"));
    try (StateStore store = open().store()) {
      assertThat(store.tables()).containsExactly(FIRST, FIRST.next());
    }
    assertThat(directory.id()).isEqualTo(directoryId);
  }

  @Test
  void archivedFilesOfACorruptStoreAreNotDeletedByALaterRecovery() throws IOException {
    directory.keepDamagedTables(List.of(FIRST.persistenceId()));
    Files.delete(home.resolve("state").resolve("CURRENT"));
    open().store().close();
    List<Path> moved = folders("state.damaged-");
    assertThat(directory.damagedTables()).as("corruption record of the replaced store").isEmpty();
    directory.keepDamagedTables(List.of());
    open().store().close();
    assertThat(folders("state.damaged-")).hasSize(1).isEqualTo(moved);
  }

  @Test
  void unexpectedlyEmptyStoreDirectoryIsRecordedAsDataLoss() throws IOException {
    directory.keepDamagedTables(List.of());
    delete(home.resolve("state"));
    Files.createDirectory(home.resolve("state"));
    open().store().close();
    assertThat(directory.isIncomplete()).isTrue();
  }

  @Test
  void startupDiscardsTheRebuiltStoreIfACrashInterruptedTheRebuild() throws Exception {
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

  private List<Path> folders(String prefix) throws IOException {
    try (Stream<Path> files = Files.list(home)) {
      return files.filter(file -> file.getFileName().toString().startsWith(prefix)).toList();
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
