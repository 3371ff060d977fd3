package aitta.server.store.listing;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Runs an asynchronous step for each item of a list, with bounded concurrency. */
final class BoundedConcurrency {
  private static final int MAX_CONCURRENCY = 16;

  private BoundedConcurrency() {}

  /**
   * Runs {@code step} for all items, at most 16 at a time. The items are divided into up to 16
   * chains, and each chain runs its steps serially. The stage completes when all chains have
   * finished.
   */
  static <T> CompletionStage<Void> forEach(List<T> items, Function<T, CompletionStage<Void>> step) {
    List<CompletableFuture<Void>> lanes = new ArrayList<>();
    for (int lane = 0; lane < Math.min(MAX_CONCURRENCY, items.size()); lane++) {
      CompletionStage<Void> chain = CompletableFuture.completedFuture(null);
      for (int i = lane; i < items.size(); i += MAX_CONCURRENCY) {
        T item = items.get(i);
        chain = chain.thenCompose(done -> step.apply(item));
      }
      lanes.add(chain.toCompletableFuture());
    }
    return CompletableFuture.allOf(lanes.toArray(CompletableFuture[]::new));
  }
}
