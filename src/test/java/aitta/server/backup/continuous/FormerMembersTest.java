package aitta.server.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import aitta.api.BackupSchedule;
import aitta.core.model.Key;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.backup.SavedNode;
import aitta.server.backup.format.NodeIdentity;
import aitta.server.backup.restore.SavedCluster;
import aitta.server.backup.storage.Directories;
import aitta.server.backup.storage.DirectoryStorage;
import aitta.server.backup.storage.UnreliableStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the retention of the backup files of nodes that have left. */
class FormerMembersTest {
  private static final BackupSchedule SCHEDULE = BackupSchedule.parse("shop every 1m keep 5m");

  @TempDir Path home;
  private Instant now = Instant.parse("2026-12-21T10:00:00Z");
  private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
  private final Map<String, ContinuousBackup> backups = new HashMap<>();
  private SavedNode data; // All nodes hold the same data.
  private int writes;

  @BeforeEach
  void open() {
    data = new SavedNode(home, home, "data", clock);
  }

  @AfterEach
  void close() {
    backups.values().forEach(ContinuousBackup::close);
    data.close();
  }

  private ContinuousBackup backupOf(String node) {
    NodeIdentity identity =
        new NodeIdentity(
            "barn", node.equals("foreign") ? "other" : "ring", node, SavedNode.RANGES, 3);
    return backups.computeIfAbsent(
        node,
        name ->
            new ContinuousBackup(
                new DirectoryStorage(home), identity, () -> SCHEDULE, data, clock));
  }

  /** Lets time pass in a cluster in which only the backups of the nodes {@code saving} succeed. */
  private void pass(int minutes, String members, String saving) throws IOException {
    data.members = List.of(members.split(" "));
    for (int i = 0; i < minutes; i++) {
      Dot dot = new Dot(-5, ++writes);
      data.put(
          Key.of("barn", "rye"),
          Siblings.of(new Version(dot, writes, false, false, 0, "a/b", "", new byte[1])));
      now = now.plusSeconds(60);
      List.of(saving.split(" ")).forEach(node -> backupOf(node).saveIfDue());
    }
    for (String node : saving.split(" ")) {
      IncrementFolder folder = new IncrementFolder(new DirectoryStorage(files(node)));
      new IncrementCompaction(folder, SavedNode.RANGES, SCHEDULE.keep(), 64).run(Long.MAX_VALUE);
    }
  }

  private Path files(String node) {
    return home.resolve("shop").resolve(node);
  }

  /** Applies the retention on a node, and checks before each request that a restore would work. */
  private void expireOn(String node) throws IOException {
    UnreliableStorage store = new UnreliableStorage(home.resolve("shop"));
    store.faults().beforeRequest = () -> assertThatNoException().isThrownBy(this::checkRestore);
    new FormerMembers(store, node, SCHEDULE.keep()).expire(data.members);
    checkRestore();
  }

  private void checkRestore() throws IOException {
    for (Instant at : List.of(now, now.minus(SCHEDULE.keep()))) {
      try (SavedCluster backup = SavedCluster.open(Directories.of(home.resolve("shop")), at)) {
        assertThat(backup.missing()).isEmpty();
      }
    }
  }

  @Test
  void compactionDeletesTheFilesOfAFormerMemberButNotThoseOfAnotherCluster() throws IOException {
    pass(2, "n1 n2", "n1 n2 foreign");
    pass(IncrementCompaction.DEFAULT_WIDTH, "n1", "n1");
    backupOf("n1").compact();
    assertThat(files("n2")).isEmptyDirectory();
    assertThat(files("foreign")).isNotEmptyDirectory();
  }

  @Test
  void retentionCountsFromTheRemovalOfADeadNode() throws IOException {
    pass(3, "n1 n2", "n1 n2");
    pass(8, "n1 n2", "n1");
    pass(4, "n1", "n1");
    expireOn("n1");
    assertThat(files("n2")).isNotEmptyDirectory();
    pass(4, "n1", "n1");
    expireOn("n1");
    assertThat(files("n2")).isEmptyDirectory();
  }

  @Test
  void filesStayWhileTheBackupOfAnotherMemberFails() throws IOException {
    pass(1, "n1 n2", "n1 n2");
    pass(2, "n1 n2 n3", "n1 n3");
    pass(8, "n1 n2", "n1");
    expireOn("n1");
    assertThat(files("n3")).isNotEmptyDirectory();
    pass(8, "n1 n2", "n1 n2");
    expireOn("n1");
    assertThat(files("n3")).isEmptyDirectory();
  }

  @Test
  void newNodeKeepsTheHistoryOfItsPredecessors() throws IOException {
    pass(6, "n1", "n1");
    pass(1, "n2", "n2");
    expireOn("n2");
    assertThat(files("n1")).isNotEmptyDirectory();
  }

  @Test
  void restoreDoesNotMissANodeThatOnlyAnotherFormerMemberLists() throws IOException {
    pass(1, "n1 n2 n3", "n1 n3");
    pass(6, "n1", "n1");
    checkRestore();
  }
}
