package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.Installed;
import aitta.ShellBlock;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.ChildProcesses;
import aitta.cluster.FreeTestPorts;
import aitta.cluster.PastedBlock;
import aitta.cluster.PastedBlock.Shell;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.testing.Packaged;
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
    PastedBlock again = paste(Shell.BASH, Map.of(), "data/cluster/start-n2\n");
    assertThat(again.await()).as("%s", again).isZero();
    assertThat(again.output()).as("%s", again).contains("n2 is ready: http://127.0.0.1:");
    replaceKilledNode();
    for (ShellBlock block : blocks) {
      check(Shell.ZSH, block);
    }
  }

  private void start(String commands) throws IOException {
    assertThat(commands).startsWith(BUILD);
    String ports =
        " --http-port " + http + " --port " + FreeTestPorts.freeConsecutive(NODES) + "\n";
    PastedBlock cluster =
        paste(Shell.BASH, REDIS, commands.substring(BUILD.length()).strip() + ports);
    awaitOrEnd(cluster, () -> cluster.output().contains("All 3 nodes are ready"));
  }

  private void check(Shell shell, ShellBlock block) throws Exception {
    if (block.commands().contains("AITTA_SEEDS")) {
      checkNode(shell, block.commands());
      return;
    }
    if (shell == Shell.BASH && block.commands().contains("redis-cli")) {
      // Wait until the killed node is marked unreachable. A person who follows the README is slow
      // enough not to need this.
      TestClient first = new TestClient("127.0.0.1", http);
      await("the killed node to be marked unreachable")
          .until(() -> first.get("/v1/cluster").text().contains("unreachable"));
    }
    PastedBlock running = paste(shell, Map.of(), block.commands());
    assertThat(running.await()).as("%s: %s", shell, running).isZero();
    if (block.commands().contains("aitta token")) {
      token = running.output();
      return;
    }
    assertThat(running.output())
        .as("%s: %s", shell, running)
        .isEqualTo(block.expectedOutput().strip());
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

  /**
   * Starts a dummy process that the README's kill command can kill in zsh, because the same command
   * in bash has already killed the real node.
   */
  private void replaceKilledNode() throws IOException {
    Process another = ChildProcesses.start(new ProcessBuilder("sleep", "600"));
    Path lock = folder(Shell.ZSH).resolve("data/cluster/n2/journal/journal.lock");
    Files.createDirectories(lock.getParent());
    Files.writeString(lock, "process " + another.pid());
  }

  private PastedBlock paste(Shell shell, Map<String, String> environment, String commands)
      throws IOException {
    String here =
        commands
            .replace("target/aitta", Packaged.LAUNCHER.toString())
            // Each shell gets its own, initially empty buckets.
            .replace("/buckets/", "/buckets/" + shell.name());
    for (int node = 0; node < NODES; node++) {
      here = here.replace("127.0.0.1:" + (8080 + node), "127.0.0.1:" + (http + node));
      here = here.replace("redis-cli -p " + (6379 + node), "redis-cli -p " + (REDIS_PORT + node));
    }
    Map<String, String> variables = new HashMap<>(environment);
    variables.put("AITTA_RANGES", "16"); // With fewer ranges, nodes start faster.
    variables.put("JAVA_OPTS", TestCluster.FAST_STARTUP_OPTIONS);
    PastedBlock block = PastedBlock.start(shell, folder(shell), variables, here);
    pasted.add(block);
    return block;
  }

  private Path folder(Shell shell) throws IOException {
    return Files.createDirectories(home.resolve(shell.name()));
  }
}
