package aitta.server.store.listing;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Runs a step for each of many items, a few at a time. */
final class Lanes {
  private static final int AT_ONCE = 16;

  private Lanes() {}

  /** Each lane takes every n-th item. */
  static <T> CompletionStage<Void> each(List<T> items, Function<T, CompletionStage<Void>> step) {
    List<CompletableFuture<Void>> lanes = new ArrayList<>();
    for (int lane = 0; lane < Math.min(AT_ONCE, items.size()); lane++) {
      CompletionStage<Void> chain = CompletableFuture.completedFuture(null);
      for (int i = lane; i < items.size(); i += AT_ONCE) {
        T item = items.get(i);
        chain = chain.thenCompose(done -> step.apply(item));
      }
      lanes.add(chain.toCompletableFuture());
    }
    return CompletableFuture.allOf(lanes.toArray(CompletableFuture[]::new));
  }
}
