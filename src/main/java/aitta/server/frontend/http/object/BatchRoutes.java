package aitta.server.frontend.http.object;

import aitta.server.frontend.http.message.AnswerBuilder;
import aitta.server.frontend.http.message.ApiCall;
import aitta.server.frontend.http.message.BackendCall;
import aitta.server.frontend.http.message.BatchItem;
import aitta.server.frontend.http.message.BodyReader;
import aitta.server.frontend.http.message.EdgeSettings;
import aitta.server.frontend.http.message.JsonBodies;
import aitta.server.frontend.http.message.Query;
import aitta.server.frontend.http.message.Refusal;
import aitta.server.store.Store;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * {@code POST /v1/batch}: several operations in one request, each by itself or all together.
 *
 * @param clock wall clock, ms since 1970
 */
public record BatchRoutes(
    Store backend,
    EdgeSettings settings,
    BodyReader bodies,
    BackendCall backendCall,
    FieldRoutes fields,
    LongSupplier clock) {
  /** Longest body and longest answer, in bytes. */
  public static final int MAX_BYTES = 16 * 1024 * 1024;

  /**
   * Operations for which a batch that names no timeout gets the default once more. The first ones
   * after a start take some ms of processor time each.
   */
  private static final int OPERATIONS_A_TIMEOUT = 100;

  public CompletionStage<HttpResponse> answer(ApiCall call) throws Refusal {
    Query query = call.query(BatchRequests.PARAMETERS);
    RequestOptions options = RequestOptions.of(query, settings.replicas());
    BatchRequests requests = new BatchRequests(backend, settings, options, fields, clock);
    Duration timeout = query.timeout(null);
    boolean isAtomic = query.flag("atomic", false);
    if (call.ifMatch() != null || call.ifNoneMatch() != null) {
      throw Refusal.invalid(
          "headers If-Match and If-None-Match do not apply to a batch; set ifMatch or ifNoneMatch"
              + " on each operation instead");
    }
    JsonBodies.checkType(call);
    backendCall.inFlight().checkRoom();
    return bodies.with(call, MAX_BYTES, body -> run(call, requests, timeout, isAtomic, body));
  }

  private CompletionStage<HttpResponse> run(
      ApiCall call, BatchRequests requests, Duration wanted, boolean isAtomic, byte[] body)
      throws Refusal {
    long nanos = System.nanoTime();
    List<BatchItem> operations =
        IdempotencyKey.forEach(call.idempotencyKey(), BatchParser.parse(body));
    Duration timeout = wanted == null ? usualTimeout(operations.size()) : wanted;
    if (isAtomic) {
      return new AtomicBatch(call, requests, backendCall).run(operations, timeout);
    }
    long deadlineNanos = nanos + timeout.toNanos();
    BatchRun batch =
        new BatchRun(call, requests, backendCall, operations, deadlineNanos, MAX_BYTES);
    return batch
        .start()
        .thenApply(AnswerBuilder::ok)
        .whenComplete((answer, failure) -> batch.end());
  }

  private Duration usualTimeout(int operations) {
    Duration usual = settings.defaultTimeout().multipliedBy(1 + operations / OPERATIONS_A_TIMEOUT);
    return usual.compareTo(EdgeSettings.MAX_TIMEOUT) < 0 ? usual : EdgeSettings.MAX_TIMEOUT;
  }
}
