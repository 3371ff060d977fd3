package aitta.server.store.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.Key;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.store.backup.format.BackupDamagedException;
import aitta.server.store.backup.format.ClusterSecrets;
import aitta.server.store.backup.format.Manifest;
import aitta.server.store.backup.restore.SavedCluster;
import aitta.server.store.backup.storage.Directories;
import aitta.server.store.backup.storage.UnreliableStorage;
import aitta.server.strong.table.WrittenRaftLog;
import aitta.server.support.io.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads one-time backups in the format of release 1.0.0, which are RocksDB checkpoints. */
class CheckpointBackupTest {
  private static final Key KEY = Key.of("barn", "rye");
  private static final Key STRONG = Key.of("strong", "rye");
  private static final int RAFT_RANGE = 5;

  @TempDir Path home;

  private static Siblings siblings(int writer, int bytes) {
    return Siblings.of(
        new Version(new Dot(-writer, 1), 1, false, false, 0, "a/b", "", new byte[bytes]));
  }

  /** Writes the share of node n1 as release 1.0.0 did. Its Raft log has two entries. */
  private Path writeCheckpointShare() throws IOException {
    Path share = Files.createDirectories(home.resolve("monday/n1"));
    try (SavedNode node = new SavedNode(home, home, "n1", Clock.systemUTC())) {
      node.put(KEY, siblings(5, 100_000));
      for (int i = 0; i < 200; i++) {
        node.put(Key.of("barn", "k" + i), siblings(5, 4));
      }
      appendEntries(node, 2);
      Files.move(node.checkpoint(), share.resolve("state"));
      Files.write(share.resolve(ClusterSecrets.FILE), node.secrets().encode());
    }
    List<Manifest.SavedFile> files;
    try (Stream<Path> all = Files.walk(share)) {
      files =
          all.filter(Files::isRegularFile)
              .map(
                  file ->
                      new Manifest.SavedFile("" + share.relativize(file), file.toFile().length()))
              .toList();
    }
    Manifest manifest =
        new Manifest(
            Manifest.FORMAT,
            "monday",
            "barn",
            "ring-1",
            "n1",
            SavedNode.RANGES,
            3,
            "2026-11-27T10:00:00Z",
            List.of("n1", "n2"),
            List.of(),
            files,
            FeatureLevel.FIRST);
    Files.write(share.resolve(Manifest.FILE), manifest.encode());
    return share;
  }

  private static void appendEntries(SavedNode node, int entries) {
    WrittenRaftLog log = new WrittenRaftLog(node.store(), RAFT_RANGE);
    for (int i = 1; i <= entries; i++) {
      byte[] value = {(byte) i};
      log.append(objects -> objects.setValue(STRONG, value, 0));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void backupTakenDuringAnUpgradeMergesTheSharesOfBothFormats(int entriesOfN2) throws IOException {
    writeCheckpointShare();
    try (SavedNode upgraded = new SavedNode(home, home, "n2", Clock.systemUTC())) {
      upgraded.put(KEY, siblings(6, 1));
      appendEntries(upgraded, entriesOfN2);
      upgraded.save("monday", "n1", "n2");
    }
    Map<Key, Siblings> found = new TreeMap<>();
    List<String> warnings = new ArrayList<>();
    try (SavedCluster backup = SavedCluster.open(Directories.of(home.resolve("monday")), null)) {
      assertThat(backup.missing()).isEmpty();
      for (int range = 0; range < backup.ranges(); range++) {
        backup.visit(range, warnings::add, entry -> found.put(entry.key(), entry.siblings()));
      }
    }

    assertThat(warnings).isEmpty();
    assertThat(found.get(KEY)).isEqualTo(siblings(5, 100_000).join(siblings(6, 1)));
    assertThat(found.get(STRONG).versions().get(0).value())
        .containsExactly(Math.max(2, entriesOfN2));
  }

  @Test
  void unfinishedFolderIsNeverRestored() throws IOException {
    Path left = Files.move(writeCheckpointShare(), home.resolve("monday/n1.unfinished"));

    assertThatThrownBy(() -> SavedCluster.open(Directories.of(left), null))
        .hasMessageContaining("never completed");
    assertThatThrownBy(() -> SavedCluster.open(Directories.of(left.getParent()), null))
        .hasMessageContaining("no complete share");
  }

  @Test
  void checkpointsInABucketMustBeDownloadedFirst() throws IOException {
    UnreliableStorage bucket = new UnreliableStorage(writeCheckpointShare());

    assertThatThrownBy(() -> SavedCluster.open(List.of(bucket), null))
        .hasMessageContainingAll("release 1.0.0", "download");
  }

  @Test
  void openingABackupFailsWithTheNameOfAnyTruncatedOrMissingFile() throws IOException {
    Path share = writeCheckpointShare();
    List<Path> files;
    try (Stream<Path> all = Files.walk(share)) {
      files = all.filter(Files::isRegularFile).filter(file -> !isLog(file)).toList();
    }
    assertThat(files).hasSizeGreaterThan(4);
    for (Path file : files) {
      byte[] bytes = Files.readAllBytes(file);
      Files.delete(file);
      refused(share, file);
      if (bytes.length > 0) {
        Files.write(file, Arrays.copyOf(bytes, bytes.length - 1));
        refused(share, file);
      }
      Files.write(file, bytes);
    }
    SavedCluster.open(Directories.of(share), null).close();
  }

  /** Returns whether the file is a RocksDB log file, which holds none of the backup's data. */
  private static boolean isLog(Path file) {
    String name = file.getFileName().toString();
    return name.startsWith("LOG") || name.endsWith(".log");
  }

  private static void refused(Path share, Path file) {
    assertThatThrownBy(() -> SavedCluster.open(Directories.of(share), null))
        .isInstanceOf(BackupDamagedException.class)
        .hasMessageContaining(file.getFileName().toString());
  }

  @Test
  void backupVerificationReportsWhichFileHasAFlippedBit() throws IOException {
    Path share = writeCheckpointShare();
    List<Path> files;
    try (Stream<Path> all = Files.walk(share)) {
      files =
          all.filter(
                  file -> {
                    String name = file.getFileName().toString();
                    return name.endsWith(".sst")
                        || name.endsWith(".blob")
                        || name.equals(Manifest.FILE)
                        || name.equals(ClusterSecrets.FILE);
                  })
              .toList();
    }
    assertThat(files).hasSizeGreaterThanOrEqualTo(4);
    for (Path file : files) {
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length / 3] ^= 1;
      Path copy = home.resolve("copy");
      Folders.delete(copy);
      copy(share, copy);
      Files.write(
          copy.resolve(share.relativize(file)), bytes, StandardOpenOption.TRUNCATE_EXISTING);
      assertThatThrownBy(
              () -> {
                try (SavedCluster cluster = SavedCluster.open(Directories.of(copy), null)) {
                  cluster.verify(0);
                }
              })
          .as(file.toString())
          .isInstanceOf(BackupDamagedException.class)
          .hasMessageContaining(file.getFileName().toString());
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path path : all.toList()) {
        Files.copy(path, to.resolve(from.relativize(path)));
      }
    }
  }
}
