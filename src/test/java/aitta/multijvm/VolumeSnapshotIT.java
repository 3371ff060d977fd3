package aitta.multijvm;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cli.CommandLineRun;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.DataDirectoryCopy;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Restores nodes from volume snapshots. Unlike a copy of the files, such a snapshot keeps the
 * fingerprint of the data directory, so a node cannot recognize it by itself.
 */
@AcceptanceTest
@Tag("extended")
class VolumeSnapshotIT {
  private static final int RANGES = 16;
  private static final String BUCKET = "ledger";
  private static final String OTHER_BUCKET = "orders";
  private static final String BEFORE_SNAPSHOT = "before-snapshot";
  private static final List<String> ACKNOWLEDGED =
      IntStream.range(0, 64).mapToObj(i -> Paths.key(BUCKET, "acknowledged" + i)).toList();

  private interface Snapshots {
    List<DataDirectoryCopy> take(List<TestNode> nodes);
  }

  @Test
  @FaultyCluster(nodes = 3, discardAfterTest = true)
  void declaredRestoreOfAllNodesKeepsTheNewestSnapshot(Faults faults) {
    TestCluster cluster = faults.cluster();
    restoreAllWithNewerThirdNode(cluster, VolumeSnapshotIT::snapshotWhileStopped);
    for (TestNode node : cluster.nodes()) {
      runOffline("mark-restored", node.dataDir().toString());
      node.start();
    }
    TestNode.awaitAllReady(cluster.nodes());
    TestNode first = faults.node(0);

    // A range waits if an owner has a record of a vote or an entry that another owner lacks.
    assertThat(awaitBlockedRanges(cluster)).isNotEmpty();
    assertThat(tryWrites(first, keyInEachRange(first, OTHER_BUCKET, "attempt"))).isLessThan(RANGES);
    first.run("repair --accept-loss");

    assertAllPresent(first, ACKNOWLEDGED);
    awaitNoCriticalAlert(cluster);
  }

  @Test
  @FaultyCluster(nodes = 3, discardAfterTest = true)
  void undeclaredRestoreOfAllNodesRaisesAnAlertUntilTheLossIsAccepted(Faults faults)
      throws IOException {
    checkUndeclaredRestoreOfAllNodes(faults, VolumeSnapshotIT::snapshotWhileRunning);
  }

  @Test
  @FaultyCluster(nodes = 3, discardAfterTest = true)
  void undeclaredRestoreOfAllNodesFromOldSnapshotsRaisesAnAlertToo(Faults faults)
      throws IOException {
    checkUndeclaredRestoreOfAllNodes(faults, VolumeSnapshotIT::snapshotWhileStopped);
  }

  @Test
  @FaultyCluster(nodes = 3, discardAfterTest = true)
  void undeclaredSnapshotOfAStoppedNodeLosesNoWrite(Faults faults) {
    checkUndeclaredRestoreOfOneNode(faults, VolumeSnapshotIT::snapshotWhileStopped);
  }

  @Test
  @FaultyCluster(nodes = 3, discardAfterTest = true)
  void undeclaredYoungSnapshotOfARunningNodeLosesNoWrite(Faults faults) {
    checkUndeclaredRestoreOfOneNode(faults, VolumeSnapshotIT::snapshotWhileRunning);
  }

  private static void checkUndeclaredRestoreOfAllNodes(Faults faults, Snapshots snapshots)
      throws IOException {
    TestCluster cluster = faults.cluster();
    TestNode first = faults.node(0);
    TestNode second = faults.node(1);
    restoreAllWithNewerThirdNode(cluster, snapshots);
    second.start();
    first.startAndAwaitReady();
    writeAll(first, keyInEachRange(first, BUCKET, "after-restore"));
    faults.node(2).startAndAwaitReady();

    polling("a critical alert")
        .untilAsserted(
            () -> assertThat(criticalAlerts(first)).containsAnyOf("diverged", "rolled-back"));
    awaitBlockedRanges(cluster);
    first.run("repair --accept-loss");

    awaitNoCriticalAlert(cluster);
    // Each range keeps one of its two histories, so only the writes that precede both are certain.
    assertAllPresent(first, keyInEachRange(first, BUCKET, BEFORE_SNAPSHOT));
    awaitFollowersUpToDate(first);
    second.kill();
    writeAll(first, keyInEachRange(first, OTHER_BUCKET, "without-second"));
    cluster.killAll();
    List<String> copy = storedValues(first);
    assertThat(copy).hasSizeGreaterThan(RANGES);
    assertThat(storedValues(second)).isEqualTo(copy);
    assertThat(storedValues(faults.node(2))).isEqualTo(copy);
  }

