package aitta.server.frontend.http.object;

import aitta.api.Problem;
import aitta.api.SiblingList;
import aitta.api.wire.BatchResponse;
import aitta.api.wire.FieldPage;
import aitta.core.model.Key;
import aitta.core.model.Token;
import aitta.core.request.Request;
import aitta.server.cluster.settings.TransferRates;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.http.limit.BodyMemory;
import aitta.server.frontend.http.request.AccessGuard;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.memory.Permit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a non-atomic batch. Operations run concurrently. They are started in the order of their keys
 * on the hash ring, so that operations on the same key range can be sent and written to disk
 * together. Operations on the same key run in batch order. Operations on different fields of an
 * object run concurrently, unless the batch also has an operation on that whole object.
 */
final class BatchRun {
  /** At most this many operations of a batch run or wait for admission. */
  private static final int MAX_CONCURRENCY = 128;

  /**
   * A large batch yields to other requests for a quarter of its timeout, and keeps the rest to
   * finish.
   */
  private static final int YIELDING_DIVISOR = 4;

  /** The approximate size in bytes of one JSON result, excluding its value. */
  private static final int RESULT_OVERHEAD_BYTES = 320;

  /** A result of up to this many bytes is returned even if the memory limit is reached. */
  private static final int SMALL_RESULT_BYTES = 1024;

  /**
   * An authorized operation that is waiting to be submitted to the store.
   *
   * @param orderingKey operations with the same ordering key run serially
   * @param token the key's position on the hash ring, which depends on the bucket's properties
   */
  private record Step(int index, BatchItem operation, Key key, Key orderingKey, Token token) {}

  private final ApiCall call;
  private final AdmissionQueue.Slot slot;
  private final BatchRequests requests;
  private final Duration timeout;
  private final int maxBytes;
  private final CompletableFuture<@Nullable Void> yieldingOver = new CompletableFuture<>();
  private final BatchResponse.Result[] results;
  // Holds the results until the response has been built. They count as part of the request, because
  // the remaining reads may have to wait for the account for replies.
  private final Permit room;

  // The following fields are guarded by this object's monitor.
  private final LinkedList<Step> ready = new LinkedList<>();
  private final Map<Key, Deque<Step>> waiting = new HashMap<>();
  private final CompletableFuture<BatchResponse> response = new CompletableFuture<>();
  private long responseBytes;
  private int left;
  private int running;

  BatchRun(
      ApiCall call,
      BatchRequests requests,
      BodyMemory memory,
      List<BatchItem> operations,
      Duration timeout) {
    this.call = call;
    this.requests = requests;
    this.timeout = timeout;
    this.maxBytes = BatchHandlers.maxBytes(requests.settings());
    this.slot = Objects.requireNonNull(call.slot());
    this.room = memory.forRequest(call.tenant());
    this.results = new BatchResponse.Result[operations.size()];
    this.left = operations.size();
    Key[] keys = new Key[results.length]; // null for an operation that was refused
    for (int i = 0; i < results.length; i++) {
      try {
        Key key = BatchRequests.key(operations.get(i));
        AccessGuard.admitOperation(call, operations.get(i).requiredRole(), key.bucket());
        keys[i] = key;
      } catch (Refusal refusal) {
        recordResult(i, false, BatchResponse.Result.of(refusal.problem()));
      }
    }
    Set<Key> named = new HashSet<>(Arrays.asList(keys));
    for (int i = 0; i < keys.length; i++) {
      if (keys[i] != null) {
        Key object = keys[i].object();
        Key line = named.contains(object) ? object : keys[i];
        Token token = requests.store().properties(object.bucket()).spread().tokenOf(keys[i]);
        add(new Step(i, operations.get(i), keys[i], line, token));
      }
    }
  }

  private void add(Step step) {
    Deque<Step> others = waiting.get(step.orderingKey());
    if (others == null) {
      waiting.put(step.orderingKey(), new ArrayDeque<>());
      ready.add(step);
    } else {
      others.add(step);
    }
  }

  CompletableFuture<BatchResponse> start() {
    if (results.length == 0) {
      response.complete(new BatchResponse(List.of()));
    }
    ready.sort(Comparator.comparing(Step::token));
    if (isBulk()) {
      long leftNanos = timeout.toNanos() / YIELDING_DIVISOR - slot.ageNanos();
      yieldingOver.completeOnTimeout(null, leftNanos, TimeUnit.NANOSECONDS).thenRun(this::runReady);
    }
    runReady();
    return response;
  }

  private boolean isBulk() {
    return results.length > TransferRates.MIN_BULK_CONCURRENCY;
  }

  /**
   * Starts all operations that may run now. Those that complete synchronously cause no recursion.
   */
  private void runReady() {
    for (Step step = next(); step != null; step = next()) {
      Step submitted = step;
      CompletableFuture<BatchResponse.Result> result = submit(submitted);
      boolean isAsynchronous = !result.isDone();
      result.whenComplete((done, failure) -> {
        completed(submitted, done, failure);
        if (isAsynchronous) {
          runReady();
        }
      });
    }
  }

