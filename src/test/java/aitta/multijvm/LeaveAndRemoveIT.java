package aitta.multijvm;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import aitta.api.ClusterReport.Status;
import aitta.api.ProblemType;
import aitta.cli.CommandLineRun;
import aitta.client.AittaClient;
import aitta.client.ReadOptions;
import aitta.client.Value;
import aitta.client.WriteOptions;
import aitta.client.error.RefusedException;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.core.model.Key;
import aitta.testing.TestClients;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Removes nodes from a cluster that requires tokens, using the command line and the Java client,
 * and checks that no data is lost.
 */
@AcceptanceTest
@TestMethodOrder(OrderAnnotation.class)
@Tag("extended")
class LeaveAndRemoveIT {
  private static final int KEYS = 60;

  @TempDir static Path folder;

  private static TestCluster cluster;
  private static String admin;
  private static String reader;

  @BeforeAll
  static void start() {
    admin = token("ops", "admin");
    reader = token("guest", "reader");
    cluster =
        TestCluster.of("departure", 3)
            .heap("256m")
            .with("AITTA_REPLICAS", "2")
            .with("AITTA_TOKENS_FILE", folder.resolve("tokens").toString())
            .start();
    try (AittaClient client = client()) {
      for (int i = 0; i < KEYS; i++) {
        Key key = Key.of("barn", "k" + i);
        Value value = Value.text("v" + i);
        // A write whose first owner is slow can be stored twice. Another write replaces both.
        await("a single version of " + key)
            .until(() -> {
              client.put(key, value, WriteOptions.DEFAULT.w("all"));
              return client.get(key, ReadOptions.DEFAULT.r("all")).values().size() == 1;
            });
      }
    }
  }

  @AfterAll
  static void close() {
    if (cluster != null) {
      cluster.close();
    }
  }

  private static String token(String id, String role) {
    CommandLineRun aitta = new CommandLineRun();
    String file = folder.resolve("tokens").toString();
    assertThat(aitta.run("token", id, role, "--file", file)).as(aitta.err()).isZero();
    return aitta.out().strip();
  }

  private static AittaClient client() {
    return TestClients.builder().node(cluster.node(0).url()).token(admin).build();
  }

  private static String[] bearer() {
    return new String[] {"Authorization", "Bearer " + admin};
  }

  private static CommandLineRun aitta() {
    return new CommandLineRun(cluster.node(0).url());
  }

  private static int run(CommandLineRun aitta, String line) {
    return aitta.run(line + " --token " + admin);
  }

  private static void expectGone(String id) {
    TestNode node = cluster.node(id.charAt(1) - '1');
    assertThat(node.awaitExit()).as("exit code of %s", id).isZero();
    expectRemovedWithoutDataLoss(id);
  }

  private static void expectRemovedWithoutDataLoss(String gone) {
    try (AittaClient client = client()) {
      await(gone + " to be removed from the membership")
          .until(
              () -> client.cluster().status().nodes().stream().noneMatch(n -> n.id().equals(gone)));
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.get(Key.of("barn", "k" + i)).values())
            .containsExactly(Value.text("v" + i));
      }
    }
  }

  @Order(1)
  @Test
  void leaveCommandPreviewsTransfersAndWaitsUntilTheNodeHasLeft() {
    CommandLineRun aitta = aitta();
    assertThat(run(aitta, "leave n3 --dry-run -o raw")).as(aitta.err()).isZero();
    assertThat(aitta.out()).contains("n3\t");
    assertThat(run(aitta, "leave nobody --force")).isEqualTo(3);
    assertThat(aitta.run("leave n3 --token " + reader)).isEqualTo(7);
    assertThat(run(aitta, "leave n3 --wait 3m --progress plain")).as(aitta.err()).isZero();
    assertThat(aitta.err()).contains("leave n3: ").contains("ranges").contains("done");
    expectGone("n3");
    TestNode restarted = cluster.node(2);
    restarted.start();
    expectGone("n3");
    assertThat(restarted.logSinceStart()).contains("does not rejoin by itself");
  }

  @Order(2)
  @Test
  void clientCannotPlanToRemoveALiveNodeWithoutForce() {
    try (AittaClient client = client()) {
      assertThat(client.cluster().planLeave("n2", true).moves())
          .isNotNull()
          .allMatch(move -> move.from().equals("n2"));
      RefusedException alive =
          catchThrowableOfType(
              RefusedException.class, () -> client.cluster().planRemove("n2", false));
      assertThat(alive.type()).contains(ProblemType.MEMBERSHIP_CONFLICT);
      assertThat(client.cluster().planRemove("n2", true).nodes()).hasSize(2);
      assertThat(
              catchThrowableOfType(
                  RefusedException.class, () -> client.cluster().cancelLeave("n3")))
          .hasMessageContaining("has already left");
    }
  }

  @Order(3)
  @Test
  void removingOneOfTwoOwnersRequiresForceAndAcceptingDataLoss() {
    TestNode dead = cluster.node(1);
    dead.kill();
    CommandLineRun aitta = aitta();
    try (AittaClient client = client()) {
      await("n1 to mark n2 as unreachable")
          .until(() ->
              client.cluster().status().nodes().stream()
                  .anyMatch(n -> n.id().equals("n2") && n.status() == Status.UNREACHABLE));
      JsonNode missing =
          cluster
              .client(0)
              .put(Paths.key("barn", "new") + "?w=all&strict=true&" + SHORT_TIMEOUT, "x", bearer())
              .expectProblem(503, "quorum-not-met")
              .json();
      assertThat(missing.path("required").asInt()).isEqualTo(2);
      assertThat(missing.path("received").asInt(-1)).isIn(0, 1);
    }
    assertThat(run(aitta, "remove n2 --no-wait")).isEqualTo(1);
    assertThat(aitta.err()).contains("aitta: ", "--force");
    assertThat(run(aitta, "remove n2 --dry-run --force")).as(aitta.err()).isZero();
    assertThat(run(aitta, "remove n2 --force --wait 3m --progress none")).as(aitta.err()).isZero();
    assertThat(run(aitta, "leave n1 --no-wait")).isEqualTo(1); // The last node cannot leave.
    expectRemovedWithoutDataLoss("n2");
    try (AittaClient client = client()) {
      // The remaining node is now the only owner of every range.
      client.put(Key.of("barn", "k0"), Value.text("v0"));
      assertThat(client.cluster().status().nodes()).hasSize(1);
      // Strict reads fail until an operator accepts the loss of writes that only the removed node
      // had.
      String strictRead = Paths.key("barn", "k0") + "?strict=true&" + SHORT_TIMEOUT;
      cluster.client(0).get(strictRead, bearer()).expectProblem(503, "quorum-not-met");
      assertThat(run(aitta, "repair --accept-loss --no-wait")).as(aitta.err()).isZero();
      assertThat(client.get(Key.of("barn", "k0"), ReadOptions.DEFAULT.strictly()).values())
          .contains(Value.text("v0"));
    }
  }
}
