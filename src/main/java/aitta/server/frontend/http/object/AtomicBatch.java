package aitta.server.frontend.http.object;

import aitta.api.Problem;
import aitta.api.wire.BatchResponse;
import aitta.core.model.Key;
import aitta.core.model.Spread;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.frontend.http.request.AccessGuard;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Runs a batch with {@code atomic=true}. The leader of the keys' range applies all operations in
 * one Raft log entry, or none of them. If one operation is invalid or fails, the whole batch is
 * refused and the response gives the index of that operation.
 */
record AtomicBatch(ApiCall call, BatchRequests requests) {
  CompletionStage<HttpResponse> run(List<BatchItem> operations, Duration timeout) throws Refusal {
    if (operations.isEmpty()) {
      return CompletableFuture.completedStage(Responses.ok(new BatchResponse(List.of())));
    }
    List<Request> all = new ArrayList<>(operations.size());
    for (int i = 0; i < operations.size(); i++) {
      try {
        Key key = BatchRequests.key(operations.get(i));
        AccessGuard.admitOperation(call, operations.get(i).requiredRole(), key.bucket());
        checkSameRange(key, all.isEmpty() ? key : all.get(0).key());
        all.add(requests.request(operations.get(i), key, timeout));
      } catch (Refusal refusal) {
        throw refusal.ofOperation(i);
      }
    }
    Store store = requests.store();
    return store
        .submit(new Request.Batch(all, timeout), call.beginTrace(all.get(0).key()))
        .thenApply(outcome -> answer(operations, all, outcome));
  }

  /**
   * Refuses a key unless it is in a strong bucket and is guaranteed to hash to the same range as
   * the first key of the batch.
   */
  private void checkSameRange(Key key, Key first) throws Refusal {
    BucketProperties bucket = requests.store().properties(key.bucket());
    StrongBuckets.require(key, bucket);
    if (!key.bucket().equals(first.bucket())) {
      throw Refusal.invalid(
          String.format(
              "with atomic=true, all keys must be in one bucket, not in '%s' and '%s'",
              first.bucket(), key.bucket()));
    }
    if (bucket.spread() == Spread.BY_TAG
        && Spread.slotOf(key.name()) != Spread.slotOf(first.name())) {
      throw Refusal.invalid(
          String.format(
              "keys %s and %s may hash to different ranges; with atomic=true, give all"
                  + " keys the same hash tag in braces, such as cart{anna} and orders{anna}, or"
                  + " use a bucket with \"together\":true",
              key.encodedName(), first.encodedName()));
    }
  }

  private HttpResponse answer(List<BatchItem> operations, List<Request> all, Outcome outcome) {
    if (outcome instanceof Outcome.BatchRefused one) {
      int index = one.index();
      BatchResponse.Result result =
          requests.result(operations.get(index), all.get(index).key(), one.outcome());
      Problem problem = Objects.requireNonNull(result.problem()).ofOperation(index);
      return ObjectResponses.refused(problem, result.context(), result.etag());
    }
    if (!(outcome instanceof Outcome.BatchDone done)) {
      return Problems.response(OutcomeResponses.refusal(outcome));
    }
    List<BatchResponse.Result> results = new ArrayList<>(all.size());
    for (int i = 0; i < all.size(); i++) {
      results.add(requests.result(operations.get(i), all.get(i).key(), done.outcomes().get(i)));
    }
    return Responses.ok(new BatchResponse(results));
  }
}
