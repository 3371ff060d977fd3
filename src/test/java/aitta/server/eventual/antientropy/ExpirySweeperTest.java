package aitta.server.eventual.antientropy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ExpirySweeperTest {
  private final ExchangingCluster cluster = new ExchangingCluster(1);
  private final ExchangingNode node = cluster.node("n1");
  private volatile OptionalLong expiredBy = OptionalLong.empty();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void replicaDiscardsAllItsPagesInOneSweepOnceTheTimeIsCertain() {
    node.expiredPages.set(3);
    cluster.spawn(ExpirySweeper.create(node.replicas(), Duration.ofDays(1), () -> expiredBy, 1));
    cluster.pass(Duration.ofSeconds(10));
    cluster.settle();
    assertThat(node.events).isEmpty();

    expiredBy = OptionalLong.of(77);
    cluster.pass(Duration.ofSeconds(10));
    await().until(() -> node.events.size() == 3);
    cluster.settle();
    assertThat(node.events).hasSize(3).containsOnly("discard " + ExchangingNode.RANGE + " by 77");
  }
}
