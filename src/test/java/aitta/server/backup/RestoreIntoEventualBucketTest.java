package aitta.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cli.CommandLineRun;
import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.strong.DecidedRows;
import aitta.core.strong.SavedObjects;
import aitta.core.version.Siblings;
import aitta.server.backup.restore.RestoreBatch;
import aitta.server.backup.restore.RestoreIntake;
import aitta.server.cluster.settings.BucketNotEmptyException;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.frontend.http.TestHttpServer;
import aitta.server.strong.table.WrittenRaftLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests merging the backup of a strong bucket into an eventual bucket that already has keys. */
class RestoreIntoEventualBucketTest {
  @RegisterExtension static final TestHttpServer EDGE = TestHttpServer.start();

  private static final byte[] VALUE = {1};
  private static final String DETAIL = new Outcome.StrongBucketRequired("plain").detail();

  private final CommandLineRun aitta =
      new CommandLineRun("http://127.0.0.1:" + EDGE.server.address().getPort());
  private String command;

  @BeforeEach
  void saveValuesAndAList(@TempDir Path home) throws IOException {
    try (SavedNode node = new SavedNode(home, home.resolve("backups"), "n1", Clock.systemUTC())) {
      new WrittenRaftLog(node.store(), 5)
          .append(objects -> {
            for (String name : List.of("a1", "a2", "c")) {
              objects.setValue(Key.of("redis-0", name), VALUE, 0);
            }
            objects.list(Key.of("redis-0", "b")).addLast(VALUE);
          });
      node.save("monday", "n1");
    }
    EDGE.backend.changesFail = new BucketNotEmptyException("plain");
    EDGE.backend.administration.restored.clear();
    EDGE.backend.administration.intake = null;
    command = "restore " + home.resolve("backups/monday") + " --merge --bucket redis-0 --as plain";
  }

  private static List<String> sent() {
    return EDGE.backend.administration.restored.stream()
        .flatMap(batch -> batch.entries().stream())
        .map(entry -> entry.key().fullName())
        .toList();
  }

  @Test
  void simpleValuesFromAStrongBucketCanBeRestoredIntoAnEventualBucket() {
    assertThat(aitta.run(command + " --prefix a")).as(aitta.err()).isZero();
    assertThat(sent()).containsExactly("plain/a1", "plain/a2");
    assertThat(aitta.err()).contains("bucket 'plain' keeps consistency=eventual");
  }

  @Test
  void theRestoreStopsAtTheFirstRecordThatNeedsAStrongBucket() {
    assertThat(aitta.run(command)).isOne();
    assertThat(sent()).containsExactly("plain/a1", "plain/a2");
    assertThat(aitta.err()).contains(DETAIL, "2 keys were written").doesNotContain("--from-range");
  }

  @Test
  void restoreCommandReportsThatTheDataNeedsAStrongBucket() {
    EDGE.backend.administration.intake =
        batch ->
            CompletableFuture.completedStage(
                new RestoreIntake.Outcome.StrongBucketRequired("plain"));
    assertThat(aitta.run(command + " --prefix a")).isOne();
    assertThat(aitta.err()).contains(DETAIL, "0 keys were written");
  }

  /**
   * The {@link RestoreIntake} in this test has no peers, routes or secrets, so any attempt to write
   * would throw.
   */
  @Test
  void wholeBatchIsRefusedIfOneRecordNeedsAStrongBucket() {
    Key key = Key.of("plain", "a");
    DecidedRows rows = new DecidedRows();
    rows.run(objects -> objects.setValue(key, VALUE, 0));
    Siblings value = SavedObjects.find(rows, key);
    RestoreBatch batch =
        new RestoreBatch(
            List.of(SavedNode.SECRET),
            List.of(
                new RestoreBatch.Entry(key, value),
                new RestoreBatch.Entry(Key.of("plain", "b").inMap("f"), value)));
    RestoreIntake intake =
        new RestoreIntake(null, null, null, null, bucket -> BucketProperties.DEFAULT, null, null);
    assertThat(intake.restore(batch, true))
        .isCompletedWithValue(new RestoreIntake.Outcome.StrongBucketRequired("plain"));
  }
}
