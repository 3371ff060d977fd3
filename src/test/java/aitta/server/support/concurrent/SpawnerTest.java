package aitta.server.support.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SpawnerTest {
  private static final int MESSAGES = 5_000; // more than a supervisor's stash holds

  private final ActorTestKit kit = ActorTestKit.create();

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void actorThatFailsLosesNoneOfTheMessagesThatFollow() {
    TestProbe<Integer> handled = kit.createTestProbe();
    CompletableFuture<Void> allSent = new CompletableFuture<>();
    Behavior<Integer> failsOnZero =
        Behaviors.receiveMessage(number -> {
          if (number == 0) {
            allSent.join();
            throw new IllegalStateException("a planted failure");
          }
          handled.ref().tell(number);
          return Behaviors.same();
        });
    kit.spawn(
        Behaviors.setup(parent -> {
          ActorRef<Integer> child = Spawner.restarting(parent).spawn(failsOnZero, "child");
          for (int number = 0; number <= MESSAGES; number++) {
            child.tell(number);
          }
          allSent.complete(null);
          return Behaviors.empty();
        }));
    assertThat(handled.receiveSeveralMessages(MESSAGES))
        .isEqualTo(IntStream.rangeClosed(1, MESSAGES).boxed().toList());
  }
}
