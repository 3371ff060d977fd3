package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.text.Json;
import aitta.cli.CommandLineRun;
import aitta.client.AittaClient;
import aitta.client.BucketChange;
import aitta.client.Value;
import aitta.client.WriteOptions;
import aitta.client.error.AittaException;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.RingChecks;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.core.model.Key;
import aitta.testing.Background;
import aitta.testing.TestClients;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests point-in-time restore. A cluster under write load takes an incremental backup every two
 * seconds, while a node is killed and restarted or a new node joins. A restore to any point in time
 * must agree with the recorded history of writes.
 */
@AcceptanceTest
@Tag("endurance")
class ContinuousBackupIT {
  private static final int KEYS = 40;
  private static final int RESTORE_POINTS = 10;

  /**
   * One write in the history of a key.
   *
   * @param value the value written, or null for a delete
   * @param acknowledged when the write was acknowledged, or null if its outcome is unknown
   */
  private record Written(String value, Instant begun, Instant acknowledged) {}

  private List<List<Written>> ledger;
  private String bucketSuffix = ""; // appended to the bucket names
  private Instant
      completeUntil; // The last restore contains every write acknowledged before this time.

  @Test
  @FaultyCluster(nodes = 3)
  void restoresToAnyPointInTime(Faults faults) throws IOException {
    TestCluster cluster = faults.cluster();
    Path saved = cluster.home().resolve("backups").resolve("always");
    String[] urls = {cluster.node(0).url(), cluster.node(1).url()};
    CommandLineRun aitta = new CommandLineRun(urls);
    assertThat(aitta.run("backup always --every 2s --keep 1h --progress none"))
        .as(aitta.err())
        .isZero();
    Instant begun = Instant.now();
    try (AittaClient client = TestClients.of(urls)) {
      Runnable stop = beginWriting(client, WriteOptions.DEFAULT);
      awaitIncrementalBackups(aitta, 3);
      cluster.node(2).kill();
      awaitIncrementalBackups(aitta, 3);
      cluster.node(2).startAndAwaitReady(); // The restarted node resumes its backups automatically.
      await().until(() -> aitta.run("backup") == 0 && !aitta.out().contains("unreachable"));
      awaitIncrementalBackups(aitta, 3);
      Instant end = Instant.now();
      awaitIncrementalBackups(aitta, 1);
      stop.run();
      cluster.awaitAllUp(); // A restore needs all nodes, including the restarted one.
      Random random = faults.random();
      for (int i = 0; i < RESTORE_POINTS; i++) {
        long span = Duration.between(begun, end).toMillis();
        Instant at = begun.plusMillis((long) (span * random.nextDouble()));
        String bucket = bucketOf(i);
        restore(aitta, saved, at, " --bucket " + bucket + " --as at-" + i);
        check(client, i, "at-" + i, at);
      }
      assertThat(client.cluster().backupSchedule()).hasToString("always every 2s keep 1h");
      assertThat(aitta.run("backup always --stop")).as(aitta.err()).isZero();
      // Stopping the backup is idempotent.
      assertThat(client.cluster().stopBackup("always").name()).isEqualTo("always");
      await().until(() -> aitta.run("backup") == 1);
      TestCluster empty = TestCluster.of("restored-at", 1).embedded().with("AITTA_REPLICAS", "2");
      try (TestCluster other = empty.start();
          AittaClient restored = TestClients.of(other.node(0).url())) {
        restore(new CommandLineRun(other.node(0).url()), saved, end, "");
        check(restored, 0, "ledger", end);
        check(restored, 1, "decided", end);
        checkBackupWhileANodeJoins(other, random);
      }
    }
  }

  /**
   * Checks that a joining node starts taking backups automatically, and that its backups contain
   * all data.
   */
  private void checkBackupWhileANodeJoins(TestCluster cluster, Random random) throws IOException {
    cluster.allowGrowth();
    Path saved = cluster.home().resolve("backups").resolve("grows");
    CommandLineRun aitta = new CommandLineRun(cluster.node(0).url());
    assertThat(aitta.run("backup grows --every 2s --keep 1h --progress none"))
        .as(aitta.err())
        .isZero();
    bucketSuffix = "-2";
    try (AittaClient client = TestClients.of(cluster.node(0).url())) {
      // The writes use strict quorums, so that they do not end up as hints on the joining node. A
      // hint is backed up only after it has reached an owner.
      Runnable stop = beginWriting(client, WriteOptions.DEFAULT.strictly());
      awaitIncrementalBackups(aitta, 1);
      Instant before = Instant.now();
      TestNode second = cluster.addNode("n2");
      second.startAndAwaitReady();
      // The new node now has a replica of every range.
      RingChecks.awaitAtTarget(second, Set.of("n1", "n2"));
      cluster.awaitHealthy();
      Instant joined = Instant.now();
      awaitIncrementalBackups(aitta, 2);
      Instant after = Instant.now();
      awaitIncrementalBackups(aitta, 1);
      stop.run();
      long span = Duration.between(before, joined).toMillis();
      List<Instant> moments = new ArrayList<>(List.of(before, after));
      for (int i = 0; i < 2; i++) {
        moments.add(before.plusMillis((long) (span * random.nextDouble())));
      }
      for (int i = 0; i < 2 * moments.size(); i++) {
        Instant at = moments.get(i / 2);
        restore(aitta, saved, at, " --bucket " + bucketOf(i) + " --as joining-" + i);
        check(client, i, "joining-" + i, at);
      }
      for (int i = 0; i < 2; i++) {
        String part = " --partial --bucket " + bucketOf(i) + " --as joined-" + i;
        restore(aitta, saved.resolve("n2"), after, part);
        check(client, i, "joined-" + i, after);
      }
    }
  }

