package aitta.server.frontend.http.object;

import aitta.api.Problem;
import aitta.api.wire.BatchResponse;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.request.BodyReader;
import aitta.server.frontend.http.request.JsonBodies;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.frontend.http.syntax.Query;
import aitta.server.store.Store;
import aitta.server.support.metrics.RefusalCause;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * Handles {@code POST /v1/batch}, which executes several operations in one request, either
 * independently or atomically.
 */
public record BatchHandlers(
    Store store, HttpServerSettings settings, BodyReader bodies, FieldHandlers fields) {
  private static final int USUAL_MAX_BYTES = 16 << 20;

  /** The room in a batch for everything but its largest value. */
  private static final int METADATA_BYTES = 1 << 20;

  /**
   * If a batch has no explicit timeout, its timeout grows by the default request timeout for every
   * this many operations. On a cold JVM, each operation takes several milliseconds of CPU time.
   */
  private static final int OPERATIONS_PER_TIMEOUT = 100;

  /**
   * Returns the maximum size of a batch request body, and of its response, in bytes. It always has
   * room for one value of the maximum size in base64.
   */
  public static int maxBytes(HttpServerSettings settings) {
    return Math.max(USUAL_MAX_BYTES, (settings.maxValueBytes() + 2) / 3 * 4 + METADATA_BYTES);
  }

  public CompletionStage<HttpResponse> handle(ApiCall call) throws Refusal {
    Query query = call.query(BatchRequests.PARAMETERS);
    RequestOptions options = RequestOptions.of(query, settings.replicas());
    BatchRequests requests = new BatchRequests(store, settings, options, fields);
    Duration timeout = query.timeout();
    boolean isAtomic = query.flag("atomic", false);
    if (call.ifMatch() != null || call.ifNoneMatch() != null) {
      throw Refusal.invalid(
          "headers If-Match and If-None-Match do not apply to a batch; set ifMatch or ifNoneMatch"
              + " on each operation instead");
    }
    JsonBodies.checkType(call);
    return bodies.readThen(
        call, maxBytes(settings), body -> run(call, requests, timeout, isAtomic, body));
  }

  private CompletionStage<HttpResponse> run(
      ApiCall call,
      BatchRequests requests,
      @Nullable Duration wanted,
      boolean isAtomic,
      byte[] body)
      throws Refusal {
    List<BatchItem> operations =
        IdempotencyKey.forEach(call.idempotencyKey(), BatchParser.parse(body));
    Duration timeout = wanted == null ? scaledDefaultTimeout(operations.size()) : wanted;
    if (isAtomic) {
      return new AtomicBatch(call, requests).run(operations, timeout);
    }
    BatchRun batch = new BatchRun(call, requests, bodies.memory(), operations, timeout);
    return batch
        .start()
        .thenApply(BatchHandlers::response)
        .whenComplete((answer, failure) -> batch.end());
  }

  /** In the metrics, the first refused operation makes the batch count as refused. */
  private static HttpResponse response(BatchResponse batch) {
    HttpResponse response = Responses.ok(batch);
    for (BatchResponse.Result result : batch.results()) {
      Problem problem = result.problem();
      if (problem != null && RefusalCause.of(problem) != null) {
        return Problems.countedAs(problem, response);
      }
    }
    return response;
  }

  private Duration scaledDefaultTimeout(int operations) {
    Duration usual =
        settings.defaultTimeout().multipliedBy(1 + operations / OPERATIONS_PER_TIMEOUT);
    return usual.compareTo(HttpServerSettings.MAX_TIMEOUT) < 0
        ? usual
        : HttpServerSettings.MAX_TIMEOUT;
  }
}
