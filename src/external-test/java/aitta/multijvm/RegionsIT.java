package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.NodeContents;
import aitta.cluster.OneLargeCluster;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.multijvm.workload.InsertWorkload;
import aitta.multijvm.workload.OrderedUpdateWorkload;
import aitta.multijvm.workload.OrderedUpdateWorkload.Port;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests a partition between regions and the loss of a region, with a round trip of 100 ms. */
@AcceptanceTest
@ExtendWith(OneLargeCluster.class)
@Tag("external")
class RegionsIT {
  private static final Duration ROUND_TRIP = Duration.ofMillis(100);

  /** Keeps a busy machine from making local owners look slow. */
  private static final String LATE_FALLBACK = "aitta.request.fallback-after = 5s";

  /**
   * Lets {@link #readUntilServed} outlast the other requests, some of which a lost region never
   * answers.
   */
  private static final String SHORTER_TIMEOUT = "aitta.request.timeout = 30s";

  /** The size of the admission queue. It is small, so that a few clients could fill it. */
  private static final int SLOTS = 16;

  private RegionalCluster regions;

  @AfterEach
  void stop() {
    regions.close();
  }

  @Test
  void bothRegionsServeDuringAPartitionAndConvergeAfterwards() {
    regions =
        new RegionalCluster(
            "two-regions",
            "eu=3,us=3",
            SHORTER_TIMEOUT,
            LATE_FALLBACK,
            "aitta.http.max-requests-in-flight = " + SLOTS,
            "aitta.repair.interval = 10s",
            "aitta.tombstone { grace = 1s, settle-time = 1s }");
    regions.cluster().with("AITTA_REPLICAS", "3");
    regions.start(ROUND_TRIP);
    List<TestNode> eu = regions.nodesIn("eu");
    List<TestNode> us = regions.nodesIn("us");
    List<TestNode> oneOfEach = List.of(eu.get(0), us.get(0));
    TestClient client = eu.get(0).client();
    String strong = Paths.key(client.createStrongBucket("strong"), "k");
    await("the first leader to confirm a write")
        .until(() -> client.put(strong, "before").status() == 204);
    String contested = Paths.key("eventual", "contested");
    client.putWithoutSiblings(contested, "before");
    List<String> deleted =
        IntStream.range(0, 6).mapToObj(i -> Paths.key("eventual", "deleted-" + i)).toList();
    deleted.forEach(path -> client.putWithoutSiblings(path, "before"));

    try (InsertWorkload inEu = new InsertWorkload(eu, "", "eventual");
        InsertWorkload inUs = new InsertWorkload(us, "", "eventual")) {
      List<InsertWorkload> loads = List.of(inEu, inUs);
      inEu.awaitMore();
      regions.links().cut();
      for (int i = 0; i < deleted.size(); i++) {
        regions.cluster().client(i).delete(deleted.get(i)).expect(204);
      }
      eu.forEach(observer -> TestCluster.awaitUnreachable(observer, us));
      us.forEach(observer -> TestCluster.awaitUnreachable(observer, eu));

      Set<TestNode> refusing = ConcurrentHashMap.newKeySet();
      try (Workers.Running<Reply> waiting =
          Workers.start(
              2 * (SLOTS + 1), i -> readUntilServed(oneOfEach.get(i % 2), strong, refusing))) {
        await("strong reads to fail in both regions").until(() -> refusing.size() == 2);
        loads.forEach(InsertWorkload::awaitMore);
        eu.get(0).client().put(contested, "eu").expect(204);
        us.get(0).client().put(contested, "us").expect(204);
        inEu.expectReadable(eu.get(0));
        inUs.expectReadable(us.get(0));
        assertThat(waiting.futures()).noneMatch(read -> read.isDone());
        regions.links().heal();
        assertThat(waiting.join()).map(Reply::text).containsOnly("before");
      }
      regions.cluster().awaitAllUp();
      loads.forEach(InsertWorkload::finish);
      for (InsertWorkload load : loads) {
        assertThat(load.failures()).isEmpty();
        load.forEachAcknowledged(path -> awaitOnAllOwners(path, versions -> !versions.isEmpty()));
      }
      inEu.expectReadable(us.get(0));
      inUs.expectReadable(eu.get(0));
    }
    awaitOnAllOwners(contested, versions -> versions.size() >= 2);
    // No version at all remains once the tombstones have been collected.
    deleted.forEach(path -> awaitOnAllOwners(path, List::isEmpty));
    for (TestNode node : regions.cluster().nodes()) {
      assertThat(node.client().get(contested).siblingTexts()).containsOnly("eu", "us");
      deleted.forEach(path -> node.client().get(path).expect(404));
    }
  }

