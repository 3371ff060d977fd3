package aitta.cli.transfer;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.commons.io.function.IOConsumer;

/**
 * Keeps a bounded number of asynchronous tasks in flight and handles their results in submission
 * order.
 */
final class OrderedPipeline<T> {

  private final int maxInFlight;
  private final IOConsumer<T> use;
  private final Deque<CompletionStage<T>> inFlight = new ArrayDeque<>();

  OrderedPipeline(int maxInFlight, IOConsumer<T> use) {
    this.maxInFlight = maxInFlight;
    this.use = use;
  }

  /**
   * Adds a task. If the in-flight limit is reached, blocks until the oldest task completes and
   * handles its result.
   */
  void add(CompletionStage<T> stage) throws IOException {
    inFlight.add(stage);
    while (inFlight.size() >= maxInFlight) {
      handleOldest();
    }
  }

  void drain() throws IOException {
    while (!inFlight.isEmpty()) {
      handleOldest();
    }
  }

  private void handleOldest() throws IOException {
    T result;
    try {
      // No timeout is needed, because every task completes by the client's deadline.
      result = inFlight.poll().toCompletableFuture().join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      }
      throw e;
    }
    use.accept(result);
  }
}
