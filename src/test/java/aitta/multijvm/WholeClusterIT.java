package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cli.CommandLineRun;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.NodeContents;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.RingChecks;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes one cluster of separate processes through each basic fault and operation. With {@link
 * DynamoPaperIT}, these are the only such tests in the default tier; the tier {@code extended}
 * repeats the faults under load.
 *
 * <p>The tests form one class so that they share one test JVM and one cluster. The class comes
 * first in Maven's run order, so the other test JVM runs the contract tests in the meantime.
 */
@AcceptanceTest
@TestMethodOrder(OrderAnnotation.class)
class WholeClusterIT {
  private static final int KEYS = 24;

  /**
   * A stall of the whole machine must not make the nodes suspect each other or close their
   * connections. The first limit cannot be out of reach, because one test waits until a paused node
   * is suspected.
   */
  static final String FAILURE_DETECTOR =
      """
      pekko.cluster.failure-detector.acceptable-heartbeat-pause = 5s
      pekko.remote.artery.advanced.stop-idle-outbound-after = 30s
      """;

  private final String eventual = Paths.fresh("eventual");
  private String strong;

  @Test
  @Order(1)
  @FaultyCluster(nodes = 3, config = FAILURE_DETECTOR)
  void backupRestoresValuesThatWereOverwrittenLater(Faults faults) {
    faults.cluster().awaitHealthy();
    fill(faults);
    CommandLineRun aitta = new CommandLineRun(faults.node(0).url());
    assertThat(aitta.run("backup monday --wait 3m")).as(aitta.err()).isZero();
    write(faults.node(1), "later");
    Path backup = faults.cluster().home().resolve("backups").resolve("monday");
    for (String bucket : List.of(eventual, strong)) {
      assertThat(
              aitta.run("restore", backup.toString(), "--bucket", bucket, "--as", bucket + "-old"))
          .as(aitta.err())
          .isZero();
      expect(faults.node(2), bucket + "-old", "first");
    }
    expectEverywhere(faults, "later");
  }

  /** The killed node was the preferred Raft leader for about a third of the keys. */
  @Test
  @Order(2)
  @FaultyCluster(nodes = 3, config = FAILURE_DETECTOR)
  void conditionalWritesAndTtlChangesNeedOnlyAMajorityOfOwners(Faults faults) {
    TestCluster cluster = faults.cluster();
    String bucket = cluster.client(0).createStrongBucket("locks");
    List<String> keys = paths(bucket);
    Map<String, String> tags = new HashMap<>();
    for (String key : keys) {
      Reply taken = cluster.client(0).put(key, "0", "If-None-Match", "*");
      tags.put(key, taken.expect(204).etag());
    }
    TestNode dead = cluster.node(2);
    dead.kill();
    List<TestNode> living = cluster.nodes().subList(0, 2);
    living.forEach(node -> TestCluster.awaitUnreachable(node, List.of(dead)));
    for (TestNode node : living) {
      for (String key : keys) {
        TestClient client = node.client();
        client.put(key, "x", "If-None-Match", "*").expectProblem(412, "precondition-failed");
        String tag = client.put(key, node.id(), "If-Match", tags.get(key)).expect(204).etag();
        client.put(key, "x", "If-Match", tags.get(key)).expectProblem(412, "precondition-failed");
        client.post(key + "/touch?ttl=1h", "").expect(204);
        tags.put(key, client.get(key).expect(200).etag());
        assertThat(tags.get(key)).isNotEqualTo(tag);
      }
    }
    String free = Paths.key(bucket, "free");
    List<Reply> racing =
        Workers.inParallel(
            8, one -> cluster.client(one % 2).put(free, "" + one, "If-None-Match", "*"));
    assertThat(racing).extracting(Reply::status).containsOnlyOnce(204).containsOnly(204, 412);

    dead.startAndAwaitReady();
    cluster.awaitAllUp();
    for (String key : keys) {
      dead.client().put(key, "back", "If-Match", tags.get(key)).expect(204);
    }
  }

  @Test
  @Order(3)
  @FaultyCluster(nodes = 3, config = FAILURE_DETECTOR)
  void pausedNodeServesNoStaleValueWhenItResumes(Faults faults) {
    fill(faults);
    TestNode paused = faults.node(1);
    paused.pause();
    TestCluster.awaitUnreachable(faults.node(0), List.of(paused));
    TestCluster.awaitUnreachable(faults.node(2), List.of(paused));
    write(faults.node(0), "meanwhile");
    paused.resume();
    expect(paused, strong, "meanwhile");
    expect(paused, eventual, "meanwhile");
  }

