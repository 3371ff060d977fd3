package aitta.server.cluster.membership.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OrphanedFoldersTest {
  @TempDir Path directory;

  private Path folder(String time) throws IOException {
    return Files.createDirectories(directory.resolve("set-aside-" + time).resolve("state"))
        .getParent();
  }

  @Test
  void orphanedDataFoldersAreCountedByHowFarTheirReimportHasProgressed() throws IOException {
    assertThat(OrphanedFolders.count(directory)).isEqualTo(OrphanedFolders.Count.NONE);
    Path older = folder("20260101-000000-000");
    Path newer = folder("20260102-000000-000");
    Files.createDirectories(directory.resolve("state"));
    assertThat(OrphanedFolders.count(directory)).isEqualTo(new OrphanedFolders.Count(2, 0, 0));
    assertThat(OrphanedFolders.open(directory)).containsExactly(older, newer);

    Files.createDirectories(OrphanedFolders.list(older));
    assertThat(OrphanedFolders.count(directory)).isEqualTo(new OrphanedFolders.Count(2, 0, 0));
    OrphanedFolders.close(older, "1 left");
    OrphanedFolders.close(newer, "0 left");
    assertThat(OrphanedFolders.count(directory)).isEqualTo(new OrphanedFolders.Count(0, 1, 1));
    assertThat(OrphanedFolders.count(directory).kept()).isEqualTo(1);
    assertThat(OrphanedFolders.open(directory)).isEmpty();
  }
}
