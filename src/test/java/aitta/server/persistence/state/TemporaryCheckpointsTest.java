package aitta.server.persistence.state;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.persistence.state.directory.TemporaryCheckpoints;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporaryCheckpointsTest {
  private static final TableId TABLE = TableId.range(3, 1);
  private static final byte[] ROW = {1};
  private static final byte[] LARGE_ROW = {2};
  private static final byte[] LARGE = new byte[3_000_000];

  @TempDir Path home;
  private Path state;
  private StateStore store;

  @BeforeEach
  void open() {
    state = home.resolve("state");
    store = StateStore.open(state, StateSettings.defaults());
    store.apply(
        TABLE,
        1,
        List.of(RowChange.put(ROW, new byte[] {7}), RowChange.put(LARGE_ROW, LARGE)),
        new byte[0]);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static void assertWhole(Path copy) {
    try (CheckpointReader saved = CheckpointReader.open(copy)) {
      saved.verifyMarks();
      assertThat(saved.get(TABLE, ROW)).containsExactly(7);
      assertThat(saved.get(TABLE, LARGE_ROW)).isEqualTo(LARGE);
    }
  }

  private static Set<String> names(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).collect(Collectors.toSet());
    }
  }

  private void assertNoLinksLeft() throws IOException {
    assertThat(names(state)).noneMatch(name -> name.startsWith("copying"));
  }

  @Test
  void checkpointUsesHardLinks() throws IOException {
    Path target = store.checkpoint();
    assertWhole(target);
    String table = names(target).stream().filter(name -> name.endsWith(".sst")).findAny().get();
    assertThat(Files.getAttribute(target.resolve(table), "unix:ino"))
        .isEqualTo(Files.getAttribute(state.resolve(table), "unix:ino"));
  }

  @Test
  void deletingACheckpointLeavesTheStoreIntact() throws IOException {
    TemporaryCheckpoints.delete(store.checkpoint());
    assertNoLinksLeft();
    assertWhole(store.checkpoint());
  }

  @Test
  void hardLinksLeftByCrashAreDeletedAtNextStartup() throws IOException {
    store.checkpoint();
    Files.createDirectory(state.resolve(TemporaryCheckpoints.newPath(state) + ".tmp"));
    store.close();
    store = StateStore.open(state, StateSettings.defaults());
    assertNoLinksLeft();
    assertThat(store.get(TABLE, LARGE_ROW)).isEqualTo(LARGE);
  }
}
