package aitta.server.cluster.request;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerHealthTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private final PeerHealth health = new PeerHealth(new Random(1));

  private List<NodeId> order(long nowNanos) {
    return health.order(List.of(A, B, C), A, nowNanos);
  }

  /** Returns how many of 100 requests contact {@code node} first. */
  private long firstOf100(NodeId node, long nowNanos) {
    return IntStream.range(0, 100).filter(i -> order(nowNanos).get(0).equals(node)).count();
  }

  @Test
  void unresponsiveNodeIsContactedLastUntilItResponds() {
    health.silent(B, 0);
    assertThat(IntStream.range(0, 100).mapToObj(i -> order(1).get(2))).containsOnly(B);
    health.answered(B, 100);
    assertThat(IntStream.range(0, 100).mapToObj(i -> order(1).get(2))).contains(B, C);
  }

  /**
   * A node normally reads from its own replica first. One slow read must not make it avoid that
   * replica forever.
   */
  @Test
  void unresponsiveNodeIsRetriedOncePerSecond() {
    health.silent(A, 0);
    assertThat(firstOf100(A, SECOND - 1)).isZero();
    assertThat(firstOf100(A, SECOND)).isEqualTo(1);
    assertThat(firstOf100(A, 2 * SECOND)).isEqualTo(1);
    health.silent(A, 3 * SECOND);
    assertThat(firstOf100(A, 3 * SECOND + 1)).isZero();
    health.answered(A);
    assertThat(firstOf100(A, 3 * SECOND + 1)).isEqualTo(100);
  }
}
