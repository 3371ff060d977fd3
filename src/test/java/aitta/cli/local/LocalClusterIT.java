package aitta.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.FreeTestPorts;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@link LocalCluster} with fake nodes in real processes that start, crash and are killed.
 */
@Tag("extended")
class LocalClusterIT {
  @TempDir Path folder;
  private Process cluster;
  private List<ProcessHandle> nodes = List.of();

  @AfterEach
  void leaveNothingBehind() {
    nodes.forEach(ProcessHandle::destroyForcibly);
    if (cluster != null) {
      cluster.destroyForcibly();
    }
  }

  @Test
  void printsStartupProgressAndNodeAddresses() throws IOException {
    Files.createFile(Files.createDirectory(folder.resolve("n3")).resolve("left"));
    start(3);
    assertThat(folder.resolve("n3/left")).doesNotExist();
    assertThat(folder).isDirectoryRecursivelyContaining("glob:**/n3-removed-*/left");
    assertThat(output())
        .contains("n3 | joins again with an empty directory")
        .contains("starting n1 ...", "starting n2 ...", "starting n3 ...")
        .containsPattern("waiting for [n123, ]*: joining")
        .contains("n2 is ready: http://127.0.0.1:")
        .containsPattern("All 3 nodes are ready after [0-9.,]+ s")
        .contains("curl -i -X PUT");
  }

  @Test
  void sigtermStopsAllNodesGracefully() throws IOException, InterruptedException {
    start(3);
    cluster.toHandle().destroy();
    awaitNothingLeft();
    assertThat(cluster.waitFor()).isEqualTo(143);
    assertThat(output()).contains("stopping n1, n2, n3 ...", "stopped n1, n2, n3");
    assertThat(output()).doesNotContain("has exited");
    for (int i = 1; i <= 3; i++) {
      assertThat(folder.resolve("n" + i + "/node.log")).content().endsWith("stopped in order\n");
    }
  }

  @Test
  void nodesStopGracefullyEvenIfTheirParentIsKilled() throws IOException {
    start(2);
    cluster.destroyForcibly();
    awaitNothingLeft();
    assertThat(folder.resolve("n2/node.log")).content().endsWith("stopped in order\n");
  }

  @Test
  void nodeThatHangsDuringShutdownIsKilled() throws IOException {
    start(2, "n2=hang");
    cluster.toHandle().destroy();
    awaitNothingLeft();
    assertThat(output()).contains("n2 has not stopped in time and is killed");
    assertThat(folder.resolve("n1/node.log")).content().endsWith("stopped in order\n");
  }

  @Test
  void crashedNodeCanBeRestartedWithItsGeneratedStartScript()
      throws IOException, InterruptedException {
    start(3);
    Matcher row = Pattern.compile("(?m)^ +n2 +(\\d+) ").matcher(output());
    assertThat(row.find()).isTrue();
    ProcessHandle.of(Long.parseLong(row.group(1))).orElseThrow().destroyForcibly();
    awaitOutput("has exited with code 137 (signal 9); its last log lines:");
    awaitOutput("the other 2 continue");
    assertThat(nodes).filteredOn(ProcessHandle::isAlive).hasSize(2);
    assertThat(cluster.isAlive()).isTrue();
    Path script = folder.resolve("start-n2");
    awaitOutput(script.toString());
    for (int i = 0; i < 2; i++) { // The second run finds the node already running.
      Process again = new ProcessBuilder(script.toString()).start();
      assertThat(again.inputReader().lines()).last().asString().startsWith("n2 is ready: http://");
      assertThat(again.waitFor()).isZero();
    }
    assertThat(folder.resolve("n2/node.log")).content().isEqualTo("started\nstarted\n");
    nodes = cluster.descendants().toList();
    assertThat(nodes).hasSize(3);
    nodes.forEach(ProcessHandle::destroyForcibly);
    assertThat(cluster.waitFor(TestLimits.WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(cluster.exitValue()).isEqualTo(1);
    assertThat(output()).contains("no node is left");

    Process standalone = new ProcessBuilder(script.toString()).start();
    assertThat(standalone.inputReader().readLine()).endsWith("Ctrl-C stops it");
    standalone.getOutputStream().close(); // The fake node exits when its standard input closes.
    assertThat(standalone.waitFor(TestLimits.WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void nodeCrashDuringStartupStopsTheCluster() throws IOException, InterruptedException {
    launch(3, "n2=die");
    assertThat(cluster.waitFor(TestLimits.WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(cluster.exitValue()).isEqualTo(1);
    assertThat(cluster.descendants()).isEmpty();
    assertThat(output())
        .contains("n2 | WARN cannot continue")
        .contains("n2 has exited with code 3; its last log lines:")
        .contains("    cannot continue")
        .contains("stopped n1, n3")
        .doesNotContain("are ready");
  }

  private void start(int count, String... faults) throws IOException {
    launch(count, faults);
    awaitOutput("Ctrl-C stops all nodes");
    nodes = cluster.descendants().toList();
    assertThat(nodes).hasSize(count);
  }

  private void launch(int count, String... faults) throws IOException {
    List<String> args = new ArrayList<>();
    int ports = FreeTestPorts.freeConsecutive(2 * count);
    args.add(Integer.toString(count));
    args.add(Integer.toString(ports));
    args.add(Integer.toString(ports + count));
    args.add(folder.toString());
    args.addAll(List.of(faults));
    cluster =
        new ProcessBuilder(FakeLocalCluster.java(FakeLocalCluster.class, args))
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("console").toFile())
            .start();
  }

  private String output() throws IOException {
    return Files.readString(folder.resolve("console"));
  }

  private void awaitOutput(String text) {
    await().untilAsserted(() -> assertThat(output()).contains(text));
  }

  private void awaitNothingLeft() {
    await().untilAsserted(() -> assertThat(nodes).noneMatch(ProcessHandle::isAlive));
    await().until(() -> !cluster.isAlive());
  }
}
