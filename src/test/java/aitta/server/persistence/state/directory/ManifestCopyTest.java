package aitta.server.persistence.state.directory;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import aitta.testing.FileDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ManifestCopyTest {
  private static final TableId TABLE = TableId.range(3, 1);

  @TempDir Path state;

  @ParameterizedTest
  @EnumSource
  void damageIsRepairedWhileTheStoreIsOpenAndBeforeItOpens(FileDamage damage) throws IOException {
    ManifestCopy copy = new ManifestCopy(state);
    Path manifest;
    int rows = 0;
    try (StateStore store = StateStore.open(state, StateSettings.defaults())) {
      manifest = state.resolve(Files.readString(state.resolve("CURRENT")).strip());
      while (Files.size(manifest) < ManifestCheck.BLOCK + 5000) {
        write(store, ++rows);
        copy.update(false);
      }
      assertThat(copy.scrub()).isTrue();
      for (Path file :
          List.of(state.resolve("CURRENT"), state.resolve("COPY-OF-" + manifest.getFileName()))) {
        damage.apply(file, 10);
        assertThat(copy.scrub()).isFalse();
        assertThat(copy.scrub()).isTrue();
      }
      FileDamage.ZEROED_BLOCK.apply(manifest, 5000);
      assertThat(copy.scrub()).isFalse();
      write(store, ++rows);
    }
    copy.update(false);
    byte[] whole = Files.readAllBytes(manifest);
    for (int offset : List.of(0, ManifestCheck.BLOCK, whole.length - 1)) {
      damage.apply(manifest, offset);
      damage.apply(state.resolve("CURRENT"), 14);
      copy.update(true);
      assertThat(manifest).hasBinaryContent(whole);
    }
    try (StateStore store = StateStore.open(state, StateSettings.defaults())) {
      assertThat(store.mark(TABLE).orElseThrow().seqNr()).isEqualTo(rows);
      copy.update(false);
      assertThat(state.toFile().list((folder, name) -> name.startsWith("COPY-OF-"))).hasSize(1);
    }
  }

  /** The manifest names the last row of each file, so a long name makes it grow quickly. */
  private static void write(StateStore store, int seqNr) {
    byte[] row = new byte[1000];
    Arrays.fill(row, (byte) seqNr);
    store.apply(TABLE, seqNr, List.of(RowChange.put(row, row)), new byte[0]);
    store.flush();
  }
}
