package aitta.server.frontend.redis;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the commands in flight on a port, for graceful shutdown. This class is thread-safe. */
final class OpenCommands {
  private final AtomicInteger running = new AtomicInteger();
  private volatile boolean isClosing;

  /** Counts a command, or a pipeline's request to the leader, as in flight until it completes. */
  <T> CompletableFuture<T> count(CompletionStage<T> command) {
    running.incrementAndGet();
    return command
        .whenComplete((reply, failure) -> running.decrementAndGet())
        .toCompletableFuture();
  }

  int running() {
    return running.get();
  }

  /** Prevents further commands from starting. */
  void close() {
    isClosing = true;
  }

  boolean isClosing() {
    return isClosing;
  }
}
