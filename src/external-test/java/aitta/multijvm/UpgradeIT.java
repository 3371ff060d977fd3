package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.Installed;
import aitta.api.ClusterReport;
import aitta.api.text.Json;
import aitta.cluster.AcceptanceTest;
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
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a rolling upgrade and a rolling downgrade, during which two versions run side by side. A
 * rollback is possible until an operator finalizes the upgrade.
 */
@AcceptanceTest
@Tag("endurance") // The test builds the older version from source.
@Tag("external")
class UpgradeIT {
  /** The commit of release 1.1.0. */
  private static final String PREVIOUS_RELEASE = "b645ba52a147509a071e73430424476d3422eee7";

  private static final String FINALIZE = "/v1/cluster/finalize-upgrade";

  @TempDir Path folder;

  @Test
  void rollingUpgradeAndDowngradeUnderLoadLoseNoWrites() throws Exception {
    Path newer = Packaged.LAUNCHER;
    Path older = previousRelease();
    select(older);
    try (TestCluster cluster =
        TestCluster.of("upgrade", 3)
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

  /** Returns the jar that {@code -Daitta.upgrade.from} names, or else builds release 1.1.0. */
  private Path previousRelease() throws Exception {
    String built = System.getProperty("aitta.upgrade.from");
    if (built != null) {
      return Path.of(built);
    }
    Installed.requireProgram("git", "git");
    assertThat(isInHistory())
        .withFailMessage(
            "This test builds commit %s. Run it in a full clone of the repository.",
            PREVIOUS_RELEASE)
        .isTrue();
    return build(folder.resolve("older"));
  }

  /** Selects the launcher for the nodes that start from now on. */
  private void select(Path launcher) throws IOException {
    Files.deleteIfExists(program());
    Files.createSymbolicLink(program(), launcher.toAbsolutePath());
  }

  private static boolean isInHistory() throws Exception {
    return Files.exists(Path.of(".git"))
        && run(Path.of("."), "git", "cat-file", "-e", PREVIOUS_RELEASE + "^{commit}") == 0;
  }

  /** Builds the older version in a folder of its own. */
  private static Path build(Path sources) throws Exception {
    Path here = Path.of(".").toAbsolutePath().normalize();
    assertThat(run(here, "git", "clone", "-q", "--no-checkout", here.toString(), "" + sources))
        .isZero();
    assertThat(run(sources, "git", "checkout", "-q", PREVIOUS_RELEASE)).isZero();
    assertThat(run(sources, "mvn", "-B", "-q", "-DskipTests", "package")).isZero();
    return sources.resolve("target/aitta.jar");
  }

  private static int run(Path in, String... command) throws Exception {
    Path log = Files.createTempFile("aitta-upgrade", ".log");
    Process process =
        new ProcessBuilder(command)
            .directory(in.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    assertThat(process.waitFor(20, TimeUnit.MINUTES)).isTrue();
    if (process.exitValue() != 0) {
      System.err.println(String.join(" ", command) + ": " + Files.readString(log));
    }
    Files.delete(log);
    return process.exitValue();
  }
}
