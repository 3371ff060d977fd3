package aitta.server.persistence.state.directory;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.server.persistence.state.table.StorageException;
import org.junit.jupiter.api.Test;

class StoreDirectoryTest {
  /** A {@code CorruptionException} would make the node set an intact store aside. */
  @Test
  void pathWithAnEmojiIsRefusedWithoutReportingDamage() {
    assertThatThrownBy(() -> StoreDirectory.requireSupportedPath("/barn🌾/state"))
        .isExactlyInstanceOf(StorageException.class)
        .hasMessageContainingAll("U+1F33E", "Rename or move the directory");
  }
}
