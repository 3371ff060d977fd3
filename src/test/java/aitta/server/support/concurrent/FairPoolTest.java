package aitta.server.support.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import scala.concurrent.BlockContext;

class FairPoolTest {
  private static final ActorSystem SYSTEM =
      ActorSystem.create(
          "fair",
          ConfigFactory.parseString(
                  "one { type = Dispatcher, executor = aitta.server.support.concurrent.FairPool,"
                      + " fair-pool { threads-min = 1, threads-max = 1 } }")
              .withFallback(ConfigFactory.load()));

  private final Executor pool = SYSTEM.dispatchers().lookup("one");
  private final List<String> ran = new CopyOnWriteArrayList<>();

  @AfterAll
  static void stop() {
    TestKit.shutdownActorSystem(SYSTEM);
  }

  @Test
  void taskFromOutsideRunsBeforeThoseThatThePoolMakesLater() {
    pool.execute(
        () -> {
          Thread socket = new Thread(() -> pool.execute(() -> ran.add("outside")));
          socket.start();
          while (socket.isAlive()) {
            Thread.onSpinWait();
          }
          pool.execute(() -> ran.add("own"));
        });
    Awaitility.await().until(() -> ran.size() == 2);
    assertThat(ran).containsExactly("outside", "own");
  }

  @Test
  void anotherThreadRunsWhatTheOnlyOneWaitsFor() {
    CompletableFuture<String> made = new CompletableFuture<>();
    pool.execute(
        () -> {
          pool.execute(() -> made.complete("extension"));
          ran.add(BlockContext.current().blockOn(made::join, null));
        });
    Awaitility.await().until(() -> ran.contains("extension"));
    Awaitility.await().until(() -> threads() == 1);
  }

  private static long threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("fair-one-"))
        .count();
  }
}
