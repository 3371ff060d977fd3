package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cli.CommandLineRun;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.NodeContents;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the states of real nodes reach their metrics, their logs and the other nodes. */
@AcceptanceTest
@Tag("extended")
class NodeStatesIT {
  @Test
  void statesAppearEverywhereAndAGracefulStopIsNotCritical() {
    try (TestCluster cluster =
        TestCluster.of("states", 3).with("AITTA_DRAIN_TIME", "10m").start()) {
      cluster.awaitHealthy();
      TestNode node = cluster.node(2);
      CommandLineRun aitta = new CommandLineRun(cluster.node(0).url());

      assertThat(aitta.run("ok-to-stop n3 --reserve --wait 3m")).isZero();
      awaitState(aitta, node, "stop-reserved");
      assertThat(aitta.run("ok-to-stop n3 --cancel")).isZero();
      await("the end of the reservation").until(() -> !status(aitta).contains("stop-reserved"));

      node.client().putJson("/v1/cluster/settings", "{\"repair.rate\":\"64KiB\"}").expect(200);
      awaitState(aitta, node, "rates-changed");
      assertThat(status(aitta)).contains("repair.rate").doesNotContain("64KiB");

      node.sendTerm();
      awaitState(aitta, node, "draining");
      assertThat(status(aitta)).containsPattern("n3 +up +draining");
      assertThat(gauge(node, "aitta_node_phase{phase=\"draining\"}")).isOne();
      assertThat(gauge(node, "aitta_node_phase{phase=\"serving\"}")).isZero();
      node.kill(); // This cuts the long drain short.
      await("the stop").until(() -> status(aitta).contains("warning: Node n3 cannot be reached"));
      assertThat(status(aitta)).doesNotContain("critical");

      cluster.node(1).kill();
      awaitState(aitta, cluster.node(0), "no-quorums");
      await("the crash").until(() -> status(aitta).contains("critical: Node n2 cannot be reached"));
    }
  }

  private static void awaitState(CommandLineRun aitta, TestNode node, String state) {
    await(state).until(() -> gauge(node, "aitta_node_state{state=\"" + state + "\"}") == 1);
    await(state + " in the status").until(() -> status(aitta).contains(": " + state + " ("));
    await(state + " in the log").until(() -> node.logSinceStart().contains(state + " applies"));
  }

  private static String status(CommandLineRun aitta) {
    assertThat(aitta.run("status")).isZero();
    return aitta.out();
  }

  private static long gauge(TestNode node, String series) {
    return NodeContents.metric(node, Pattern.quote(series));
  }
}
