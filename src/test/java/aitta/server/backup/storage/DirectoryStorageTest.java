package aitta.server.backup.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStorageTest extends BackupStorageContractTest {
  @TempDir Path home;

  @Override
  BackupStorage storage() {
    return new DirectoryStorage(home.resolve("backups"));
  }

  @Test
  void onlyTheOwnerCanAccessAFolderWithFiles() throws IOException {
    write(storage().folder("shop").folder("n1"), "file", random(1));

    assertThat(Files.getPosixFilePermissions(home.resolve("backups/shop/n1")))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }
}
