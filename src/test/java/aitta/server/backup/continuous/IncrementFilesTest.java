package aitta.server.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.Key;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.backup.SavedNode;
import aitta.server.backup.format.BackupDamagedException;
import aitta.server.backup.restore.SavedCluster;
import aitta.server.backup.storage.Directories;
import aitta.server.backup.storage.DirectoryStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that errors name any backup file that is damaged, missing or from another backup, and that
 * files left by a crash are harmless.
 */
class IncrementFilesTest {
  private static final Instant START = Instant.parse("2026-12-21T10:00:00Z");

  @TempDir Path home;
  private final SavedOwner owner = new SavedOwner("n1");
  private Path folder;
  private int minutes;

  @BeforeEach
  void saveThreeTimes() throws IOException {
    folder = home.resolve("n1");
    for (int i = 0; i < 3; i++) {
      save("key-" + i);
    }
  }

  private void save(String key) throws IOException {
    if (key != null) {
      Version version =
          new Version(new Dot(-5, minutes + 1), 1, false, false, 0, "text/plain", "", new byte[9]);
      owner.join(Key.of("barn", key), Siblings.of(version));
    }
    Instant now = START.plusSeconds(60L * minutes++);
    owner.saver(home, Clock.fixed(now, ZoneOffset.UTC)).save();
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private List<String> keys(Instant at) throws IOException {
    List<String> keys = new ArrayList<>();
    try (SavedCluster cluster = SavedCluster.open(Directories.of(home), at)) {
      cluster.verify(0);
      cluster.visit(
          SavedOwner.RANGE, keys::add, entry -> keys.add(new String(entry.key().name(), "UTF-8")));
    }
    return keys;
  }

  @Test
  void backupWithoutChangesWritesOnlyAnEmptyMarkerFile() throws IOException {
    assertThat(files())
        .containsExactly(
            "0000000000-0000000001-20261221T100000.000Z.zst",
            "0000000001-0000000002-20261221T100100.000Z.zst",
            "0000000002-0000000003-20261221T100200.000Z.zst");
    save(null);
    save(null);
    assertThat(files())
        .hasSize(4)
        .last()
        .isEqualTo("0000000003-0000000003-20261221T100400.000Z.zst");
    assertThat(Files.size(folder.resolve(files().get(3)))).isZero();
    try (SavedCluster cluster = SavedCluster.open(Directories.of(home), null)) {
      assertThat(cluster.savedUntil()).containsEntry("n1", "2026-12-21T10:03:58.700Z");
    }
    save("later");
    try (SavedCluster cluster = SavedCluster.open(Directories.of(home), START.plusSeconds(200))) {
      assertThat(cluster.savedUntil()).containsEntry("n1", "2026-12-21T10:03:20Z");
    }
  }

  @Test
  void refusesRestoreTimeBeforeTheFirstBackup() {
    assertThatThrownBy(() -> keys(START.minusSeconds(1)))
        .isInstanceOf(BackupDamagedException.class)
        .hasMessageContainingAll(home.toString(), "before 2026-12-21T09:59:59Z");
  }

  @Test
  void restoreIgnoresANodeThatJoinedAfterTheRestoreTime() throws IOException {
    SavedOwner later = new SavedOwner("n2");
    later.saver(home, Clock.fixed(START.plusSeconds(90), ZoneOffset.UTC)).save();
    try (SavedCluster cluster = SavedCluster.open(Directories.of(home), START.plusSeconds(60))) {
      assertThat(cluster.shares()).isOne();
    }
  }

  @Test
  void restoreFailsWithTheNameOfADamagedBackupFile() throws IOException {
    Path file = folder.resolve(files().get(1));
    byte[] bytes = Files.readAllBytes(file);
    for (int i = 0; i < bytes.length - 16; i += 7) {
      byte[] damaged = bytes.clone();
      damaged[i] ^= 4;
      Files.write(file, damaged);
      assertThatThrownBy(() -> keys(null))
          .as("byte %d of %d", i, bytes.length)
          .isInstanceOf(BackupDamagedException.class)
          .hasMessageContaining(file.toString());
      assertThat(keys(START)).containsExactly("key-0");
    }
  }

  @Test
  void restoreFailsWithTheNameOfAMissingOrRenamedBackupFile() throws IOException {
    Path second = folder.resolve(files().get(1));
    byte[] bytes = Files.readAllBytes(second);
    Files.delete(second);
    assertThatThrownBy(() -> keys(null)).hasMessageContainingAll("n1", "0000000001-", "missing");
    Path renamed = folder.resolve("0000000001-0000000002-20261221T100101.000Z.zst");
    Files.write(renamed, bytes);
    assertThatThrownBy(() -> keys(null))
        .hasMessageContainingAll(renamed.toString(), second.getFileName().toString());
  }

  @Test
  void changesAreBackedUpAgainIfTheLatestBackupFileIsTruncated() throws IOException {
    Path last = folder.resolve(files().get(2));
    Files.write(last, Arrays.copyOf(Files.readAllBytes(last), 99));
    assertThat(keys(null)).containsExactly("key-0", "key-1");
    save("key-3");
    assertThat(keys(null)).containsExactly("key-0", "key-1", "key-2", "key-3");
    assertThat(last).doesNotExist();
  }

  @Test
  void nextBackupCopiesAllDataIfTheLatestBackupFileIsDamaged() throws IOException {
    Path last = folder.resolve(files().get(2));
    byte[] bytes = Files.readAllBytes(last);
    bytes[30] ^= 1;
    Files.write(last, bytes);
    save("key-3");
    assertThat(files().get(1)).startsWith("0000000000-0000000004-");
    assertThat(keys(null)).containsExactly("key-0", "key-1", "key-2", "key-3");
  }

  @Test
  void compactionKeepsEveryTimeInTheRetentionPeriodRestorable() throws IOException {
    IncrementFolder files = new IncrementFolder(new DirectoryStorage(folder));
    Duration keep = Duration.ofMinutes(7);
    for (int i = 3; i < 14; i++) {
      save("key-" + i);
      new IncrementCompaction(files, SavedNode.RANGES, keep, 3).run(minutes);
    }
    assertThat(files.list().stream().map(one -> one.from() + "-" + one.to()).sorted())
        .containsExactly(
            "0-6", "10-11", "11-12", "12-13", "13-14", "6-7", "6-9", "7-8", "8-9", "9-10", "9-12");
    for (int i = 5; i < 14; i++) {
      assertThat(keys(START.plusSeconds(60 * i + 1))).hasSize(i + 1);
    }
    assertThatThrownBy(() -> keys(START.plusSeconds(60 * 4))).hasMessageContaining("nothing was");
  }

  @Test
  void backupRefusesAFolderThatBelongsToAnotherNode() throws IOException {
    Files.move(folder, home.resolve("n2"));
    List<String> before = List.of(home.resolve("n2").toFile().list());
    IncrementFolder other = new IncrementFolder(new DirectoryStorage(home.resolve("n2")));
    assertThatThrownBy(() -> new IncrementSaver(other, new SavedOwner("n2"), Clock.systemUTC()))
        .hasMessageContainingAll("belongs to node n1", "another name");
    assertThat(home.resolve("n2").toFile().list()).containsExactlyInAnyOrderElementsOf(before);
  }

  @Test
  void pointInTimeRestoreFromAFullBackupIsRefused() throws IOException {
    try (SavedNode node = new SavedNode(home, home.resolve("b"), "n1", Clock.systemUTC())) {
      node.save("monday", "n1");
    }
    assertThatThrownBy(() -> SavedCluster.open(Directories.of(home.resolve("b/monday")), START))
        .hasMessageContainingAll("monday/n1", "is a full backup");
  }
}
