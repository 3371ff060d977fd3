package aitta.server.eventual.antientropy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.RangeMessage;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RangeStewardTest {
  private static final int RANGES = ExchangingNode.RANGES;
  private static final Duration INTERVAL = Duration.ofSeconds(100);
  private final ExchangingCluster cluster = new ExchangingCluster(3);
  private final ExchangingNode host = cluster.node("n3");

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void eachOwnerButTheLastIsAskedOnceAnInterval() {
    start(7, RANGES);
    passIntervals(4);
    await()
        .untilAsserted(
            () -> {
              assertThat(asked("n1")).isBetween(3L, 6L);
              assertThat(asked("n2")).isBetween(3L, 6L);
            });
    assertThat(asked("n3")).isZero();
    assertThat(cluster.node("n1").asked)
        .allMatch(question -> ((RangeMessage.StartRepair) question).range() == 7);
  }

  @Test
  void unreachableOwnerIsPassedOver() {
    host.unreachable.add(new NodeId("n1"));
    start(7, RANGES);
    passIntervals(2);
    await().until(() -> asked("n2") >= 1);
    assertThat(asked("n1")).isZero();
  }

  @Test
  void stewardOfSeveralRangesAsksForAllOfThem() {
    start(1, RANGES / 4);
    passIntervals(2);
    await()
        .untilAsserted(
            () ->
                assertThat(cluster.node("n1").asked)
                    .extracting(question -> ((RangeMessage.StartRepair) question).range())
                    .contains(1, 33, 65, 97)
                    .doesNotContain(0, 2, 3));
  }

  @Test
  void stewardStopsOnRequest() {
    ActorRef<RangeSteward.Command> steward = start(7, RANGES);
    steward.tell(RangeSteward.Command.STOP);
    cluster.kit().createTestProbe().expectTerminated(steward);
  }

  private void passIntervals(int count) {
    for (int i = 0; i < 20 * count; i++) {
      cluster.pass(INTERVAL.dividedBy(20));
    }
  }

  private long asked(String node) {
    return cluster.node(node).asked.size();
  }

  private ActorRef<RangeSteward.Command> start(int index, int stewards) {
    return cluster.spawn(RangeSteward.create(host.shared(), INTERVAL, index, stewards));
  }
}
