package aitta.server.eventual.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.server.eventual.antientropy.RangeExchanger.Task;
import org.junit.jupiter.api.Test;

class ExchangeQueueTest {
  private int concurrency = 2;
  private final ExchangeQueue queue = new ExchangeQueue(() -> concurrency);

  @Test
  void antiEntropyExchangesStartInOrderUpToTheConcurrencyLimit() {
    for (int range = 0; range < 3; range++) {
      queue.add(routine(range));
    }
    assertThat(queue.next()).isEqualTo(routine(0));
    assertThat(queue.next()).isEqualTo(routine(1));
    assertThat(queue.next()).isNull();
    queue.ended(routine(1));
    assertThat(queue.next()).isEqualTo(routine(2));
  }

  @Test
  void concurrencyLimitCanChangeWhileAntiEntropyExchangesAreRunning() {
    for (int range = 0; range < 4; range++) {
      queue.add(routine(range));
    }
    queue.next();
    queue.next();
    concurrency = 3;
    assertThat(queue.next()).isEqualTo(routine(2));
    concurrency = 1;
    queue.ended(routine(0));
    queue.ended(routine(1));
    assertThat(queue.next()).isNull();
    queue.ended(routine(2));
    assertThat(queue.next()).isEqualTo(routine(3));
  }

  @Test
  void replicaThatIsCatchingUpHasPriorityOverRoutineAntiEntropy() {
    queue.add(routine(0));
    queue.add(new Task(9, new NodeId("n2"), true));
    assertThat(queue.next().catchUp()).isTrue();
  }

  @Test
  void antiEntropyExchangesForTheSameRangeAndPeerAreDeduplicated() {
    queue.add(routine(0));
    queue.add(routine(0));
    assertThat(queue.next()).isEqualTo(routine(0));
    queue.add(routine(0));
    assertThat(queue.next()).isNull();
    queue.ended(routine(0));
    assertThat(queue.next()).isEqualTo(routine(0));
    queue.ended(routine(0));
    assertThat(queue.next()).isNull();
  }

  @Test
  void exchangesOfOneRangeRunSerially() {
    Task withAnother = new Task(0, new NodeId("n3"), false);
    queue.add(routine(0));
    queue.add(withAnother);
    assertThat(queue.next()).isEqualTo(routine(0));
    assertThat(queue.next()).isNull();
    queue.ended(routine(0));
    assertThat(queue.next()).isEqualTo(withAnother);
  }

  private static Task routine(int range) {
    return new Task(range, new NodeId("n2"), false);
  }
}
