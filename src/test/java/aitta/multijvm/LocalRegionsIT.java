package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.ClusterReport;
import aitta.cli.CommandLineRun;
import aitta.client.AittaClient;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.ChildProcesses;
import aitta.cluster.FreeTestPorts;
import aitta.cluster.Paths;
import aitta.cluster.RingChecks;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.core.model.Key;
import aitta.testing.Packaged;
import aitta.testing.TestClients;
import aitta.testing.TestLimits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands and client methods for regions, on a local cluster with two regions. */
@AcceptanceTest
@Tag("extended")
class LocalRegionsIT {
  @TempDir Path folder;

  @Test
  void localClusterStartsWithItsPlanAndCanDropARegion() throws Exception {
    int http = FreeTestPorts.freeConsecutive(2);
    Path output = folder.resolve("cluster.log");
    String line =
        "cluster --regions eu=1,us=1 --heap 128m --http-port %d --port %d --data %s"
            .formatted(http, FreeTestPorts.freeConsecutive(2), folder);
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-jar", Packaged.JAR.toString()));
    command.addAll(List.of(line.split(" ")));
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("AITTA_"));
    builder.environment().put("AITTA_RANGES", "16");
    builder.environment().put("AITTA_REDIS_PORT", "0");
    builder.environment().put("AITTA_REDIS_CLUSTER_PORT", "0");
    Process process = ChildProcesses.start(builder);
    try {
      await("the nodes to be ready")
          .until(() -> !process.isAlive() || Files.readString(output).contains("Ctrl-C stops all"));
      assertThat(output).content().contains("Region us has n2.", "plan is eu=1,us=1.");
      dropRegion("http://127.0.0.1:" + http);
    } finally {
      process.destroy();
      assertThat(process.waitFor(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
    }
  }

  /** Follows the steps of the guide, with fewer nodes. */
  @Test
  void regionCanBeAddedToARunningClusterAndDroppedAgain() {
    try (TestCluster cluster =
        TestCluster.of("add-region", 2).with("AITTA_REPLICAS", "2").start()) {
      TestNode first = cluster.node(0);
      String path = Paths.key("barn", "rye");
      first.client().putWithoutSiblings(path, "x");

      first.run("replicas *=2,us=0 --wait 3m");
      TestNode added = cluster.addNode("n3");
      added.env().put("AITTA_ZONE", "us-east-1a");
      added.startAndAwaitReady();
      cluster.awaitAllUp();
      first.run("replicas *=2,us=1 --wait 3m");
      RingChecks.awaitAtTarget(added, Set.of("n1", "n2", "n3"), 3);
      assertThat(RingChecks.getWhenAvailable(added, path + "?r=one").text()).isEqualTo("x");

      first.run("replicas *=2,us=0 --wait 3m");
      first.run("leave n3 --wait 3m");
      RingChecks.awaitAtTarget(first, Set.of("n1", "n2"), 2);
      assertThat(RingChecks.getWhenAvailable(first, path).text()).isEqualTo("x");
    }
  }

  private static void dropRegion(String url) {
    CommandLineRun aitta = new CommandLineRun(url);
    try (AittaClient client = TestClients.builder().node(url).region("us").build()) {
      await("the client to prefer its region")
          .until(() -> client.cluster().status().node().equals("n2"));
      assertThat(aitta.run("put barn rye x")).as(aitta.err()).isZero();
      assertThat(aitta.run("replicas eu=1 --dry-run")).as(aitta.err()).isZero();
      assertThat(aitta.err()).contains("no ranges to n2 (zone us)");
      assertThat(aitta.run("replicas eu=2 --no-wait")).isEqualTo(1);
      assertThat(client.cluster().planReplicas("us=1").rangesChanging()).isEqualTo(16);
      assertThat(client.cluster().replicas().plan()).isEqualTo("eu=1,us=1");

      assertThat(client.cluster().setReplicas("eu=1").replicas()).isOne();
      assertThat(aitta.run("replicas eu=1 --wait 3m --progress plain")).as(aitta.err()).isZero();
      assertThat(aitta.run("status")).isZero();
      assertThat(aitta.out()).contains("(eu=1)", "Node n2 gets no ranges");
      assertThat(client.cluster().status().nodes())
          .extracting(ClusterReport.Node::status)
          .containsOnly(ClusterReport.Status.UP);
      assertThat(client.get(Key.of("barn", "rye")).single().orElseThrow().asText()).isEqualTo("x");
      assertThat(aitta.run("ok-to-stop n2 --wait 3m")).as(aitta.out()).isZero();
      assertThat(aitta.run("ok-to-stop n1")).isEqualTo(1);
      assertThat(aitta.run("leave n2 --wait 3m")).as(aitta.err()).isZero();
    }
  }
}
