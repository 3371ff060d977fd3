package aitta.server.persistence.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.server.persistence.state.table.DiskFullException;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.StoreClosedException;
import aitta.server.persistence.state.table.TableId;
import aitta.testing.Background;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests checkpoints on the store's own disk and on a different disk. */
class CopiedCheckpointTest {
  private static final TableId TABLE = TableId.range(3, 1);
  private static final byte[] ROW = {1};
  private static final byte[] LARGE_ROW = {2};
  private static final byte[] LARGE = new byte[3_000_000];

  @TempDir Path home;
  private Path state;
  private Path target;
  private StateStore store;

  @BeforeEach
  void open() {
    state = home.resolve("state");
    target = home.resolve("copy");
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
      saved.verify();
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
  void checkpointOnSameDiskUsesHardLinks() throws IOException {
    store.checkpoint(target, () -> {});
    assertWhole(target);
    String table = names(target).stream().filter(name -> name.endsWith(".sst")).findAny().get();
    assertThat(Files.getAttribute(target.resolve(table), "unix:ino"))
        .isEqualTo(Files.getAttribute(state.resolve(table), "unix:ino"));
  }

  @Test
  void successfulCopyLeavesNoTemporaryHardLinks() throws IOException {
    store.copy(target, () -> {});
    assertNoLinksLeft();
    store.close();
    assertWhole(target);
  }

  @Test
  @Tag("external")
  void checkpointCopiesFilesWhenItsDestinationIsOnAnotherDisk() throws IOException {
    Path memory = Path.of("/dev/shm");
    assertThat(memory).as("a second file system; run this test on Linux").isWritable();
    assertThat(Files.getFileStore(home))
        .as("the file system of java.io.tmpdir; move that out of %s", memory)
        .isNotEqualTo(Files.getFileStore(memory));
    Path folder = Files.createTempDirectory(memory, "aitta");
    try {
      assertThat(CopiedCheckpoint.isNeeded(state, folder.resolve("copy"))).isTrue();
      store.checkpoint(folder.resolve("copy"), () -> {});
      assertNoLinksLeft();
      assertWhole(folder.resolve("copy"));
    } finally {
      try (Stream<Path> all = Files.walk(folder)) {
        for (Path path : all.sorted((a, b) -> b.compareTo(a)).toList()) {
          Files.delete(path);
        }
      }
    }
  }

  @Test
  void closingTheStoreAbortsTheCopy() throws IOException {
    assertThatThrownBy(() -> store.copy(target, this::closeFromAnotherThread))
        .isInstanceOf(StoreClosedException.class);
    assertThat(names(target)).hasSize(1);
    assertNoLinksLeft();
  }

  private void closeFromAnotherThread() {
    Background.run(store::close).orTimeout(20, TimeUnit.SECONDS).join();
  }

  @Test
  void failedCopyLeavesNoTemporaryHardLinks() throws IOException {
    Files.createDirectory(target);
    assertThatThrownBy(() -> store.copy(target, () -> {})).isInstanceOf(StorageException.class);
    assertNoLinksLeft();
    assertThat(CopiedCheckpoint.failure(target, new IOException("No space left on device")))
        .isInstanceOf(DiskFullException.class);
  }

  @Test
  void hardLinksLeftByCrashAreDeletedAtNextStartup() throws IOException {
    store.checkpoint(CopiedCheckpoint.links(state), () -> {});
    Files.createDirectory(state.resolve(CopiedCheckpoint.links(state) + ".tmp"));
    store.close();
    store = StateStore.open(state, StateSettings.defaults());
    assertNoLinksLeft();
    assertThat(store.get(TABLE, LARGE_ROW)).isEqualTo(LARGE);
  }
}
