package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.ShellBlock;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.PastedBlock;
import aitta.cluster.PastedBlock.Shell;
import aitta.cluster.Paths;
import aitta.cluster.SecureNodes;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNetwork;
import aitta.testing.Packaged;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pastes the README section "A real cluster" into a shell on each of three hosts. An intruder on a
 * fourth host can reach all their ports and must be kept out.
 */
@AcceptanceTest
@Tag("external")
class RealClusterIT {
  private static final int NODES = 3;
  private static final int INTRUDER = NODES;
  private static final int PEER_PORT = 7600;

  private final List<PastedBlock> running = new ArrayList<>();
  private final List<PastedBlock> nodes = new ArrayList<>();
  private TestNetwork network;

  @TempDir Path home;

  @AfterEach
  void endAll() throws InterruptedException {
    for (PastedBlock block : running) {
      block.end();
    }
    if (network != null) {
      network.close();
    }
  }

  @Test
  void readmeSetupFormsAClusterThatRejectsUnauthorizedNodes() throws Exception {
    network = TestNetwork.open(NODES + 1);
    List<ShellBlock> recipe =
        ShellBlock.of(Path.of("README.md")).stream()
            .filter(block -> block.commands().matches("(?s).*aitta secret.*|.*AITTA_SEEDS.*"))
            .toList();
    assertThat(recipe).hasSize(2);
    PastedBlock made = paste(INTRUDER, folder("made"), recipe.get(0).commands());
    assertThat(made.await()).as("%s", made).isZero();
    for (int node = 0; node < NODES; node++) {
      Path there = folder("n" + (node + 1));
      Files.copy(home.resolve("made/secret"), there.resolve("secret"));
      Files.copy(home.resolve("made/tokens"), there.resolve("tokens"));
      String commands = recipe.get(1).commands();
      nodes.add(
          paste(
              node,
              there,
              commands
                  .replace("AITTA_NODE_ID=n1", "AITTA_NODE_ID=n" + (node + 1))
                  .replace("AITTA_HOST=10.0.0.1", "AITTA_HOST=10.0.0." + (node + 1))));
    }
    String bearer = "Bearer " + made.output();
    for (int node = 0; node < NODES; node++) {
      TestClient client = client(node);
      await("node " + node).until(() -> isReady(client));
    }
    String path = Paths.key("barn", "rye");
    client(0).put(path + "?timeout=60s", "twelve", "Authorization", bearer).expect(204);

    expectIntrudersRejected();
    changeTheSecret(() -> expectWhole(path, bearer));

    for (int node = 0; node < NODES; node++) {
      assertThat(client(node).get(path).status()).isEqualTo(401);
      JsonNode cluster = client(node).get("/v1/cluster", "Authorization", bearer).json();
      assertThat(cluster.path("nodes").findValuesAsText("id"))
          .containsExactlyInAnyOrder("n1", "n2", "n3");
    }
  }

  /** Waits until each node can read the key from all its owners. */
  private void expectWhole(String path, String bearer) {
    for (int node = 0; node < NODES; node++) {
      TestClient client = client(node);
      await("n" + (node + 1) + " to reach all")
          .until(() ->
              client.get(path + "?r=all&strict=true", "Authorization", bearer).status() == 200);
    }
  }

  /** Rotates the cluster secret while the nodes run, following the steps in security.md. */
  private void changeTheSecret(Runnable check) throws IOException, InterruptedException {
    Path made = home.resolve("made/secret");
    String old = Files.readString(made);
    PastedBlock another = paste(INTRUDER, folder("made"), "target/aitta secret --file secret");
    assertThat(another.await()).as("%s", another).isZero();
    String both = Files.readString(made);
    String next = both.substring(old.length());
    int step = 0;
    for (String content : List.of(both, next + old, next)) {
      step++;
      for (int node = 0; node < NODES; node++) {
        Files.writeString(folder("n" + (node + 1)).resolve("secret"), content);
      }
      int times = step;
      await("all nodes to have taken step " + step)
          .until(() -> nodes.stream().allMatch(node -> times == reloads(node)));
      check.run();
    }
  }

  private static int reloads(PastedBlock node) {
    return node.output().split("Secrets were reloaded", -1).length - 1;
  }

  /**
   * Tries to join the cluster with no secret and with a wrong one, and checks that both attempts
   * fail.
   */
  private void expectIntrudersRejected() throws IOException, InterruptedException {
    String seeds = "export AITTA_HOST=10.0.0.4 AITTA_SEEDS=10.0.0.1:7600\n";
    Path alone = folder("alone");
    PastedBlock none = paste(INTRUDER, alone, seeds + "target/aitta node");
    assertThat(none.await()).as("%s", none).isEqualTo(2);
    assertThat(none.toString()).contains("run `aitta secret --file secret`");

    PastedBlock open = paste(INTRUDER, alone, seeds + "AITTA_INSECURE=true target/aitta node");
    String ports = "export AITTA_PORT=7601 AITTA_HTTP_PORT=8081 AITTA_INSECURE=true\n";
    PastedBlock other =
        paste(
            INTRUDER,
            folder("other"),
            seeds
                + ports
                + "target/aitta secret --file secret\n"
                + "AITTA_SECRET_FILE=secret target/aitta node");
    await("the node with the wrong secret to log the mismatch")
        .until(() -> other.output().contains("Both nodes need the same AITTA_SECRET_FILE"));
    await("the node without a secret to try to join")
        .until(() -> open.output().contains("joining the cluster; asking"));
    for (int node = 0; node < NODES; node++) {
      try (Socket socket = new Socket(network.address(node), PEER_PORT)) {
        assertThat(SecureNodes.exchange(socket, "AKKA\u0001" + "\0".repeat(100)))
            .hasSizeLessThan(16); // The node sends at most a TLS alert.
      } catch (IOException e) {
        assertThat(e).isNotInstanceOf(java.net.SocketTimeoutException.class);
      }
    }
  }

  private TestClient client(int node) {
    return new TestClient(network.address(node), 8080);
  }

  private static boolean isReady(TestClient client) {
    try {
      return client.trySend("GET", "/health/ready", null).status() == 200;
    } catch (IOException | UncheckedIOException e) {
      return false; // The node is not listening yet.
    }
  }

  private PastedBlock paste(int host, Path folder, String commands) throws IOException {
    String here = commands.replace("target/aitta", Packaged.LAUNCHER.toString());
    for (int other = 0; other <= NODES; other++) {
      here = here.replace("10.0.0." + (other + 1), network.address(other));
    }
    Map<String, String> environment = new HashMap<>();
    environment.put("AITTA_RANGES", "16"); // With fewer ranges, nodes start faster.
    environment.put("JAVA_OPTS", TestCluster.FAST_STARTUP_OPTIONS);
    PastedBlock block =
        PastedBlock.start(network.runIn(host), Shell.BASH, folder, environment, here);
    running.add(block);
    return block;
  }

  private Path folder(String name) throws IOException {
    return Files.createDirectories(home.resolve(name));
  }
}
