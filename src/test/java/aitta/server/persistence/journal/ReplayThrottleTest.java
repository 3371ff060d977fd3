package aitta.server.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.testing.Background;
import aitta.testing.TestLimits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReplayThrottleTest {
  private final ActorSystem system = ActorSystem.create("throttle");
  private final CountDownLatch latch = new CountDownLatch(1);
  private final ActorRef slow = system.actorOf(Props.create(Slow.class, () -> new Slow(latch)));

  /** An actor that blocks on its first message until the latch opens. */
  static final class Slow extends AbstractActor {
    private final CountDownLatch latch;

    Slow(CountDownLatch latch) {
      this.latch = latch;
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .matchAny(event ->
              assertThat(latch.await(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS)).isTrue())
          .build();
    }
  }

  @AfterEach
  void stop() {
    latch.countDown();
    TestKit.shutdownActorSystem(system);
  }

  @Test
  void replayBlocksAtTheInFlightByteLimitUntilTheActorCatchesUp() throws Exception {
    ReplayThrottle throttle = new ReplayThrottle(slow, 100, TestLimits.WAIT);
    throttle.beforeSend(60);
    slow.tell("event", ActorRef.noSender());
    throttle.beforeSend(40);
    slow.tell("event", ActorRef.noSender());
    CompletableFuture<Void> third =
        Background.run(() -> {
          try {
            throttle.beforeSend(1);
          } catch (TimeoutException | InterruptedException e) {
            throw new IllegalStateException(e);
          }
        });
    assertThatThrownBy(() -> third.get(100, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    latch.countDown();
    third.get(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS);
  }

  @Test
  void timesOutIfActorProcessesNoEvents() throws Exception {
    ReplayThrottle throttle = new ReplayThrottle(slow, 100, Duration.ofMillis(50));
    slow.tell("event", ActorRef.noSender());
    throttle.beforeSend(100);
    assertThatThrownBy(() -> throttle.beforeSend(100))
        .isInstanceOf(TimeoutException.class)
        .hasMessageContaining("did not process the replayed events");
  }

  @Test
  void failsImmediatelyIfActorHasStopped() throws Exception {
    TestKit probe = new TestKit(system);
    probe.watch(slow);
    system.stop(slow);
    probe.expectTerminated(slow);
    ReplayThrottle throttle = new ReplayThrottle(slow, 100, Duration.ofHours(1));
    throttle.beforeSend(100);
    assertThatThrownBy(() -> throttle.beforeSend(100)).isInstanceOf(TimeoutException.class);
  }
}
