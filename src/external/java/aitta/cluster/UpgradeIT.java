package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.Installed;
import aitta.testing.Packaged;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a rolling upgrade and a rolling downgrade, during which two versions run side by side. The
 * replication plan can change only after the upgrade.
 */
@AcceptanceTest
@Tag("endurance") // The test builds the older version from source.
@Tag("external")
class UpgradeIT {
  /** The commit of release 1.0.0, which every later 1.x release must support. */
  private static final String FIRST_RELEASE = "1604a8ab2e06aa29bd2620e4eb1c969b37554b68";

  @TempDir Path folder;

  @Test
  void rollingUpgradeAndDowngradeUnderLoadLoseNoWrites() throws Exception {
    Path newer = Packaged.LAUNCHER;
    Path older = firstRelease();
    select(older);
    try (TestCluster cluster =
        TestCluster.of("upgrade", 3)
            .program(program())
            .withoutTestLimits() // The older version does not know all of these settings.
            .config("aitta.request.timeout = 30s")
            .start()) {
      cluster.awaitHealthy();
      TestNode first = cluster.node(0);
      String strong = first.client().createStrongBucket("strong");
      try (InsertWorkload load = new InsertWorkload(cluster.nodes(), "", "eventual", strong)) {
        load.awaitMore();
        // A rollback is possible while one node still runs the old release.
        for (Path next : List.of(newer, older, newer)) {
          restart(cluster, first, next, load);
          restart(cluster, cluster.node(1), next, load);
        }
        assertThat(first.client().putPlan("2").expect(409).text()).contains("1.1.0");
        assertThat(first.client().get("/v1/cluster").json().path("replicas").asInt()).isEqualTo(3);

        restart(cluster, cluster.node(2), newer, load);
        cluster.awaitNewestFeatureLevel();
        first.run("replicas 2 --wait 3m");
        restart(cluster, first, newer, load);
        TestNode added = cluster.addNode("n4");
        added.startAndAwaitReady();
        RingChecks.awaitAtTarget(added, Set.of("n1", "n2", "n3", "n4"), 2);
        load.finish();
        cluster.awaitHealthy();
        load.expectReadable(added);
      }
    }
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

  /** Returns the jar that {@code -Daitta.upgrade.from} names, or else builds release 1.0.0. */
  private Path firstRelease() throws Exception {
    String built = System.getProperty("aitta.upgrade.from");
    if (built != null) {
      return Path.of(built);
    }
    Installed.requireProgram("git", "git");
    assertThat(isInHistory())
        .withFailMessage(
            "This test builds commit %s. Run it in a full clone of the repository.", FIRST_RELEASE)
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
        && run(Path.of("."), "git", "cat-file", "-e", FIRST_RELEASE + "^{commit}") == 0;
  }

  /** Builds the older version in a folder of its own. */
  private static Path build(Path sources) throws Exception {
    Path here = Path.of(".").toAbsolutePath().normalize();
    assertThat(run(here, "git", "clone", "-q", "--no-checkout", here.toString(), "" + sources))
        .isZero();
    assertThat(run(sources, "git", "checkout", "-q", FIRST_RELEASE)).isZero();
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
