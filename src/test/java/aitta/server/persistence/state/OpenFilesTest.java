package aitta.server.persistence.state;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.TickerType;

class OpenFilesTest {
  private static final long MIB = 1 << 20;
  private static final int FILES = 1500;
  private static final byte[] ROW = {1};

  @TempDir Path directory;

  @Test
  void numberOfOpenFilesFollowsTheFileDescriptorsAndTheMemory() {
    assertThat(StateSettings.openFilesFor(1 << 20, 192 * MIB)).isEqualTo(12_288);
    assertThat(StateSettings.openFilesFor(1 << 20, 8 * MIB)).isEqualTo(1024);
    assertThat(StateSettings.openFilesFor(2048, 192 * MIB)).isEqualTo(2048);
    assertThat(StateSettings.openFilesFor(50, 192 * MIB)).isEqualTo(64);
  }

  @Test
  @Tag("extended")
  void nodeWithMoreThan1024FilesDoesNotReopenThemForEachRead() throws RocksDBException {
    try (StateStore store = StateStore.open(directory, StateSettings.defaults())) {
      for (int i = 0; i < FILES; i++) {
        store.apply(TableId.range(i, 1), 1, List.of(RowChange.put(ROW, ROW)), new byte[0]);
      }
      new SpaceReclaimer(store, () -> 0).run(Map.of(), true);
      assertThat(store.compactor().files().files()).hasSize(FILES);
    }
    assertThat(filesOpenedBySecondPass(1024)).isGreaterThan(FILES / 2);
    assertThat(filesOpenedBySecondPass(StateSettings.openFilesFor(65_536, 192 * MIB))).isZero();
  }

  private long filesOpenedBySecondPass(int maxOpenFiles) throws RocksDBException {
    StateSettings settings = new StateSettings(8 * MIB, 8 * MIB, 2, maxOpenFiles, 4096, 0, true);
    try (RocksOptions options = new RocksOptions(settings);
        RocksDB rocks = RocksDB.openReadOnly(options.options(), directory.toString())) {
      long opened = 0;
      for (int pass = 0; pass < 2; pass++) {
        for (int i = 0; i < FILES; i++) {
          assertThat(rocks.get(RowKeys.of(TableId.range(i, 1), RowKeys.ROW, ROW))).isEqualTo(ROW);
        }
        opened = options.statistics().getAndResetTickerCount(TickerType.NO_FILE_OPENS);
      }
      return opened;
    }
  }
}