  private synchronized @Nullable Step next() {
    boolean isYielding = isBulk() && !yieldingOver.isDone();
    int limit = isYielding ? requests.store().bulkConcurrency() : MAX_CONCURRENCY;
    if (ready.isEmpty() || running >= Math.min(limit, MAX_CONCURRENCY)) {
      return null;
    }
    running++;
    return ready.poll();
  }

  private CompletableFuture<BatchResponse.Result> submit(Step step) {
    Duration timeLeft = call.remainderOf(timeout);
    if (timeLeft.isZero()) {
      return CompletableFuture.completedFuture(BatchResponse.Result.of(tooLate()));
    }
    try {
      Request request = requests.request(step.operation(), step.key(), timeout);
      return call.runPart(
              own -> own.forPart(request.writtenBytes(), timeLeft),
              () -> run(step, request),
              BatchRun::size)
          .toCompletableFuture();
      // A bug in one operation must not block the others.
    } catch (Refusal | RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  private CompletionStage<BatchResponse.Result> run(Step step, Request request) {
    try {
      AccessGuard.readmit(call);
    } catch (Refusal refusal) {
      return CompletableFuture.failedStage(refusal);
    }
    return requests
        .submit(request, isBulk() ? call.scope().inBulk() : call.scope())
        .thenApply(outcome -> requests.result(step.operation(), step.key(), outcome));
  }

  private static Problem tooLate() {
    return Problem.quorumNotMet(
        1, 0, "the batch timed out before this operation began; nothing was done");
  }

  private synchronized void completed(
      Step step, BatchResponse.Result result, @Nullable Throwable failure) {
    running--;
    Deque<Step> others = Objects.requireNonNull(waiting.get(step.orderingKey()));
    if (!others.isEmpty()) {
      ready.addFirst(others.poll());
    }
    boolean isRead = step.operation().kind() == BatchItem.Kind.GET;
    recordResult(step.index(), isRead, failure == null ? result : failed(step, failure));
  }

  private static BatchResponse.Result failed(Step step, Throwable failure) {
    Throwable cause = Stages.cause(failure);
    Refusal refusal =
        cause instanceof Refusal known
            ? known
            : Problems.internal("batch " + step.operation().kind() + " " + step.key(), cause);
    return BatchResponse.Result.of(refusal.problem());
  }

  /**
   * Records the result of one operation. The result of a read is replaced with an error if its
   * value would exceed the response size limit or the memory limit. The result of a write is small
   * and is always kept, because an error would claim that nothing was done.
   */
  private synchronized void recordResult(int index, boolean isRead, BatchResponse.Result result) {
    long size = size(result);
    boolean shows =
        isRead && (result.value() != null || result.siblings() != null || result.fields() != null);
    BatchResponse.Result kept = result;
    if (shows && responseBytes + size > maxBytes) {
      kept = BatchResponse.Result.of(responseTooLarge());
      size = size(kept);
    } else if (shows && size > SMALL_RESULT_BYTES) {
      if (!room.tryOverdraw(size)) {
        kept = BatchResponse.Result.of(BodyMemory.exhausted().problem());
        size = size(kept);
      }
    } else {
      room.adjust(size);
    }
    responseBytes += size;
    results[index] = kept;
    if (--left == 0) {
      response.complete(new BatchResponse(Arrays.asList(results)));
    }
  }

  /** Releases the memory reserved for the results. Called after the response has been built. */
  void end() {
    yieldingOver.complete(null); // cancels the timer
    room.release();
  }

  private Problem responseTooLarge() {
    return Problem.valueTooLarge(
        maxBytes,
        "this value would make the batch response exceed "
            + maxBytes
            + " bytes; read it in a separate request");
  }

  /**
   * Estimates the JSON size of a result in bytes. For a large result, the estimate is an upper
   * bound.
   */
  private static long size(BatchResponse.Result result) {
    long size = RESULT_OVERHEAD_BYTES + base64(result.value()) + length(result.context());
    size += length(result.contentType()) + length(result.contentEncoding());
    if (result.siblings() != null) {
      for (SiblingList.Sibling sibling : result.siblings()) {
        size += RESULT_OVERHEAD_BYTES + base64(sibling.value());
        size += length(sibling.contentType()) + length(sibling.contentEncoding());
      }
    }
    if (result.fields() != null) {
      for (FieldPage.Field field : result.fields()) {
        size += RESULT_OVERHEAD_BYTES + length(field.field()) + base64(field.value());
        size += length(field.contentType()) + length(field.contentEncoding());
      }
    }
    return size + (result.problem() == null ? 0 : length(result.problem().detail()));
  }

  private static long base64(byte @Nullable [] value) {
    return value == null ? 0 : (value.length + 2) / 3 * 4L;
  }

  private static int length(@Nullable String text) {
    return text == null ? 0 : text.length();
  }
}
