package aitta.server.frontend.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class AcceptBacklogTest {
  private final AcceptBacklog backlog = new AcceptBacklog(3);

  private long acceptAt(long nanos) {
    backlog.onWaiting(nanos);
    return backlog.onAccepted(nanos);
  }

  @Test
  void waitIsBoundedByTheCapacityIfTheQueueNeverEmpties() {
    backlog.onWaiting(5);
    assertThat(LongStream.of(10, 20, 30, 40, 50, 60, 70).map(this::acceptAt))
        .containsExactly(5L, 5L, 5L, 10L, 20L, 30L, 40L);
  }

  @Test
  void connectionArrivedAfterTheQueueWasLastEmpty() {
    LongStream.of(10, 20, 30, 40).forEach(this::acceptAt);
    backlog.onEmpty();
    assertThat(LongStream.of(100, 110).map(this::acceptAt)).containsExactly(100L, 100L);
  }
}
