package aitta.client;

import aitta.api.ProblemType;
import aitta.client.error.AittaException;
import aitta.client.error.PreconditionFailedException;
import aitta.client.error.QuotaExceededException;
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
import java.util.stream.IntStream;

/**
 * Sends a batch, then resends the failed operations that are safe to retry, until the client's
 * deadline, the retry limit or the retry budget is used up. Each round counts as one retry.
 */
final class BatchSender {
  private static final int MAX_ROUNDS = 8;

  private final Operation<?> batch;
  private final Dispatcher dispatcher;
  private final List<BatchOperation> operations;
  private final BatchOptions options;
  private final BatchResult[] results;
  private final long startNanos;
  // Idempotency keys by operation index; null if the operation has none.
  private final List<String> ids = new ArrayList<>();

  BatchSender(Operation<?> batch, List<BatchOperation> operations, BatchOptions options) {
    this.batch = batch;
    this.dispatcher = batch.dispatcher();
    this.startNanos = dispatcher.nanos();
    this.operations = List.copyOf(operations);
    this.options = options;
    this.results = new BatchResult[operations.size()];
    operations.forEach(one -> ids.add(one.options().idOfCall()));
  }

  /** Sends the batch and returns the results in the order of the operations. */
  CompletionStage<List<BatchResult>> run() {
    if (operations.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    return round(IntStream.range(0, operations.size()).boxed().toList(), 0, Duration.ZERO);
  }

  private CompletionStage<List<BatchResult>> round(
      List<Integer> pending, int round, Duration pause) {
    List<BatchOperation> sent = pending.stream().map(operations::get).toList();
    HttpCall call = BatchCodec.call(sent, pending.stream().map(ids::get).toList(), options);
    return CompletionStages.composed(
        batch
            .send(call, pause, remainingTime().minus(pause))
            .thenAccept(reply ->
                recordResults(pending, BatchCodec.results(call, reply, sent), reply.isRepeated())),
        taken -> repeat(call, round, pending.size()),
        failure -> {
          if (round > 0 && failure instanceof IllegalStateException) {
            return ended(); // The client is closed, so the retry was not sent.
          }
          if (round == 0 || !(failure instanceof AittaException known)) {
            return CompletableFuture.failedFuture(failure);
          }
          pending.forEach(index -> results[index] = failedRetry(index, known));
          return ended();
        });
  }

  /**
   * Records the results of one attempt. A failed write is marked as possibly applied if an earlier
   * attempt may have applied it.
   */
  private void recordResults(
      List<Integer> pending, List<BatchResult> received, boolean isRepeated) {
    for (int i = 0; i < pending.size(); i++) {
      int index = pending.get(i);
      boolean wasTried =
          isRepeated && !(operations.get(index) instanceof BatchOperation.Get)
              || mayHaveWritten(index);
      results[index] =
          wasTried && received.get(i) instanceof BatchResult.Failed failed
              ? new BatchResult.Failed(unsure(failed.problem(), ids.get(index) != null))
              : received.get(i);
    }
  }

  private static RefusedException unsure(RefusedException refused, boolean hasId) {
    if (refused instanceof StrongBucketRequiredException) {
      // An eventual bucket also rejected every earlier attempt, so nothing was applied.
      return refused;
    } else if (refused instanceof QuotaExceededException) {
      return new QuotaExceededException(refused.problem(), true);
    }
    return refused instanceof PreconditionFailedException failed
        ? new PreconditionFailedException(failed.problem(), failed.etag(), failed.context(), !hasId)
        : new RefusedException(refused.problem(), true);
  }

  private CompletionStage<List<BatchResult>> repeat(HttpCall last, int round, int sent) {
    List<Integer> again = operationsToRetry();
    if (round > 0 && again.size() < sent) {
      dispatcher.budget().onSuccess(true);
    }
    Duration pause = RetryPolicy.backoff(round, null, ThreadLocalRandom.current());
    if (!again.isEmpty() && last.needsSerialAttempts()) {
      pause = Collections.max(List.of(pause, batch.timeUntilSettled()));
    }
    if (again.isEmpty()
        || round >= MAX_ROUNDS
        || pause.compareTo(remainingTime()) >= 0
        || !dispatcher.budget().tryRetry()) {
      return ended();
    }
    return round(again, round + 1, pause);
  }

  private CompletionStage<List<BatchResult>> ended() {
    return CompletableFuture.completedFuture(List.copyOf(Arrays.asList(results)));
  }

  /**
   * Returns the result of one operation after the batch request that retried it failed as a whole.
   * The result keeps the operation's earlier error. It is marked as possibly applied if either
   * attempt may have taken effect.
   */
  private BatchResult failedRetry(int index, AittaException failure) {
    RefusedException before = ((BatchResult.Failed) results[index]).problem();
    boolean changes = !(operations.get(index) instanceof BatchOperation.Get);
    boolean unsure = before.mayHaveTakenEffect() || changes && failure.mayHaveTakenEffect();
    RefusedException problem = new RefusedException(before.problem(), unsure);
    problem.addSuppressed(failure);
    return new BatchResult.Failed(problem);
  }

  /**
   * Returns the indexes of the operations to retry. An operation is not retried if a later write to
   * the same key may have been applied, because the retry would overwrite that write. For this
   * rule, a map or set and each of its fields count as the same key.
   */
  private List<Integer> operationsToRetry() {
    List<Integer> again = new ArrayList<>();
    Set<Key> written = new HashSet<>(); // Keys that later operations may have written.
    // The same keys, with each field replaced by its enclosing object.
    Set<Key> writtenObjects = new HashSet<>();
    for (int i = results.length - 1; i >= 0; i--) {
      Key key = operations.get(i).key();
      boolean isOutdated =
          key.isPart()
              ? written.contains(key) || written.contains(key.object())
              : writtenObjects.contains(key);
      if (mayRetry(i) && !isOutdated) {
        again.add(i);
      } else if (mayHaveWritten(i)) {
        written.add(key);
        writtenObjects.add(key.object());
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

  private boolean mayRetry(int index) {
    if (!(results[index] instanceof BatchResult.Failed failed)) {
      return false;
    }
    ProblemType type = failed.problem().type().orElse(null);
    boolean notDone =
        type == ProblemType.OVERLOADED || type == ProblemType.BUSY || type == ProblemType.NOT_READY;
    boolean pending = type == ProblemType.QUORUM_NOT_MET;
    return notDone || pending && BatchCodec.isRepeatable(operations.get(index));
  }

  private Duration remainingTime() {
    Duration remainingTime = dispatcher.deadline().minusNanos(dispatcher.nanos() - startNanos);
    return remainingTime.isNegative() ? Duration.ZERO : remainingTime;
  }
}
