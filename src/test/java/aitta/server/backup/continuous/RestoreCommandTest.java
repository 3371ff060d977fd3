package aitta.server.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.BackupSchedule;
import aitta.cli.CommandLineRun;
import aitta.core.model.Key;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.backup.SavedNode;
import aitta.server.backup.format.NodeIdentity;
import aitta.server.backup.restore.RestoreIntake;
import aitta.server.backup.storage.DirectoryStorage;
import aitta.server.frontend.http.FakeAdministration;
import aitta.server.frontend.http.TestHttpServer;
import aitta.server.strong.table.WrittenRaftLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what {@code aitta restore} reports about a full and a continuous backup of the same data.
 */
class RestoreCommandTest {
  @RegisterExtension static final TestHttpServer EDGE = TestHttpServer.start();

  private static final String SPAN = "2026-12-21T10:01:00Z to 2026-12-21T10:04:00Z";

  @TempDir Path home;
  private Instant now = Instant.parse("2026-12-21T10:00:00Z");
  private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
  private final FakeAdministration cluster = EDGE.backend.administration;
  private final CommandLineRun aitta =
      new CommandLineRun("http://127.0.0.1:" + EDGE.server.address().getPort());

  /**
   * Creates the backups. The continuous backup has one file with all data and two incremental
   * files, followed by a minute without changes.
   */
  @BeforeEach
  void save() throws IOException {
    cluster.restored.clear();
    NodeIdentity identity = new NodeIdentity("barn", "ring-1", "n1", SavedNode.RANGES, 3);
    BackupSchedule schedule = BackupSchedule.parse("always every 1m keep 7d");
    try (SavedNode node = new SavedNode(home, home, "n1", clock);
        ContinuousBackup backup =
            new ContinuousBackup(
                new DirectoryStorage(home), identity, () -> schedule, node, clock)) {
      node.put(Key.of("gone", "k"), Siblings.of(Version.tombstone(new Dot(-5, 9), 1, false)));
      for (int i = 1; i <= 4; i++) {
        if (i < 4) {
          Version value = new Version(new Dot(-5, i), i, false, false, 0, "a/b", "", new byte[1]);
          node.put(Key.of("carts", "k" + i), Siblings.of(value));
        }
        now = now.plusSeconds(60);
        backup.saveIfDue();
      }
      node.save("once", "n1");
      new WrittenRaftLog(node.store(), 5)
          .appendWhileCopying(objects -> objects.setValue(Key.of("locks", "k"), new byte[1], 0));
      node.save("copying", "n1");
    }
  }

  /**
   * Runs the restore command. The continuous backup needs {@code --partial}, because it has no
   * files from ring member n2.
   */
  private int restore(String backup, String options) {
    String partial = backup.equals("always") ? " --partial " : " ";
    return aitta.run(("restore " + home.resolve(backup) + partial + options).strip());
  }

  @Test
  void restoreFailsWithAListOfAvailableBucketsIfNoKeyMatchesTheFilter() {
    for (String backup : new String[] {"once", "always"}) {
      for (String selection : new String[] {"cartz", "gone", "carts --prefix x", "cartz --merge"}) {
        assertThat(restore(backup, "--bucket " + selection)).as(selection).isOne();
        assertThat(aitta.err()).contains("has no live keys", "it contains 'carts' (3 keys)");
      }
    }
    assertThat(cluster.restored).isEmpty();
  }

  @Test
  void failsIfTheBackupLacksTheRequestedTimeOrRange() {
    assertThat(restore("always", "--at 2026-12-21T10:00:59Z")).isOne();
    assertThat(aitta.err()).contains(SPAN);
    assertThat(restore("always", "--at 2026-12-21T10:04:02Z")).isOne();
    assertThat(aitta.err()).contains(SPAN);
    assertThat(restore("once", "--at 2026-12-21T10:00:00Z")).isOne();
    assertThat(aitta.err()).contains("full backup taken at 2026-12-21T10:04:00Z");
    assertThat(restore("once", "--from-range 16")).isOne();
    assertThat(aitta.err()).contains("the ranges 0 to 15");
    assertThat(restore("copying", "")).isOne();
    assertThat(aitta.err()).contains("lacks the strong buckets of the ranges [5]");
    assertThat(cluster.restored).isEmpty();
  }

  @Test
  void restoreInMergeModeReportsHowManyKeysAlreadyHaveNewerVersions() {
    cluster.restore = new RestoreIntake.Outcome.Done(1);
    assertThat(restore("once", "--bucket carts --prefix k2 --merge -o json")).isZero();
    assertThat(cluster.merged).isTrue();
    assertThat(aitta.out()).contains("\"covered\" : 1");
    assertThat(aitta.err()).contains("1 of 1 keys are covered");
  }

  @Test
  void verifyOnlyOptionPrintsTheRestorableTimeSpanWithoutContactingACluster() {
    CommandLineRun offline = new CommandLineRun("http://127.0.0.1:1");
    assertThat(offline.run("restore --verify-only --partial " + home.resolve("always"))).isZero();
    assertThat(offline.out()).containsPattern("n1 +" + SPAN.replace(" to ", " +"));
    assertThat(offline.err()).contains("'carts' (3 keys)");
    assertThat(offline.run("restore --verify-only " + home.resolve("once"))).isZero();
  }

  @Test
  void verifyOnlyOptionAlsoDetectsDamageInFilesNewerThanTheRestoreTime() throws IOException {
    IncrementFolder folder = new IncrementFolder(new DirectoryStorage(home.resolve("always/n1")));
    Increment third = folder.list().stream().filter(one -> one.from() == 2).findAny().orElseThrow();
    Path file = home.resolve("always/n1").resolve(third.fileName());
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 18] ^= 1; // Corrupt the checksum of the compressed frame.
    Files.write(file, bytes);
    assertThat(restore("always", "--verify-only --at 2026-12-21T10:01:00Z")).isOne();
    assertThat(aitta.err()).contains(third.fileName() + " is damaged");
  }
}
