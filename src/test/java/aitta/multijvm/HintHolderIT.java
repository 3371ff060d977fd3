package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.NodeContents;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a fallback node that is killed while it holds hints still delivers them after its
 * restart.
 */
@AcceptanceTest
class HintHolderIT {
  private static final int KEYS = 48;
  private static final int KILLS = 3;

  /** Anti-entropy runs only once an hour here, so the owners can get the writes only from hints. */
  @Test
  @Tag("endurance")
  @FaultyCluster(
      nodes = 4,
      discardAfterTest = true,
      settings = "AITTA_REPAIR_INTERVAL=1h",
      config = {
        "aitta.hint.max-size = 1GiB",
        "aitta.hint.rate = 64KiB",
        "aitta.hint.batch-count = 4"
      })
  void repeatedCrashesDuringHintDeliveryLoseNoWritesAndCreateNoSiblings(Faults faults) {
    TestNode holder = faults.node(3);
    List<TestNode> others = faults.cluster().nodes().subList(0, 3);
    List<String> contexts = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      faults.node(i % 4).client().putWithoutSiblings(path(i), "old");
      contexts.add(holder.client().get(path(i)).expect(200).context());
    }
    others.forEach(TestNode::kill);
    TestCluster.awaitUnreachable(holder, others);
    Map<Integer, String> etags = new TreeMap<>();
    for (int i = 0; i < KEYS; i++) {
      Reply written =
          holder.client().put(path(i) + "?w=one", value(i), "Aitta-Context", contexts.get(i));
      etags.put(i, written.expect(204).etag());
    }

    others.forEach(TestNode::start);
    for (int kill = 0; kill < KILLS; kill++) {
      awaitMiddleOfADelivery(holder, others);
      // In one round, a node that is receiving the hints is killed too.
      List<TestNode> killed = kill == 1 ? List.of(holder, others.get(0)) : List.of(holder);
      killed.forEach(TestNode::kill);
      killed.forEach(TestNode::start);
      holder.awaitReady();
    }
    TestNode.awaitAllReady(others);
    await("every owner to have only the new version of every key")
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() ->
            etags.forEach((i, etag) ->
                assertThat(NodeContents.of(others.get(i % 3), path(i)))
                    .as("copies of key %d", i)
                    .hasSize(3)
                    .allSatisfy(copy -> assertThat(copy.versions()).containsExactly(etag))));
    faults.cluster().awaitHintsDelivered();
    for (TestNode node : faults.cluster().nodes()) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(node.client().get(path(i)).expect(200).text()).isEqualTo(value(i));
      }
    }
  }

  /**
   * Waits until the node {@code holder} has delivered some, but not all, of its hints for one of
   * the target nodes.
   */
  private static void awaitMiddleOfADelivery(TestNode holder, List<TestNode> targets) {
    await("the middle of a delivery")
        .pollInterval(Duration.ofMillis(20))
        .until(() ->
            targets.stream()
                .map(TestNode::id)
                .anyMatch(target ->
                    NodeContents.hintsDelivered(holder, target) > 0
                        && NodeContents.hintsHeld(holder, target) > 0));
  }

  private static String value(int i) {
    return "new-" + i + "x".repeat(32_000);
  }

  private static String path(int i) {
    return Paths.key("holder", "k" + i);
  }
}
