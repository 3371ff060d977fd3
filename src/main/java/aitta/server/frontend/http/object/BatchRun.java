package aitta.server.frontend.http.object;

import aitta.api.BatchAnswer;
import aitta.api.FieldPage;
import aitta.api.Problem;
import aitta.api.SiblingList;
import aitta.core.model.Key;
import aitta.core.model.Token;
import aitta.core.quorum.Outcome;
import aitta.server.cluster.request.Caller;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.frontend.http.limit.InFlightRequests;
import aitta.server.frontend.http.limit.StoreCall;
import aitta.server.frontend.http.request.AccessGuard;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.store.Store;
import aitta.server.support.concurrent.Stages;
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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Runs a batch: many operations at a time, sorted by range so that they share messages and disk
 * writes. Operations on the same key run in the order of the batch. Different fields of an object
 * run concurrently, unless the batch also has an operation on the whole object.
 */
final class BatchRun {
  /** Operations run at a time on a busy node. */
  private static final int MIN_AT_ONCE = 32;

  /** Part of the free room for requests that one batch takes; the rest is for other clients. */
  private static final int SHARE = 8;

  /** Approximate size of an entry in JSON without its value. */
  private static final int FRAME = 320;

  /** Size up to which a result is always kept, such as the sum of an addition. */
  private static final int SMALL = 1024;

  /**
   * A well-formed operation that can be sent to the store.
   *
   * @param line key whose operations are carried out in order
   * @param token position of the key on the ring, which depends on the kind of bucket
   */
  private record Step(int index, BatchItem operation, Key key, Key line, Token token) {}

  private final ApiCall call;
  private final BatchRequests requests;
  private final StoreCall storeCall;
  private final long deadlineNanos;
  private final long maxAnswerBytes;
  private final BatchAnswer.Result[] results;
  private final InFlightRequests.Room room; // for the results, until the answer is made

  // Guarded by this
  private final LinkedList<Step> ready = new LinkedList<>();
  private final Map<Key, Deque<Step>> waiting = new HashMap<>();
  private final CompletableFuture<BatchAnswer> answer = new CompletableFuture<>();
  private long answerBytes;
  private int left;

