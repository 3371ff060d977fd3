package aitta.server.persistence.state;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import aitta.testing.FileDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FileVerifierTest {
  private static final byte[] ROW = {1};

  @TempDir Path state;

  @ParameterizedTest
  @EnumSource
  void damageIsFoundInCachedBlocksAndOverwrittenValues(FileDamage damage) throws IOException {
    try (StateStore store = StateStore.open(state, StateSettings.defaults())) {
      write(store, 1);
      write(store, 2);
      store.copyHeads();
      FileVerifier verifier = new FileVerifier(store);
      assertThat(verifier.files()).hasSize(6);
      for (Path file : verifier.files()) {
        byte[] whole = Files.readAllBytes(file);
        for (int offset : List.of(0, 13, 40, 70, whole.length / 2, whole.length - 1)) {
          assertThat(verifier.verify(file)).isEmpty();
          damage.apply(file, offset);
          assertThat(verifier.verify(file))
              .as("%s at %d", file, offset)
              .hasValueSatisfying(tables -> assertThat(tables).isNotEmpty());
          Files.write(file, whole);
        }
      }
    }
  }

  @Test
  void damagedBlobCastsSuspicionOnlyOnTheTablesAroundIt() throws IOException {
    try (StateStore store = StateStore.open(state, StateSettings.defaults())) {
      write(store, 1);
      FileVerifier verifier = new FileVerifier(store);
      Path blobs =
          verifier.files().stream()
              .filter(file -> file.toString().endsWith(".blob"))
              .findAny()
              .orElseThrow();
      FileDamage.FLIPPED_BIT.apply(blobs, Files.size(blobs) / 2);
      assertThat(verifier.verify(blobs).orElseThrow())
          .extracting(TableId::range)
          .containsExactly(1, 2, 3);
    }
  }

  private static void write(StateStore store, int seqNr) {
    byte[] value = new byte[70_000];
    new Random(seqNr).nextBytes(value);
    for (int range = 0; range < 5; range++) {
      store.apply(TableId.range(range, 1), seqNr, List.of(RowChange.put(ROW, value)), new byte[0]);
    }
    store.flush();
    store.tables().forEach(table -> assertThat(store.get(table, ROW)).isEqualTo(value));
  }
}
