package aitta.client;

import aitta.api.ProblemType;
import aitta.client.error.AittaException;
import aitta.client.error.PreconditionFailedException;
import aitta.client.error.RefusedException;
import aitta.client.error.StrongBucketRequiredException;
import aitta.client.transport.CompletionStages;
import aitta.client.transport.Dispatcher;
import aitta.client.transport.HttpCall;
import aitta.client.transport.RetryPolicy;
import aitta.core.model.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Sends a batch, and repeats the operations that failed if they may be repeated. */
final class BatchSender {
  private static final int MAX_ROUNDS = 8;

  private final Dispatcher dispatcher;
  private final List<BatchOperation> operations;
  private final BatchOptions options;
  private final BatchResult[] results;
  private final long startNanos = System.nanoTime();
  private final List<String> ids = new ArrayList<>(); // null for an operation without one

  BatchSender(Dispatcher dispatcher, List<BatchOperation> operations, BatchOptions options) {
    this.dispatcher = dispatcher;
    this.operations = List.copyOf(operations);
    this.options = options;
    this.results = new BatchResult[operations.size()];
    operations.forEach(one -> ids.add(one.options().idOfCall()));
  }

  /**
   * Sends the batch.
   *
   * @return results in the order of the operations
   */
  CompletionStage<List<BatchResult>> run() {
    if (operations.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    return round(IntStream.range(0, operations.size()).boxed().toList(), 0);
  }

  private CompletionStage<List<BatchResult>> round(List<Integer> open, int round) {
    List<BatchOperation> sent = open.stream().map(operations::get).toList();
    HttpCall call = BatchCodec.call(sent, open.stream().map(ids::get).toList(), options);
    return CompletionStages.composed(
        dispatcher
            .send(call, left())
            .thenAccept(
                reply -> take(open, BatchCodec.results(call, reply, sent), reply.isRepeated())),
        taken -> repeat(round),
        failure -> {
          if (round == 0 || !(failure instanceof AittaException known)) {
            return CompletableFuture.failedFuture(failure);
          }
          open.forEach(index -> results[index] = failedRepeat(index, known));
          return ended();
        });
  }

  /** Takes the results of a round. A refusal says nothing of the attempts before it. */
  private void take(List<Integer> open, List<BatchResult> answered, boolean isRepeated) {
    for (int i = 0; i < open.size(); i++) {
      int index = open.get(i);
      boolean wasTried =
          isRepeated && !(operations.get(index) instanceof BatchOperation.Get)
              || mayHaveWritten(index);
      results[index] =
          wasTried && answered.get(i) instanceof BatchResult.Failed failed
              ? new BatchResult.Failed(unsure(failed.problem(), ids.get(index) != null))
              : answered.get(i);
    }
  }

  private static RefusedException unsure(RefusedException refused, boolean hasId) {
    if (refused instanceof StrongBucketRequiredException) {
      return refused; // The bucket has refused the earlier attempts for the same reason.
    }
    return refused instanceof PreconditionFailedException failed
        ? new PreconditionFailedException(failed.problem(), failed.etag(), failed.context(), !hasId)
        : new RefusedException(refused.problem(), true);
  }

  private CompletionStage<List<BatchResult>> repeat(int round) {
    List<Integer> again = toRepeat();
    Duration pause = RetryPolicy.pause(round, null, ThreadLocalRandom.current());
    if (again.isEmpty() || round >= MAX_ROUNDS || pause.compareTo(left()) >= 0) {
      return ended();
    }
    return CompletableFuture.supplyAsync(
            () -> again, CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS))
        .thenCompose(ready -> round(ready, round + 1));
  }

  private CompletionStage<List<BatchResult>> ended() {
    return CompletableFuture.completedFuture(List.copyOf(Arrays.asList(results)));
  }

  /**
   * Result of an operation whose repetition failed as a whole: keeps its earlier problem, and may
   * have taken effect if either attempt may.
   */
  private BatchResult failedRepeat(int index, AittaException failure) {
    RefusedException before = ((BatchResult.Failed) results[index]).problem();
    boolean changes = !(operations.get(index) instanceof BatchOperation.Get);
    boolean unsure = before.mayHaveTakenEffect() || changes && failure.mayHaveTakenEffect();
    RefusedException problem = new RefusedException(before.problem(), unsure);
    problem.addSuppressed(failure);
    return new BatchResult.Failed(problem);
  }

  /**
   * Operations to repeat. Skips those followed by a write of the same key that is done, or may be:
   * repeated, they would overwrite it. An object overlaps with each of its fields.
   */
  private List<Integer> toRepeat() {
    List<Integer> again = new ArrayList<>();
    Set<Key> written = new HashSet<>(); // keys written by later operations that are not repeated
    Set<Key> touched = new HashSet<>(); // their objects
    for (int i = results.length - 1; i >= 0; i--) {
      Key key = operations.get(i).key();
      boolean isOutdated =
          key.isPart()
              ? written.contains(key) || written.contains(key.object())
              : touched.contains(key);
      if (mayRepeat(i) && !isOutdated) {
        again.add(i);
      } else if (mayHaveWritten(i)) {
        written.add(key);
        touched.add(key.object());
      }
    }
    Collections.reverse(again);
    return again;
  }

  private boolean mayHaveWritten(int index) {
    boolean reads = operations.get(index) instanceof BatchOperation.Get;
    return results[index] instanceof BatchResult.Done
        || results[index] instanceof BatchResult.Read && !reads
        || results[index] instanceof BatchResult.Failed failed
            && failed.problem().mayHaveTakenEffect();
  }

  private boolean mayRepeat(int index) {
    if (!(results[index] instanceof BatchResult.Failed failed)) {
      return false;
    }
    ProblemType type = failed.problem().type().orElse(null);
    boolean notDone =
        type == ProblemType.OVERLOADED || type == ProblemType.BUSY || type == ProblemType.NOT_READY;
    boolean open = type == ProblemType.QUORUM_NOT_MET;
    return notDone || open && BatchCodec.isRepeatable(operations.get(index));
  }

  private Duration left() {
    Duration left = dispatcher.deadline().minusNanos(System.nanoTime() - startNanos);
    return left.isNegative() ? Duration.ZERO : left;
  }
}
