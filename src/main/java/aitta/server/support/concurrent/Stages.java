package aitta.server.support.concurrent;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Utility methods for combining {@code CompletionStage}s and unwrapping their failures. */
public final class Stages {
  private Stages() {}

  /**
   * Returns a future that completes when all stages have completed. Its list holds their results in
   * order, including nulls.
   */
  public static <T> CompletableFuture<List<T>> all(Collection<CompletableFuture<T>> stages) {
    return CompletableFuture.allOf(stages.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> stages.stream().map(CompletableFuture::join).toList());
  }

  /**
   * Returns a future that completes when all stages have completed. Its map holds their non-null
   * results, sorted by key.
   */
  public static <K extends Comparable<K>, T> CompletableFuture<Map<K, T>> nonNullResults(
      Map<K, CompletableFuture<T>> stages) {
    return all(stages.values())
        .thenApply(done -> {
          Map<K, T> results = new TreeMap<>();
          stages.forEach((key, stage) -> results.put(key, stage.join()));
          results.values().removeIf(Objects::isNull);
          return results;
        });
  }

  /** Starts a request for each key at once, and returns their {@link #nonNullResults}. */
  public static <K extends Comparable<K>, T> CompletableFuture<Map<K, T>> fanOut(
      Collection<K> keys, Function<K, CompletionStage<T>> request) {
    Map<K, CompletableFuture<T>> stages = new TreeMap<>();
    keys.forEach(key -> stages.put(key, request.apply(key).toCompletableFuture()));
    return nonNullResults(stages);
  }

  /**
   * Returns an equivalent stage whose callbacks run on the completing thread. A stage from Pekko's
   * {@code ask} runs its callbacks on the common fork-join pool instead. On a machine with two
   * cores, that starts a new thread for each callback.
   */
  public static <T> CompletionStage<T> direct(CompletionStage<T> stage) {
    return stage.whenCompleteAsync((value, failure) -> {}, Runnable::run);
  }

  /** Starts asynchronous work. If that throws an exception, the returned stage fails with it. */
  public static <T> CompletionStage<T> start(Supplier<CompletionStage<T>> work) {
    try {
      return Objects.requireNonNull(work.get());
    } catch (RuntimeException e) {
      return CompletableFuture.failedStage(e);
    }
  }

  /**
   * Returns the cause of a stage's failure, without the {@link CompletionException} wrappers that
   * dependent stages add.
   */
  public static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? cause(failure.getCause())
        : failure;
  }
}
