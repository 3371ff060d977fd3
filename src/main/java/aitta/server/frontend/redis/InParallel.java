package aitta.server.frontend.redis;

import aitta.server.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Runs the steps of a command that spans several key ranges or databases, with bounded parallelism.
 */
final class InParallel {
  private static final int AT_ONCE = 64;

  private InParallel() {}

  /** Runs a step for each item, at most 64 at a time, and returns the results in item order. */
  static <T, R> CompletionStage<List<R>> each(List<T> items, Function<T, CompletionStage<R>> step) {
    return from(0, items, step, new ArrayList<>(items.size()));
  }

  private static <T, R> CompletionStage<List<R>> from(
      int start, List<T> items, Function<T, CompletionStage<R>> step, List<R> results) {
    if (start == items.size()) {
      return CompletableFuture.completedStage(results);
    }
    int end = Math.min(items.size(), start + AT_ONCE);
    List<CompletableFuture<R>> running = new ArrayList<>();
    for (T item : items.subList(start, end)) {
      running.add(step.apply(item).toCompletableFuture());
    }
    return Stages.all(running)
        .thenCompose(
            some -> {
              results.addAll(some);
              return from(end, items, step, results);
            });
  }
}
