package aitta.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.client.error.ClientBusyException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class InFlightLimitTest {
  @Test
  void waitingCallsAcquireSlotsInFifoOrder() {
    InFlightLimit slots = new InFlightLimit(2, 10);
    assertThat(slots.acquire()).isCompleted();
    assertThat(slots.acquire()).isCompleted();
    CompletableFuture<Void> third = slots.acquire();
    CompletableFuture<Void> fourth = slots.acquire();
    assertThat(third).isNotDone();
    slots.release();
    assertThat(third).isCompleted();
    assertThat(fourth).isNotDone();
    slots.release();
    assertThat(fourth).isCompleted();
    slots.release();
    assertThat(slots.acquire()).isCompleted();
  }

  @Test
  void acquireFailsIfTheWaitQueueIsFull() {
    InFlightLimit slots = new InFlightLimit(1, 1);
    slots.acquire();
    slots.acquire();
    assertThat(slots.acquire())
        .isCompletedExceptionally()
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(ClientBusyException.class);
  }

  @Test
  void timedOutCallGivesUpItsPositionInTheQueue() {
    InFlightLimit slots = new InFlightLimit(1, 1);
    slots.acquire();
    CompletableFuture<Void> late = slots.acquire();
    late.completeExceptionally(new TimeoutException());
    CompletableFuture<Void> next = slots.acquire();
    assertThat(slots.waiting()).isEqualTo(1);
    slots.release();
    assertThat(next).isCompleted();
  }
}