  @Test
  @Order(4)
  @FaultyCluster(nodes = 3, config = FAILURE_DETECTOR)
  void acknowledgedWritesSurviveKillingAllNodes(Faults faults, @TempDir Path folder)
      throws IOException {
    fill(faults);
    CommandLineRun aitta = new CommandLineRun(faults.node(0).url());
    aitta.input(
        """
        {"key":"jobs","list":"0","value":"cnll"}
        {"key":"log","stream":"5-0","value":"YT1i"}
        {"key":"order","map":"apples","number":"2"}
        {"key":"top","ranking":"anna","number":"7"}
        """);
    assertThat(aitta.run("import", strong, "-")).as(aitta.err()).isZero();
    assertThat(aitta.run("export", strong)).as(aitta.err()).isZero();
    List<String> served = aitta.out().lines().toList();
    faults.cluster().killAll();
    List<String> stored = new ArrayList<>();
    for (TestNode node : faults.cluster().nodes().subList(0, 2)) { // They intersect every majority.
      Path file = folder.resolve(node.id());
      int code =
          aitta.run("export", strong, file.toString(), "--data-dir", node.dataDir().toString());
      assertThat(code).as(aitta.err()).isZero();
      stored.addAll(Files.readAllLines(file));
    }
    assertThat(served).hasSizeGreaterThan(KEYS).isSubsetOf(stored);
    faults.repair();
    expectEverywhere(faults, "first");
  }

  @Test
  @Order(5)
  @FaultyCluster(nodes = 3, config = FAILURE_DETECTOR)
  void wipedNodeRecoversAllDataFromItsPeers(Faults faults) {
    fill(faults);
    TestNode wiped = faults.node(2);
    wiped.kill();
    wiped.wipe();
    faults.repair();
    awaitThreeCopies(wiped);
    expectEverywhere(faults, "first");
  }

  @Test
  @Order(6)
  @FaultyCluster(nodes = 3, config = FAILURE_DETECTOR)
  void joiningNodeReceivesItsShareOfTheData(Faults faults) {
    fill(faults);
    TestNode joining = faults.cluster().addNode("n4");
    joining.startAndAwaitReady();
    RingChecks.awaitAtTarget(joining, Set.of("n1", "n2", "n3", "n4"));
    awaitThreeCopies(joining);
    expectEverywhere(faults, "first");
  }

  private void fill(Faults faults) {
    strong = faults.node(0).client().createStrongBucket("strong");
    write(faults.node(0), "first");
  }

  private void write(TestNode node, String value) {
    for (String bucket : List.of(eventual, strong)) {
      for (String path : paths(bucket)) {
        node.client().put(path + "?strict=true", value).expect(204);
      }
    }
  }

  private void expectEverywhere(Faults faults, String value) {
    for (TestNode node : faults.cluster().nodes()) {
      expect(node, eventual, value);
      expect(node, strong, value);
    }
  }

  /** A write whose first owner is slow can be stored twice, so equal siblings are accepted. */
  private static void expect(TestNode node, String bucket, String value) {
    for (String path : paths(bucket)) {
      Reply read = RingChecks.getWhenAvailable(node, path + "?strict=true");
      assertThat(read.status() == 300 ? read.siblingTexts() : List.of(read.expect(200).text()))
          .as("%s", read)
          .containsOnly(value);
    }
  }

  /** Waits until all owners store every key. These requests trigger no read repair. */
  private void awaitThreeCopies(TestNode observer) {
    for (String bucket : List.of(eventual, strong)) {
      for (String path : paths(bucket)) {
        await("three copies of " + path)
            .pollDelay(Duration.ZERO)
            .pollInterval(Duration.ofMillis(200))
            .untilAsserted(() ->
                assertThat(NodeContents.of(observer, path))
                    .hasSize(3)
                    .allSatisfy(copy -> assertThat(copy.versions()).isNotEmpty()));
      }
    }
  }

  private static List<String> paths(String bucket) {
    return IntStream.range(0, KEYS).mapToObj(i -> Paths.key(bucket, "k" + i)).toList();
  }
}
