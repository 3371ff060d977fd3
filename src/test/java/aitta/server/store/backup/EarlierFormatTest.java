package aitta.server.store.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.server.store.backup.continuous.SavedOwner;
import aitta.server.store.backup.format.BackupFormatException;
import aitta.server.store.backup.format.Manifest;
import aitta.server.store.backup.restore.SavedCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups in format 1 are refused. The samples were written by the last build with that format. */
class EarlierFormatTest {
  private static final String INCREMENT = "0000000000-0000000001-20261230T004053.240Z.zst";

  @TempDir Path home;

  private Path copy(String sample) throws IOException {
    Path file = Files.createDirectories(home.resolve("n1")).resolve(sample);
    try (InputStream in = getClass().getResourceAsStream("format-1/" + sample)) {
      Files.copy(in, file);
    }
    return file;
  }

  @ParameterizedTest
  @ValueSource(strings = {Manifest.FILE, INCREMENT})
  void restoreOfAnOldFormatFailsWithMigrationAdvice(String sample) throws IOException {
    Path file = copy(sample);
    assertThatThrownBy(() -> SavedCluster.open(List.of(home), null))
        .isInstanceOf(BackupFormatException.class)
        .hasMessageContainingAll(file.toString(), "format 1", "aitta export", "aitta import");
  }

  /**
   * The folder holds a backup in an old format. If a new continuous backup were written into the
   * same folder, compaction would delete the old files.
   */
  @Test
  void continuousBackupRefusesAFolderWithAnOldFormatBackup() throws IOException {
    Path file = copy(INCREMENT);
    Path truncated = file.resolveSibling("0000000001-0000000002-20261230T004054.225Z.zst");
    Files.write(truncated, new byte[3]);
    assertThatThrownBy(() -> new SavedOwner("n1").saver(home, Clock.systemUTC()))
        .hasMessageContainingAll(file.getParent().toString(), "another name");
    assertThat(file.getParent().toFile().listFiles())
        .containsExactlyInAnyOrder(file.toFile(), truncated.toFile());
  }
}
