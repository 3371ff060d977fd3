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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a rolling upgrade and a rolling downgrade, during which two versions run side by side. A
 * rollback is possible until an operator finalizes the upgrade.
 */
@AcceptanceTest
@Tag("external")
class UpgradeIT {

  private static final String PREVIOUS_RELEASE = "2.1.0";
  private static final String FINALIZE = "/v1/cluster/finalize-upgrade";

  /** The launcher of the previous release. */
  private static Path older;

  @TempDir Path folder;

  /** Builds the previous release, unless it is cached, so that no test spends its timeout on it. */
  @BeforeAll
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  static void buildPreviousRelease(@TempDir Path logs) throws IOException, InterruptedException {
    Installed.requireProgram("git", "git");
    Path log = logs.resolve("build.log");
    Process build =
        ChildProcesses.start(
            new ProcessBuilder(".ci/build-release", PREVIOUS_RELEASE).redirectError(log.toFile()));
    // A timeout can interrupt this wait, but not a read. The only output is one short line.
    assertThat(build.waitFor()).as(Files.readString(log)).isZero();
    older = Path.of(build.inputReader().readLine(), "aitta");
  }

  @Test
  void rollingUpgradeAndDowngradeUnderLoadLoseNoWrites() throws Exception {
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

  /**
   * If this release adds no feature level, finalizing changes nothing, and a rollback stays
   * possible.
   */
  @Test
  @Tag("endurance")
  void previousReleaseCanReturnUntilTheFeatureLevelRises() throws Exception {
    Path newer = Packaged.LAUNCHER;
    select(older);
    try (TestCluster cluster = TestCluster.of("finalized-upgrade", 3).program(program()).start()) {
      cluster.awaitHealthy();
      TestNode first = cluster.node(0);
      TestNode second = cluster.node(1);
      int olderLevel = upgradeOf(first).required("level").asInt();
      boolean addsLevel = olderLevel < FeatureLevel.NEWEST.number();
      String strong = first.client().createStrongBucket("strong");
      try (InsertWorkload load = new InsertWorkload(cluster.nodes(), "", "eventual", strong)) {
        load.awaitMore();
        for (TestNode node : cluster.nodes()) {
          restart(cluster, node, newer, load);
        }
        awaitUpgrade(first, olderLevel);

        if (addsLevel) {
          restart(cluster, first, older, load);
          awaitUpgrade(second, olderLevel, "n1");
          second.client().post(FINALIZE, "").expectProblem(409, "membership-conflict");
          restart(cluster, first, newer, load);
          awaitUpgrade(second, olderLevel);
        }

        second.run("finalize");
        cluster.nodes().forEach(node -> awaitUpgrade(node, FeatureLevel.NEWEST.number()));
        assertThat(second.dataDir().resolve("audit.log")).content().contains(FINALIZE);
        if (addsLevel) {
          expectRefusal(first);
          select(newer);
          first.startAndAwaitReady();
        } else {
          restart(cluster, first, older, load);
          select(newer);
        }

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

  private void expectRefusal(TestNode node) throws IOException {
    assertThat(node.term()).isZero();
    select(older);
    node.start();
    assertThat(node.awaitExit()).isNotZero();
    assertThat(node.logSinceStart()).contains("start version " + FeatureLevel.NEWEST.build());
  }

  private static JsonNode upgradeOf(TestNode node) {
    return node.client().get("/v1/cluster").json().path("upgrade");
  }

  private static void awaitUpgrade(TestNode node, int level, String... behind) {
    JsonNode expected =
        Json.MAPPER.valueToTree(
            new ClusterReport.Upgrade(level, FeatureLevel.NEWEST.number(), List.of(behind)));
    await().until(() -> upgradeOf(node), expected::equals);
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

  /** Selects the launcher for the nodes that start from now on. */
  private void select(Path launcher) throws IOException {
    Files.deleteIfExists(program());
    Files.createSymbolicLink(program(), launcher.toAbsolutePath());
  }
}