  /** Repeats a read with a timeout that outlasts the timeouts of all other clients. */
  private static Reply readUntilServed(TestNode node, String path, Set<TestNode> refusing) {
    while (true) {
      Reply reply = node.client().get(path + "?timeout=60s");
      if (reply.status() != 503 && reply.status() != 429) {
        return reply;
      }
      refusing.add(node);
      Workers.think(Duration.ofMillis(500));
    }
  }

  /** Waits until all six owners store the expected versions, without the help of read repair. */
  private void awaitOnAllOwners(String path, Predicate<List<String>> expected) {
    await("the owners of " + path + " to converge")
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() ->
            assertThat(NodeContents.of(regions.cluster().node(0), path))
                .hasSize(6)
                .allMatch(copy -> expected.test(copy.versions())));
  }

  @Test
  @Tag("endurance")
  void strongBucketsStayLinearizableWhenTheRegionOfTheLeadersIsLost() {
    regions =
        new RegionalCluster("three-regions", "eu=3,us=3,ap=1", SHORTER_TIMEOUT, LATE_FALLBACK);
    regions.start(ROUND_TRIP);
    List<TestNode> lost = regions.nodesIn("eu");
    List<TestNode> left = regions.nodesIn("us", "ap");
    TestNode us = left.get(0);
    TestNode ap = left.get(3);
    String strong = us.client().createStrongBucket("strong");
    OrderedUpdateWorkload updates =
        new OrderedUpdateWorkload(List.of(us, ap), Map.of(Port.REDIS, 1, Port.HTTP, 4));
    updates.markFaultStart(); // Otherwise some ranges would receive no updates before the fault.

    try (InsertWorkload inserts =
            new InsertWorkload(List.of(lost.get(0), us), "?strict=true", "strict", strong);
        Workers.Running<Integer> writers = updates.start();
        Workers.Running<Integer> readers = updates.startReaders(List.of(lost.get(0), us, ap))) {
      inserts.awaitMore();
      regions.awaitLeadersIn("eu");
      lost.forEach(TestNode::sendKill);
      lost.forEach(TestNode::kill);
      awaitUpdatesOfAllObjects(updates, writers);
      System.out.println("failover: " + Collections.max(updates.recoveryMillis().values()) + " ms");
      inserts.expectReadable(us);

      TestCluster.awaitUnreachable(us, lost);
      us.run("replicas eu=0,us=3,ap=1 --no-wait");
      lost.forEach(node -> us.run("remove " + node.id() + " --no-wait"));
      RegionalCluster.awaitOwners(left);
      awaitUpdatesOfAllObjects(updates, writers);
      updates.finish(writers);
      inserts.finish();
      assertThat(readers.join()).as("checked reads").allMatch(count -> count > 0);
      assertThat(updates.violations()).isEmpty();
      inserts.expectReadable(ap);
    }
  }

  private static void awaitUpdatesOfAllObjects(
      OrderedUpdateWorkload updates, Workers.Running<Integer> writers) {
    updates.markFaultStart();
    updates.awaitRecovery(writers);
  }
}
