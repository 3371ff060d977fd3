package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.Installed;
import aitta.ShellBlock;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.FreeTestPorts;
import aitta.cluster.PastedBlock;
import aitta.cluster.PastedBlock.Shell;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.testing.Packaged;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows README.md as a new user would: pastes each code block, in order, into an interactive
 * shell while the cluster from the first block runs. The test fails if a command fails or prints
 * something other than what the page shows.
 */
@AcceptanceTest
@Tag("external")
class ReadmeIT {
  private static final String BUILD = "mvn -B -DskipTests package && ";
  private static final int NODES = 3;

  /**
   * The first of three consecutive ports that replace the default Redis ports, which other tests
   * could take at any time.
   */
  private static final int REDIS_PORT = FreeTestPorts.freeConsecutive(NODES);

  private static final Map<String, String> REDIS =
      Map.of(
          "AITTA_REDIS_PORT", "" + REDIS_PORT,
          "AITTA_REDIS_CLUSTER_PORT", "" + FreeTestPorts.freeConsecutive(NODES));

  @TempDir Path home;

  /** The first of three consecutive ports that replace the README's 8080 to 8082. */
  private final int http = FreeTestPorts.freeConsecutive(NODES);

  private final List<PastedBlock> pasted = new ArrayList<>();

  /** The token that the README's {@code aitta token} command last printed. */
  private String token;

  @AfterEach
  void endAll() throws InterruptedException {
    for (PastedBlock block : pasted) {
      block.end();
    }
  }

  @Test
  void everyCodeBlockPrintsTheDocumentedOutput() throws Exception {
    Installed.requireProgram("redis-cli", "redis-tools");
    List<ShellBlock> blocks = new ArrayList<>(ShellBlock.of(Path.of("README.md")));
    assertThat(blocks.remove(blocks.size() - 1).commands()).isEqualTo("mvn -B verify\n");
    start(blocks.remove(0).commands());
    for (ShellBlock block : blocks) {
      check(Shell.BASH, block);
    }
    // The second shell kills and restarts the same node.
    Path data = Files.createDirectory(folder(Shell.ZSH).resolve("data"));
    Files.createSymbolicLink(data.resolve("cluster"), folder(Shell.BASH).resolve("data/cluster"));
    for (ShellBlock block : blocks) {
      check(Shell.ZSH, block);
    }
  }

  private void start(String commands) throws IOException {
    assertThat(commands).startsWith(BUILD);
    String ports =
        " --http-port " + http + " --port " + FreeTestPorts.freeConsecutive(NODES) + "\n";
    PastedBlock cluster =
        paste(Shell.BASH, clusterEnvironment(), commands.substring(BUILD.length()).strip() + ports);
    awaitOrEnd(cluster, () -> cluster.output().contains("All 3 nodes are ready"));
    TestClient first = new TestClient("127.0.0.1", http);
    await("n1 to reach all owners")
        .until(() -> first.get("/v1/buckets/empty/keys/absent?r=3").status() == 404);
  }

  /**
   * Gives the nodes the time limits of tests. They read no configuration file, so the limits go
   * into a resource that precedes the built-in defaults. Peers still notice a killed node by its
   * closed port, and store a hint after the usual time.
   */
  private Map<String, String> clusterEnvironment() throws IOException {
    Path resources = Files.createDirectory(home.resolve("resources"));
    Files.writeString(
        resources.resolve("aitta.conf"),
        TestLimits.NODE_CONFIG
            + TestLimits.FAULTLESS_CLUSTER_CONFIG
            + "aitta.request.fallback-after = 250ms");
    Map<String, String> environment = new HashMap<>(REDIS);
    environment.put(
        "JAVA_OPTS", TestCluster.FAST_STARTUP_OPTIONS + " '-Xbootclasspath/a:" + resources + "'");
    return environment;
  }

  private void check(Shell shell, ShellBlock block) throws Exception {
    if (block.commands().contains("AITTA_SEEDS")) {
      checkNode(shell, block.commands());
      return;
    }
    PastedBlock running = paste(shell, Map.of(), block.commands());
    assertThat(running.await()).as("%s: %s", shell, running).isZero();
    if (block.commands().contains("aitta token")) {
      token = running.output();
      return;
    }
    // The counter also includes earlier hints, such as the one from the first shell.
    assertThat(running.output().replaceAll("(hint_delivered_total\\S+) [1-9]\\d*", "$1 1"))
        .as("%s: %s", shell, running)
        .isEqualTo(withTestPorts(block.expectedOutput().strip()));
  }

  /**
   * Starts the README's production node as a cluster of its own, and checks that it requires the
   * token printed earlier.
   */
  private void checkNode(Shell shell, String commands) throws IOException {
    int port = FreeTestPorts.free();
    int peerPort = FreeTestPorts.free();
    Map<String, String> ports = Map.of("AITTA_HTTP_PORT", "" + port, "AITTA_PORT", "" + peerPort);
    String here =
        commands.replaceAll("10\\.0\\.0\\.\\d", "127.0.0.1").replace("7600", "" + peerPort);
    PastedBlock node = paste(shell, ports, here);
    TestClient client = new TestClient("127.0.0.1", port);
    awaitOrEnd(node, () -> isReady(client));
    assertThat(client.get("/v1/cluster").status()).isEqualTo(401);
    assertThat(client.get("/v1/cluster", "Authorization", "Bearer " + token).status())
        .isEqualTo(200);
  }

  private static boolean isReady(TestClient client) {
    try {
      return client.trySend("GET", "/health/ready", null).status() == 200;
    } catch (IOException e) {
      return false; // The node is not listening yet.
    }
  }

  private static void awaitOrEnd(PastedBlock running, BooleanSupplier goal) {
    await("the nodes from the README to start")
        .until(() -> !running.isRunning() || goal.getAsBoolean());
    assertThat(running.isRunning()).as("%s", running).isTrue();
  }

  private PastedBlock paste(Shell shell, Map<String, String> environment, String commands)
      throws IOException {
    String here =
        withTestPorts(commands)
            .replace("target/aitta", Packaged.LAUNCHER.toString())
            // The read that is meant to fail would wait for the long timeout of tests.
            .replace("?r=3'", "?r=3&timeout=5s'")
            // Each shell gets its own, initially empty buckets.
            .replace("/buckets/", "/buckets/" + shell.name());
    Map<String, String> variables = new HashMap<>(environment);
    variables.putIfAbsent("JAVA_OPTS", TestCluster.FAST_STARTUP_OPTIONS);
    PastedBlock block = PastedBlock.start(shell, folder(shell), variables, here);
    pasted.add(block);
    return block;
  }

  private String withTestPorts(String text) {
    String here = text;
    for (int node = 0; node < NODES; node++) {
      here = here.replace("127.0.0.1:" + (8080 + node), "127.0.0.1:" + (http + node));
      here = here.replace("redis-cli -p " + (6379 + node), "redis-cli -p " + (REDIS_PORT + node));
    }
    return here;
  }

  private Path folder(Shell shell) throws IOException {
    return Files.createDirectories(home.resolve(shell.name()));
  }
}