  BatchRun(
      ApiCall call,
      BatchRequests requests,
      StoreCall storeCall,
      List<BatchItem> operations,
      long deadlineNanos,
      long maxAnswerBytes) {
    this.call = call;
    this.requests = requests;
    this.storeCall = storeCall;
    this.deadlineNanos = deadlineNanos;
    this.maxAnswerBytes = maxAnswerBytes;
    this.room = storeCall.inFlight().room();
    this.results = new BatchAnswer.Result[operations.size()];
    this.left = operations.size();
    Key[] keys = new Key[results.length]; // null where refused
    for (int i = 0; i < results.length; i++) {
      try {
        Key key = BatchRequests.key(operations.get(i));
        AccessGuard.admitOperation(call, operations.get(i).requiredRole(), key.bucket());
        keys[i] = key;
      } catch (Refusal refusal) {
        keep(i, BatchAnswer.Result.of(refusal.problem()));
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
    Deque<Step> others = waiting.get(step.line());
    if (others == null) {
      waiting.put(step.line(), new ArrayDeque<>());
      ready.add(step);
    } else {
      others.add(step);
    }
  }

  CompletableFuture<BatchAnswer> start() {
    if (results.length == 0) {
      answer.complete(new BatchAnswer(List.of()));
    }
    int atOnce = Math.max(MIN_AT_ONCE, storeCall.inFlight().free() / SHARE);
    ready.sort(Comparator.comparing(Step::token));
    IntStream.range(0, atOnce).forEach(i -> goOn());
    return answer;
  }

  /** Runs operations until one has to be waited for, then goes on when that one ends. */
  private void goOn() {
    for (Step step = next(); step != null; step = next()) {
      Step asked = step;
      CompletableFuture<BatchAnswer.Result> result = ask(asked);
      if (!result.isDone()) {
        result.whenComplete(
            (done, failure) -> {
              ended(asked, done, failure);
              goOn();
            });
        return;
      }
      result.whenComplete((done, failure) -> ended(asked, done, failure));
    }
  }

  private synchronized Step next() {
    return ready.poll();
  }

  private CompletableFuture<BatchAnswer.Result> ask(Step step) {
    Duration time = Duration.ofNanos(deadlineNanos - System.nanoTime());
    if (time.compareTo(HttpServerSettings.MIN_TIMEOUT) < 0) {
      return CompletableFuture.completedFuture(BatchAnswer.Result.of(tooLate()));
    }
    try {
      Function<Caller, CompletionStage<Outcome>> request =
          requests.of(step.operation(), step.key(), time);
      return storeCall
          .run(time, () -> request.apply(call.caller()), outcome -> result(step, outcome))
          .toCompletableFuture();
    } catch (Refusal | RuntimeException failure) { // a defect must not hold up the others
      return CompletableFuture.failedFuture(failure);
    }
  }

  private static Problem tooLate() {
    return Problem.quorumNotMet(
        1, 0, "the batch timed out before this operation began; nothing was done");
  }

  private BatchAnswer.Result result(Step step, Outcome outcome) {
    Store store = requests.store();
    BucketProperties bucket = store.properties(step.key().bucket());
    return new ObjectResponses(step.key(), bucket, store.tokens(), requests.clock())
        .toOperation(outcome, step.operation().kind());
  }

  private synchronized void ended(Step step, BatchAnswer.Result result, Throwable failure) {
    Deque<Step> others = waiting.get(step.line());
    if (!others.isEmpty()) {
      ready.addFirst(others.poll());
    }
    keep(step.index(), failure == null ? result : failed(step, failure));
  }

  private static BatchAnswer.Result failed(Step step, Throwable failure) {
    Throwable cause = Stages.cause(failure);
    Refusal refusal =
        cause instanceof Refusal known
            ? known
            : Problems.internal("batch " + step.operation().kind() + " " + step.key(), cause);
    return BatchAnswer.Result.of(refusal.problem());
  }

  /**
   * Keeps a result. A value that does not fit into the answer is left out; the outcome of a write
   * is always kept.
   */
  private synchronized void keep(int index, BatchAnswer.Result result) {
    long size = size(result);
    boolean shows = result.value() != null || result.siblings() != null || result.fields() != null;
    BatchAnswer.Result kept = result;
    if (shows && answerBytes + size > maxAnswerBytes) {
      kept = BatchAnswer.Result.of(noRoom());
      size = size(kept);
    } else if (shows && size > SMALL) {
      try {
        room.grow(size);
      } catch (Refusal noMemory) {
        kept = BatchAnswer.Result.of(noMemory.problem());
        size = size(kept);
      }
    } else {
      room.hold(size);
    }
    answerBytes += size;
    results[index] = kept;
    if (--left == 0) {
      answer.complete(new BatchAnswer(Arrays.asList(results)));
    }
  }

  /** Returns the memory of the results, once the answer is made. */
  void end() {
    room.giveBack();
  }

  private Problem noRoom() {
    return Problem.valueTooLarge(
        maxAnswerBytes,
        "with this value the answer would exceed "
            + maxAnswerBytes
            + " bytes; get it in another batch, or alone");
  }

  /** Approximate size in JSON; never too small for large results. */
  static long size(BatchAnswer.Result result) {
    long size = FRAME + base64(result.value()) + length(result.context());
    size += length(result.contentType()) + length(result.contentEncoding());
    size += size(result.siblings());
    if (result.fields() != null) {
      for (FieldPage.Field field : result.fields()) {
        size += FRAME + length(field.field()) + base64(field.value());
        size += length(field.contentType()) + length(field.contentEncoding());
      }
    }
    return size + (result.problem() == null ? 0 : length(result.problem().detail()));
  }

  private static long size(List<SiblingList.Sibling> siblings) {
    long size = 0;
    if (siblings != null) {
      for (SiblingList.Sibling sibling : siblings) {
        size += FRAME + base64(sibling.value());
        size += length(sibling.contentType()) + length(sibling.contentEncoding());
      }
    }
    return size;
  }

  private static long base64(byte[] value) {
    return value == null ? 0 : (value.length + 2) / 3 * 4L;
  }

  private static int length(String text) {
    return text == null ? 0 : text.length();
  }
}