  /**
   * The lagging owner has seen a later state of the restored node, but only in the ranges that it
   * has led or written to. It knows nothing of the writes that the restored node has lost since.
   */
  private static void checkUndeclaredRestoreOfOneNode(Faults faults, Snapshots snapshots) {
    TestNode leader = faults.node(0);
    TestNode restored = faults.node(1);
    TestNode lagging = faults.node(2);
    createBuckets(faults.cluster());
    List<String> attempts = keyInEachRange(leader, OTHER_BUCKET, "attempt");
    DataDirectoryCopy copy = snapshots.take(List.of(restored)).get(0);
    faults.cluster().awaitAllUp();
    writeAll(lagging, List.of(Paths.key("eventual", "witness") + "?w=all"));
    lagging.term();
    writeAll(leader, ACKNOWLEDGED);
    leader.kill();
    restored.kill();
    copy.rollBackInPlace();
    lagging.start();
    restored.start();
    lagging.awaitReady();

    // If the restored node votes, the two nodes elect leaders that lack the acknowledged writes.
    polling("an alert or a write")
        .until(() ->
            criticalAlerts(lagging).contains("rolled-back") || tryWrites(lagging, attempts) > 0);
    long written = tryWrites(lagging, attempts);
    leader.startAndAwaitReady();

    assertAllPresent(leader, ACKNOWLEDGED);
    assertThat(written).as("writes while no up-to-date owner was running").isZero();
    polling("the alert to be the only one")
        .untilAsserted(() -> assertThat(criticalAlerts(leader)).containsExactly("rolled-back"));
    faults.cluster().awaitHealthy();
    leader.run("repair --accept-loss");
    awaitNoCriticalAlert(faults.cluster());
    assertAllPresent(restored, ACKNOWLEDGED);
  }

  /** Leaves all nodes stopped. Only the snapshot of the third node has {@link #ACKNOWLEDGED}. */
  private static void restoreAllWithNewerThirdNode(TestCluster cluster, Snapshots snapshots) {
    createBuckets(cluster);
    List<DataDirectoryCopy> copies = new ArrayList<>(snapshots.take(cluster.nodes().subList(0, 2)));
    writeAll(cluster.node(0), ACKNOWLEDGED);
    awaitFollowersUpToDate(cluster.node(0));
    copies.add(DataDirectoryCopy.ofRunning(cluster.node(2)));
    cluster.killAll();
    copies.forEach(DataDirectoryCopy::rollBackInPlace);
  }

  private static List<DataDirectoryCopy> snapshotWhileRunning(List<TestNode> nodes) {
    return nodes.stream().map(DataDirectoryCopy::ofRunning).toList();
  }

  private static List<DataDirectoryCopy> snapshotWhileStopped(List<TestNode> nodes) {
    nodes.forEach(TestNode::term);
    List<DataDirectoryCopy> copies = nodes.stream().map(DataDirectoryCopy::of).toList();
    nodes.forEach(TestNode::start);
    TestNode.awaitAllReady(nodes);
    return copies;
  }

  /** Creates the strong buckets, and gives every range a Raft log on all owners. */
  private static void createBuckets(TestCluster cluster) {
    for (String bucket : List.of(BUCKET, OTHER_BUCKET)) {
      cluster.client(0).putJson(Paths.bucket(bucket), "{\"consistency\":\"strong\"}").expect(200);
    }
    writeAll(cluster.node(0), keyInEachRange(cluster.node(0), BUCKET, BEFORE_SNAPSHOT));
    awaitFollowersUpToDate(cluster.node(0));
  }

