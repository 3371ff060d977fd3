package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.NodeContents;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.RingChecks;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Follows one shopping cart through section 4 of the Dynamo paper, on four nodes with N = 3. */
@AcceptanceTest
class DynamoPaperIT {
  private final String bucket = Paths.fresh("carts");
  private final String cart = Paths.key(bucket, "anna");

  @Test
  @FaultyCluster(nodes = 4, config = WholeClusterIT.FAILURE_DETECTOR)
  void cartSurvivesConcurrentWritesAnAbsentOwnerAndALostDisk(Faults faults) {
    // 4.2 and 4.3: consistent hashing gives the key three owners, on which all nodes agree.
    List<TestNode> nodes = faults.cluster().nodes();
    List<String> owners = NodeContents.owners(nodes.get(0), bucket, "anna");
    assertThat(NodeContents.owners(nodes.get(3), bucket, "anna")).isEqualTo(owners).hasSize(3);
    Map<Boolean, List<TestNode>> byOwnership =
        nodes.stream().collect(Collectors.partitioningBy(node -> owners.contains(node.id())));
    TestNode a = byOwnership.get(true).get(0);
    TestNode b = byOwnership.get(true).get(1);
    TestNode c = byOwnership.get(true).get(2);
    TestNode fallback = byOwnership.get(false).get(0);

    // 4.5: with R + W > N, a read through any node sees the write.
    put(a, "w=2&strict=true", "rye", "none");
    String seen = get(fallback, "rye");

    // 4.4: two writes with the same context are concurrent, so both versions are kept.
    put(a, "w=2&strict=true", "rye, oats", seen);
    put(b, "w=2&strict=true", "rye, barley", seen);
    String both = get(c, "rye, oats", "rye, barley");

    // 4.8: the other nodes detect that C has stopped responding.
    c.pause();
    List.of(a, b, fallback).forEach(node -> TestCluster.awaitUnreachable(node, List.of(c)));

    // 4.6: the client merges the carts. The third acknowledgement comes from the fallback node,
    // which keeps a hint, even across a crash, and delivers it when C returns.
    String merged = put(a, "w=3", "rye, oats, barley", both).etag();
    assertThat(NodeContents.hintsHeld(fallback, c.id())).isPositive();
    fallback.kill();
    fallback.startAndAwaitReady();
    await("the hint").until(() -> NodeContents.hintsHeld(fallback, c.id()) > 0);
    c.resume();
    await("its delivery").until(() -> NodeContents.hintsDelivered(fallback, c.id()) > 0);
    awaitOnAllOwners(c, merged);

    // 4.7: B loses its disk, and gets the cart back from the other owners without a read.
    faults.repair();
    b.kill();
    b.wipe();
    faults.repair();
    awaitOnAllOwners(b, merged);
    get(b, "rye, oats, barley");
  }

  private Reply put(TestNode node, String quorum, String items, String context) {
    return node.client().put(cart + "?" + quorum, items, "Aitta-Context", context).expect(204);
  }

  /** Reads the cart, expects these versions, and returns their context. */
  private String get(TestNode node, String... versions) {
    Reply read = RingChecks.getWhenAvailable(node, cart + "?r=2&strict=true");
    assertThat(read.status() == 300 ? read.siblingTexts() : List.of(read.expect(200).text()))
        .containsOnly(versions);
    return read.context();
  }

  private void awaitOnAllOwners(TestNode observer, String etag) {
    await()
        .untilAsserted(() ->
            assertThat(NodeContents.of(observer, cart))
                .hasSize(3)
                .allMatch(copy -> copy.versions().contains(etag)));
  }
}
