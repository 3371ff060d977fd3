package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.Installed;
import aitta.api.ClusterReport;
import aitta.api.text.Json;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.ChildProcesses;
import aitta.cluster.RingChecks;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.core.codec.FeatureLevel;
import aitta.multijvm.workload.InsertWorkload;
import aitta.testing.Packaged;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a rolling upgrade and a rolling downgrade, during which two versions run side by side. A
 * rollback is possible until an operator finalizes the upgrade.
 */
@AcceptanceTest
@Tag("external")
class UpgradeIT {

  private static final String FINALIZE = "/v1/cluster/finalize-upgrade";

  @TempDir Path folder;

  @Test
  void rollingUpgradeAndDowngradeUnderLoadLoseNoWrites() throws Exception {
    Path older = release("2.0.0").resolve("aitta");
    select(older);
    try (TestCluster cluster = TestCluster.of("upgrade", 3).program(program()).start()) {
      cluster.awaitHealthy();
      TestNode first = cluster.node(0);
      TestNode replaced = cluster.node(2);
      String olderCommit = commitOf(first);
      String strong = first.client().createStrongBucket("strong");

      // A node of the new release gets the ring and the settings from nodes of the old one.
      replaced.kill();
      replaced.wipe();
      select(Packaged.LAUNCHER);
      replaced.startAndAwaitReady();
      assertThat(replaced.client().get("/v1/buckets/" + strong).json().path("consistency").asText())
          .isEqualTo("strong");
      cluster.awaitHealthy();
      String byOlder = first.client().createStrongBucket("by-older");
      String byNewer = replaced.client().createStrongBucket("by-newer");

      try (InsertWorkload load =
          new InsertWorkload(cluster.nodes(), "", "eventual", strong, byOlder, byNewer)) {
        load.awaitMore();
        restart(cluster, first, Packaged.LAUNCHER, load);
        restart(cluster, cluster.node(1), Packaged.LAUNCHER, load);
        assertThat(cluster.nodes()).extracting(UpgradeIT::commitOf).doesNotContain(olderCommit);
        restart(cluster, first, older, load);
        assertThat(commitOf(first)).isEqualTo(olderCommit);
        load.finish();
        cluster.awaitHealthy();
        load.expectReadable(first);
      }
    }
  }

  private static String commitOf(TestNode node) {
    return TestCluster.self(node).required("commit").asText();
  }

  @Test
  @Tag("endurance")
  void releaseWithALowerFeatureLevelCanReturnUntilTheUpgradeIsFinalized() throws Exception {
    Path newer = Packaged.LAUNCHER;
    Path older = release("1.1.0").resolve("aitta.jar");
    select(older);
    try (TestCluster cluster =
        TestCluster.of("finalized-upgrade", 3)
            .program(program())
            .withoutTestLimits() // The older version does not know all of these settings.
            .config("aitta.request.timeout = 30s")
            .start()) {
      cluster.awaitHealthy();
      for (TestNode node : cluster.nodes()) { // Release 1.1.0 creates a cluster at level 1.
        Path level = node.dataDir().resolve("level");
        await().until(() -> Files.readString(level, StandardCharsets.ISO_8859_1).contains("1.1.0"));
      }
      TestNode first = cluster.node(0);
      TestNode moved = cluster.node(1);
      moveToFallbackPort(cluster, moved, cluster.node(2));
      String strong = first.client().createStrongBucket("strong");
      try (InsertWorkload load = new InsertWorkload(cluster.nodes(), "", "eventual", strong)) {
        load.awaitMore();
        restart(cluster, first, newer, load);
        restart(cluster, cluster.node(2), newer, load);
        restart(cluster, moved, newer, load);
        assertThat(addressOf(moved)).endsWith(moved.peerAddress());
        awaitUpgrade(first, 2);

        // A rollback is possible although all nodes have run the new release.
        restart(cluster, first, older, load);
        awaitUpgrade(moved, 2, "n1");
        moved.client().post(FINALIZE, "").expectProblem(409, "membership-conflict");
        restart(cluster, first, newer, load);
        awaitUpgrade(moved, 2);

        moved.run("finalize");
        cluster.nodes().forEach(node -> awaitUpgrade(node, FeatureLevel.NEWEST.number()));
        assertThat(moved.dataDir().resolve("audit.log")).content().contains(FINALIZE);
        assertThat(first.term()).isZero();
        select(older);
        first.start();
        assertThat(first.awaitExit()).isNotZero();
        assertThat(first.logSinceStart()).contains("start version " + FeatureLevel.NEWEST.build());
        select(newer);
        first.startAndAwaitReady();

        TestNode added = cluster.addNode("n4");
        added.startAndAwaitReady();
        RingChecks.awaitAtTarget(added, Set.of("n1", "n2", "n3", "n4"));
        await("one Pekko cluster").until(cluster::hasNoOutsiders);
        load.finish();
        cluster.awaitHealthy();
        load.expectReadable(added);
      }
    }
  }

  /** A node of release 1.1.0 takes another peer port if it restarts while a peer is dead. */
  private static void moveToFallbackPort(TestCluster cluster, TestNode node, TestNode peer) {
    peer.kill();
    node.kill();
    node.startAndAwaitReady();
    peer.startAndAwaitReady();
    cluster.awaitHealthy();
    assertThat(addressOf(node)).doesNotEndWith(node.peerAddress());
  }

  private static String addressOf(TestNode node) {
    return TestCluster.self(node).required("address").asText();
  }

  private static void awaitUpgrade(TestNode node, int level, String... behind) {
    JsonNode expected =
        Json.MAPPER.valueToTree(
            new ClusterReport.Upgrade(level, FeatureLevel.NEWEST.number(), List.of(behind)));
    await().until(() -> node.client().get("/v1/cluster").json().path("upgrade"), expected::equals);
  }

  private void restart(TestCluster cluster, TestNode node, Path with, InsertWorkload load)
      throws IOException {
    assertThat(node.term()).isZero();
    select(with);
    node.startAndAwaitReady();
    cluster.awaitHealthy();
    load.awaitMore();
  }

  private Path program() {
    return folder.resolve("program");
  }

  /** Returns the folder with the program of an earlier release, which is built on first use. */
  private Path release(String version) throws IOException, InterruptedException {
    Installed.requireProgram("git", "git");
    Path log = folder.resolve("build.log");
    Process build =
        ChildProcesses.start(
            new ProcessBuilder(".ci/build-release", version).redirectError(log.toFile()));
    List<String> output = build.inputReader().lines().toList();
    assertThat(build.waitFor()).as(Files.readString(log)).isZero();
    return Path.of(output.get(0));
  }

  /** Selects the launcher for the nodes that start from now on. */
  private void select(Path launcher) throws IOException {
    Files.deleteIfExists(program());
    Files.createSymbolicLink(program(), launcher.toAbsolutePath());
  }
}
