package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.BackupReport;
import aitta.api.BackupSchedule;
import aitta.api.text.Json;
import aitta.api.wire.BackupList;
import aitta.cli.CommandLineRun;
import aitta.client.AittaClient;
import aitta.client.BucketChange;
import aitta.client.Value;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.ChildProcesses;
import aitta.cluster.SeaweedFs;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.core.model.Key;
import aitta.testing.Background;
import aitta.testing.Packaged;
import aitta.testing.TestClients;
import aitta.testing.TestLimits;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the instructions for backups in object storage with real nodes and a real store. */
@AcceptanceTest
@Tag("external")
class BucketBackupIT {
  private static final String ROOT = "s3://" + SeaweedFs.BUCKET + "/farm";
  private static final List<Key> NOTES = List.of(Key.of("notes", "k"), Key.of("locks", "k"));

  /** Together, these values fill more than one part of an upload. */
  private static final int LARGE_VALUES = 24;

  private static final int LARGE_BYTES = 512 << 10;

  @TempDir Path home;
  private SeaweedFs store;

  @Test
  void clusterThatLosesAllDisksIsRestoredToAChosenTimeAlthoughTheStoreCrashedDuringAnUpload()
      throws Exception {
    try (SeaweedFs started = new SeaweedFs(home)) {
      store = started;
      Instant chosen;
      try (TestCluster lost = start("bucket-lost", 3);
          AittaClient client = TestClients.of(lost.node(0).url())) {
        chosen = backUpWhileTheStoreCrashes(client, new CommandLineRun(lost.node(0).url()));
        await("the list of backups")
            .untilAsserted(() ->
                assertThat(listedBackups(lost.node(0)))
                    .containsExactly("shop RUNNING", "monday DONE"));
        assertThat(lost.nodes())
            .allSatisfy(node ->
                assertThat(node.logSinceStart())
                    .contains("incremental backup failed")
                    .doesNotContain(SeaweedFs.KEY_ID, SeaweedFs.SECRET));
      }
      try (TestCluster empty = start("bucket-restored", 1);
          AittaClient client = TestClients.of(empty.node(0).url())) {
        TestNode node = empty.node(0);
        assertThat(restore(node, "shop --verify-only")).contains("n1", "n2", "n3", "'large'");
        restore(node, "shop --at " + chosen);
        assertThat(notes(client)).containsOnly("while the store is down");
        assertThat(client.buckets().keys("large").toList()).hasSize(LARGE_VALUES);
        restore(node, "monday --bucket locks --prefix k --as monday");
        assertThat(text(client, Key.of("monday", "k"))).isEqualTo("before");
      }
    }
  }

  /** Returns a time after the crash at which the data differs from the latest data. */
  private Instant backUpWhileTheStoreCrashes(AittaClient client, CommandLineRun aitta)
      throws IOException {
    client.buckets().change("locks", BucketChange.nothing().with("consistency", "strong"));
    writeNotes(client, "before");
    assertThat(aitta.run("backup monday --wait 3m")).as(aitta.out()).isZero();
    assertThat(aitta.out()).contains(ROOT + "/monday/n3");
    client.cluster().backup(BackupSchedule.parse("shop every 2s keep 1h"));
    awaitBackupsAfter(client, Instant.now());

    killStoreDuringAnUpload(client);
    writeNotes(client, "while the store is down");
    awaitAll(client, node -> node.state() == BackupReport.State.FAILED);
    assertThat(aitta.run("backup")).isOne();
    assertThat(aitta.out()).contains(store.endpoint() + " failed");
    store.start();

    awaitBackupsAfter(client, Instant.now());
    Instant chosen = Instant.now();
    awaitBackupsAfter(client, chosen);
    writeNotes(client, "by mistake");
    awaitBackupsAfter(client, Instant.now());
    await("the parts of the interrupted upload to be deleted")
        .until(() -> store.openUploads("farm/").isEmpty());
    return chosen;
  }

  private void killStoreDuringAnUpload(AittaClient client) {
    AtomicBoolean isKilled = new AtomicBoolean();
    CompletableFuture<Void> writer =
        Background.run(() -> {
          for (int i = 0; i < LARGE_VALUES || !isKilled.get(); i++) {
            byte[] value = new byte[LARGE_BYTES];
            new Random(i).nextBytes(value);
            client.put(Key.of("large", "k" + i % LARGE_VALUES), new Value(value, "a/b", ""));
          }
        });
    try {
      await("a multipart upload")
          .pollInterval(Duration.ofMillis(20))
          .until(() -> writer.isDone() || !store.openUploads("farm/").isEmpty());
      store.kill();
    } finally {
      isKilled.set(true);
    }
    writer.join();
  }

  private static List<String> listedBackups(TestNode node) throws IOException {
    JsonNode list = node.client().get("/v1/cluster/backup").expect(200).json();
    return Json.MAPPER.treeToValue(list, BackupList.class).backups().stream()
        .map(backup -> backup.name() + " " + backup.state())
        .toList();
  }

  private TestCluster start(String name, int size) {
    TestCluster cluster =
        TestCluster.of(name, size)
            .config(TestLimits.FAULTLESS_CLUSTER_CONFIG)
            .with("AITTA_BACKUP_DIR", ROOT);
    store.environment().forEach(cluster::with);
    cluster.start().awaitAllUp();
    return cluster;
  }

  private static void awaitBackupsAfter(AittaClient client, Instant time) {
    // The first backup after the time may have started before it.
    awaitAll(client, node -> isSavedAfter(node, time));
    Instant later = Instant.now();
    awaitAll(client, node -> isSavedAfter(node, later));
  }

  private static boolean isSavedAfter(BackupReport.Node node, Instant time) {
    return node.saved() != null && Instant.parse(node.saved()).isAfter(time);
  }

  private static void awaitAll(AittaClient client, Predicate<BackupReport.Node> condition) {
    await()
        .untilAsserted(() ->
            assertThat(client.cluster().backupStatus("shop").nodes())
                .hasSize(3)
                .allMatch(condition));
  }

  private static void writeNotes(AittaClient client, String text) {
    NOTES.forEach(key -> client.put(key, Value.text(text)));
  }

  private static List<String> notes(AittaClient client) {
    return NOTES.stream().map(key -> text(client, key)).toList();
  }

  private static String text(AittaClient client, Key key) {
    return String.join(",", client.get(key).values().stream().map(Value::asText).toList());
  }

  /** Runs the command line as a process, because the AWS SDK reads the real environment. */
  private String restore(TestNode node, String arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("sh", Packaged.LAUNCHER.toString()));
    command.addAll(List.of(("restore " + ROOT + "/" + arguments).split(" ")));
    command.addAll(TestClients.OPTIONS);
    Path output = home.resolve("restore.log");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().putAll(store.environment());
    builder.environment().put("AITTA_URL", node.url());
    builder.environment().put("JAVA_OPTS", "-Xmx180m");
    Process process = ChildProcesses.start(builder);
    try {
      assertThat(process.waitFor(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    return Files.readString(output);
  }
}
