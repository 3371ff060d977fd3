package aitta.server.eventual.coordinator;

import static aitta.server.eventual.coordinator.FakeReplicas.TIMEOUT;
import static aitta.server.eventual.coordinator.FakeReplicas.WINDOW_BYTES;
import static aitta.server.eventual.coordinator.FakeReplicas.addSibling;
import static aitta.server.eventual.coordinator.FakeReplicas.putAt;
import static aitta.server.eventual.coordinator.FakeReplicas.within;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test begins while a write that waits for the silent owner C fills the window of node A. */
class QueuedWriteTest {
  private static final Duration BLOCKED_FOR = Duration.ofSeconds(4);
  private static final Request.Write LARGE = addSibling("L".repeat(10_000));

  private final FakeReplicas cluster = new FakeReplicas(3, 3);
  private final FakeReplicas.Node a = cluster.node("a");
  private CompletableFuture<Outcome> blocking;

  @BeforeEach
  void fillTheWindow() {
    cluster.network.silence(new NodeId("c"));
    Request.Write toAll = putAt("B".repeat(WINDOW_BYTES), ConsistencyLevel.ALL, true);
    blocking = a.submit(within(toAll, BLOCKED_FOR));
    cluster.pass(Duration.ofMillis(10));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void largeWriteStartsOnceAnEarlierWriteHasEnded() {
    assertThat(a.ask(LARGE)).isInstanceOf(Outcome.WriteDone.class);
    assertThat(blocking).isDone();
  }

  @Test
  void smallWriteDoesNotWait() {
    assertThat(a.ask(addSibling("small"))).isInstanceOf(Outcome.WriteDone.class);
    assertThat(blocking).isNotDone();
  }

  @Test
  void largeWriteIsRefusedWithoutEffectAfterHalfOfItsTimeout() {
    assertThat(a.ask(within(LARGE, BLOCKED_FOR))).isInstanceOf(Outcome.Overloaded.class);
    assertThat(blocking).isNotDone();
    cluster.pass(TIMEOUT);
    assertThat(cluster.readAt("a")).noneMatch(value -> value.startsWith("L"));
    assertThat(a.ask(addSibling("W".repeat(WINDOW_BYTES)))).isInstanceOf(Outcome.WriteDone.class);
    cluster.assertEveryRequestWasAnsweredOnce();
  }
}
