package aitta.client.transport;

import aitta.client.error.NoAnswerException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/** Helpers for completion stages. */
public final class CompletionStages {
  private CompletionStages() {}

  /** A stage whose writes can outlast its cancellation. */
  public interface Writing {
    /** Returns a stage that completes when all calls so far are {@link PendingCall#settled}. */
    CompletableFuture<?> settled();
  }

  /**
   * Composes a stage with {@code done} if it succeeds, or with {@code failed} if it fails. The
   * failure is unwrapped from its {@code CompletionException}.
   */
  public static <T, U> CompletionStage<U> composed(
      CompletionStage<T> stage,
      Function<T, CompletionStage<U>> done,
      Function<Throwable, CompletionStage<U>> failed) {
    return stage
        .handle((result, failure) ->
            failure == null ? done.apply(result) : failed.apply(unwrapped(failure)))
        .thenCompose(next -> next);
  }

  /**
   * Blocks until the stage completes. There is no timeout, so the stage must enforce its own
   * deadline.
   *
   * @throws NoAnswerException if this thread is interrupted. The stage is then cancelled, its
   *     abandoned writes are awaited, and the interrupt flag stays set.
   */
  public static <T> T await(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get();
    } catch (InterruptedException e) {
      stage.toCompletableFuture().cancel(true);
      if (stage instanceof Writing writing) {
        writing.settled().join();
      }
      Thread.currentThread().interrupt();
      throw new NoAnswerException("interrupted while waiting for a response", true, e);
    } catch (ExecutionException e) {
      Throwable failure = unwrapped(Objects.requireNonNull(e.getCause()));
      if (failure instanceof RuntimeException known) {
        // The exception was created on another thread; add the stack trace of the caller.
        known.addSuppressed(new CalledFrom());
        throw known;
      }
      if (failure instanceof Error error) {
        throw error;
      }
      throw new NoAnswerException("the call failed: " + failure, true, failure);
    }
  }

  /** Returns the failure that a {@link CompletionException} wraps, or else the argument. */
  public static Throwable unwrapped(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  /** Carries the stack trace of the thread that waited for a failed call. */
  private static final class CalledFrom extends Exception {

    CalledFrom() {
      super("the call was made here");
    }
  }
}