  private static List<String> keyInEachRange(TestNode node, String bucket, String stem) {
    Map<Integer, String> byRange = new TreeMap<>();
    for (int i = 0; byRange.size() < RANGES; i++) {
      Reply located = node.client().get("/v1/cluster/locate?bucket=" + bucket + "&key=" + stem + i);
      byRange.putIfAbsent(
          located.expect(200).json().path("range").asInt(), Paths.key(bucket, stem + i));
    }
    return List.copyOf(byRange.values());
  }

  /** Writes each key with its own path as the value. */
  private static void writeAll(TestNode node, List<String> keys) {
    for (String key : keys) {
      polling("a write of " + key).until(() -> node.client().put(key, key).status() == 204);
    }
  }

  /** Sends the writes concurrently, and returns how many have succeeded. */
  private static long tryWrites(TestNode node, List<String> keys) {
    List<CompletableFuture<Reply>> replies =
        keys.stream()
            .map(key ->
                CompletableFuture.supplyAsync(
                    () -> node.client().put(key + "?" + SHORT_TIMEOUT, key),
                    task -> new Thread(task).start()))
            .toList();
    return replies.stream().filter(reply -> reply.join().status() == 204).count();
  }

  private static void assertAllPresent(TestNode node, List<String> keys) {
    List<String> lost = new ArrayList<>();
    for (String key : keys) {
      Reply reply =
          polling("a read of " + key)
              .until(
                  () -> node.client().get(key), read -> List.of(200, 404).contains(read.status()));
      if (!reply.text().equals(key)) {
        lost.add(key);
      }
    }
    assertThat(lost).as("the lost keys among %d", keys.size()).isEmpty();
  }

  private static List<String> criticalAlerts(TestNode node) {
    List<String> kinds = new ArrayList<>();
    for (JsonNode alert : node.client().get("/v1/cluster").json().path("alerts")) {
      if (alert.path("severity").asText().equals("critical")) {
        kinds.add(alert.path("kind").asText());
      }
    }
    return kinds;
  }

  private static void awaitNoCriticalAlert(TestCluster cluster) {
    for (TestNode node : cluster.nodes()) {
      polling("the alerts of " + node.id() + " to end")
          .untilAsserted(() -> assertThat(criticalAlerts(node)).isEmpty());
    }
  }

  /** Waits until each range is replicated or waits for the operator, and returns the latter. */
  private static List<String> awaitBlockedRanges(TestCluster cluster) {
    cluster.awaitAllUp();
    TestClient client = cluster.client(0);
    String dryRun = "/v1/cluster/repair?accept-loss=true&dry-run=true";
    return polling("each range to be replicated or blocked")
        .until(
            () -> client.post(dryRun, "").json().findValuesAsText("range"),
            blocked -> {
              Set<String> settled = new HashSet<>(blocked);
              for (JsonNode range : client.get("/v1/cluster/leaders").json().path("ranges")) {
                if (range.findValuesAsText("lag").equals(List.of("0", "0"))) {
                  settled.add(range.path("range").asText());
                }
              }
              return settled.size() == RANGES;
            });
  }

  private static void awaitFollowersUpToDate(TestNode node) {
    polling("both followers of every range to have all entries")
        .untilAsserted(() -> {
          JsonNode report = node.client().get("/v1/cluster/leaders").json();
          assertThat(report.findValuesAsText("lag"))
              .as("%s", report)
              .hasSize(2 * RANGES)
              .containsOnly("0");
        });
  }

  /** Returns the keys and values of {@link #BUCKET} in the data directory of a stopped node. */
  private static List<String> storedValues(TestNode node) throws IOException {
    Path file = node.home().resolve("export.ndjson");
    runOffline("export", BUCKET, file.toString(), "--data-dir", node.dataDir().toString());
    return Files.readAllLines(file).stream().sorted().toList();
  }

  private static void runOffline(String... words) {
    CommandLineRun aitta = new CommandLineRun();
    assertThat(aitta.run(words)).as("aitta %s: %s", words[0], aitta.err()).isZero();
  }

  /** A node that finds a rollback closes its ports while it restarts. */
  private static ConditionFactory polling(String what) {
    return await(what)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptionsInstanceOf(UncheckedIOException.class);
  }
}
