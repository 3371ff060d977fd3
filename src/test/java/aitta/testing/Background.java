package aitta.testing;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs each blocking task of a test on its own thread. On Java 25 with two cores, the default
 * executor of {@link CompletableFuture} has one thread, and the JDK's HTTP client needs that thread
 * to deliver responses.
 */
public final class Background {
  private Background() {}

  public static CompletableFuture<Void> run(Runnable task) {
    return CompletableFuture.runAsync(task, Background::start);
  }

  public static <T> CompletableFuture<T> supply(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, Background::start);
  }

  private static void start(Runnable task) {
    Thread thread = new Thread(task, "test-background");
    thread.setDaemon(true);
    thread.start();
  }
}
