package aitta.server.eventual.antientropy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.store.sharding.RangeSteward;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RangeStewardTest {
  private static final Duration INTERVAL = Duration.ofSeconds(100);
  private final ExchangingCluster cluster = new ExchangingCluster(3);
  private final ExchangingNode host = cluster.node("n3");

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void everyOwnerExceptTheLastIsPeriodicallyAskedToStartAntiEntropy() {
    start(7);
    passIntervals(4);
    await()
        .untilAsserted(() -> {
          assertThat(asked("n1")).isBetween(3L, 6L);
          assertThat(asked("n2")).isBetween(3L, 6L);
        });
    assertThat(asked("n3")).isZero();
    assertThat(cluster.node("n1").asked)
        .allMatch(request -> ((RangeMessage.RangeMaintenanceRequest) request).range() == 7);
  }

  @Test
  void unreachableOwnerIsNotAskedToStartAntiEntropy() {
    host.unreachable.add(new NodeId("n1"));
    start(7);
    passIntervals(2);
    await().until(() -> asked("n2") >= 1);
    assertThat(asked("n1")).isZero();
  }

  @Test
  void firstOwnerIsPeriodicallyAskedToGarbageCollectTombstones() {
    start(7);
    passIntervals(2);
    cluster.settle();
    assertThat(cluster.node("n1").asked)
        .filteredOn(RangeMessage.StartCollection.class::isInstance)
        .hasSize(4)
        .containsOnly(new RangeMessage.StartCollection(0, 7));
    assertThat(cluster.node("n2").asked).noneMatch(RangeMessage.StartCollection.class::isInstance);
  }

  private void passIntervals(int count) {
    for (int i = 0; i < 20 * count; i++) {
      cluster.pass(INTERVAL.dividedBy(20));
    }
  }

  private long asked(String node) {
    return cluster.node(node).asked.stream()
        .filter(RangeMessage.StartRepair.class::isInstance)
        .count();
  }

  private void start(int range) {
    cluster.spawn(
        RangeSteward.create(
            host.shared(), new RangeSteward.Intervals(INTERVAL, INTERVAL.dividedBy(2)), range));
  }
}
