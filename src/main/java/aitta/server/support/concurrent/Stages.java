package aitta.server.support.concurrent;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Waits for several stages, and finds out why one has failed. */
public final class Stages {
  private Stages() {}

  /** Completes once all have, with their results in order; these may be null. */
  public static <T> CompletableFuture<List<T>> all(Collection<CompletableFuture<T>> stages) {
    return CompletableFuture.allOf(stages.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> stages.stream().map(CompletableFuture::join).toList());
  }

  /** Completes once all have, with those results that are not null, in the order of their keys. */
  public static <K extends Comparable<K>, T> CompletableFuture<Map<K, T>> given(
      Map<K, CompletableFuture<T>> stages) {
    return all(stages.values())
        .thenApply(
            done -> {
              Map<K, T> results = new TreeMap<>();
              stages.forEach((key, stage) -> results.put(key, stage.join()));
              results.values().removeIf(Objects::isNull);
              return results;
            });
  }

  /**
   * Returns a stage whose dependent actions run on the thread that completes it. The stages of
   * Pekko's {@code ask} run them on the common pool instead, which starts a thread for each action
   * on a machine with two cores.
   */
  public static <T> CompletionStage<T> direct(CompletionStage<T> stage) {
    return stage.whenCompleteAsync((value, failure) -> {}, Runnable::run);
  }

  /** Failure of a stage, without what dependent stages wrap around it. */
  public static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? cause(failure.getCause())
        : failure;
  }
}