  /** Starts writers for an eventual and a strong bucket, and returns an action that stops them. */
  private Runnable beginWriting(AittaClient client, WriteOptions options) {
    client.buckets().change(bucketOf(1), BucketChange.nothing().with("consistency", "strong"));
    ledger = Stream.generate(() -> (List<Written>) new ArrayList<Written>()).limit(KEYS).toList();
    AtomicBoolean stop = new AtomicBoolean();
    List<CompletableFuture<Void>> writers =
        Stream.of(0, 1)
            .map(first -> Background.run(() -> write(client, options, first, stop)))
            .toList();
    return () -> {
      stop.set(true);
      writers.forEach(CompletableFuture::join);
    };
  }

  /** Waits until every reachable node has taken {@code times} more incremental backups. */
  private static void awaitIncrementalBackups(CommandLineRun aitta, int times) throws IOException {
    for (int i = 0; i < times; i++) {
      Instant now = Instant.now();
      await()
          .until(() -> {
            aitta.run("backup -o json");
            for (JsonNode node : Json.MAPPER.readTree(aitta.out()).path("nodes")) {
              boolean isUnreachable = node.path("state").asText().equals("unreachable");
              // The time of the last backup is empty just after the node starts.
              String saved = node.path("saved").asText();
              if (!isUnreachable && (saved.isEmpty() || !Instant.parse(saved).isAfter(now))) {
                return false;
              }
            }
            return true;
          });
    }
  }

  private String bucketOf(int number) {
    // Odd-numbered keys are in the strong bucket.
    return (number % 2 == 0 ? "ledger" : "decided") + bucketSuffix;
  }

  private void write(AittaClient client, WriteOptions options, int first, AtomicBoolean stop) {
    Random random = new Random(first);
    for (int n = 0; !stop.get(); n++) {
      int number = first + 2 * random.nextInt(KEYS / 2);
      Key key = Key.of(bucketOf(number), "key-" + number);
      String value = random.nextInt(4) == 0 ? null : "value " + n;
      Instant begun = Instant.now();
      Instant acknowledged = null;
      try {
        if (value == null) {
          client.delete(key, options);
        } else {
          client.put(key, Value.text(value), options);
        }
        acknowledged = Instant.now();
      } catch (AittaException e) {
        // The write may have been applied; it is recorded as unacknowledged.
      }
      ledger.get(number).add(new Written(value, begun, acknowledged));
    }
  }

  private void restore(CommandLineRun aitta, Path saved, Instant at, String part)
      throws IOException {
    String command = "restore " + saved + " -o json --progress none --at " + at;
    int code = aitta.run(command + part);
    // There was nothing to restore. The later check against the write history verifies that this is
    // correct.
    if (aitta.err().contains("has no live keys")) {
      code =
          aitta.run(command + " --verify-only" + (part.contains("--partial") ? " --partial" : ""));
    }
    assertThat(code).as(aitta.err()).isZero();
    JsonNode until = Json.MAPPER.readTree(aitta.out()).path("savedUntil");
    completeUntil = at;
    // Every acknowledged write is on at least one of these two nodes.
    for (String node : List.of("n1", "n2")) {
      Instant one = until.has(node) ? Instant.parse(until.path(node).asText()) : at;
      completeUntil = one.isBefore(completeUntil) ? one : completeUntil;
    }
    assertThat(completeUntil).isAfter(at.minusSeconds(30));
  }

  /**
   * Checks each key of a restored bucket against the write history.
   *
   * @param first number of any key in the source bucket: even for the eventual bucket, odd for the
   *     strong one
   */
  private void check(AittaClient client, int first, String restored, Instant at) {
    // Allow 10 s of slack for the strong bucket. After a Raft leader dies, its successor commits
    // the last entries again, with a later time.
    Instant until = first % 2 == 1 ? completeUntil.minusSeconds(10) : completeUntil;
    for (int i = first % 2; i < KEYS; i += 2) {
      List<String> found =
          client.get(Key.of(restored, "key-" + i)).values().stream().map(Value::asText).toList();
      assertThat(found).hasSizeLessThan(2);
      assertThat(possible(i, until, at))
          .as("key-%d at %s, saved until %s", i, at, until)
          .contains(found.isEmpty() ? null : found.get(0));
    }
  }

  /**
   * Returns the values that a restore may yield for a key; null means that the key is absent. The
   * result excludes values that were overwritten before {@code until} and values that were written
   * after {@code at}.
   */
  private List<String> possible(int key, Instant until, Instant at) {
    List<String> possible = new ArrayList<>();
    possible.add(null);
    for (Written write : ledger.get(key)) {
      if (write.begun().isAfter(at)) {
        break;
      }
      if (write.acknowledged() != null && !write.acknowledged().isAfter(until)) {
        possible.clear();
      }
      possible.add(write.value());
    }
    return possible;
  }
}
