package aitta.server.frontend.http.request;

import aitta.server.frontend.http.limit.BodyMemory;
import aitta.server.frontend.http.limit.BodyPace;
import aitta.server.frontend.http.limit.BodySink;
import aitta.server.frontend.http.limit.UnreadBody;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.support.memory.Permit;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RequestEntity;
import org.apache.pekko.http.javadsl.model.ResponseEntity;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Reads request bodies, and discards a body that the request's handler has not read.
 *
 * @param pace the limits on how slowly a body may arrive
 */
public record BodyReader(
    Materializer materializer, BodyMemory memory, BodyPace.Limits pace, LongSupplier nanos) {
  /** Handles a request once its whole body has arrived. */
  public interface BodyHandler<T> {
    CompletionStage<HttpResponse> answer(T body) throws Refusal;
  }

  /** Creates a reader with the stall timeout and the minimum upload rate from the settings. */
  public static BodyReader of(
      Materializer materializer, BodyMemory memory, HttpServerSettings settings) {
    BodyPace.Limits pace =
        new BodyPace.Limits(settings.bodyStall(), settings.minBodyRate(), settings.timeLimits());
    return new BodyReader(materializer, memory, pace, settings.nanos());
  }

  /**
   * Reads the request body and passes it to {@code use}. Memory is reserved once the body arrives
   * and released when the response is ready.
   *
   * @param limit the maximum body size in bytes
   * @return the response; the stage fails with a {@link Refusal} if the body is too large, too slow
   *     or truncated
   * @throws Refusal if the Content-Length exceeds the limit, or there is no memory to borrow
   */
  public CompletionStage<HttpResponse> readThen(ApiCall call, int limit, BodyHandler<byte[]> use)
      throws Refusal {
    RequestEntity entity = call.request().entity();
    long length = announced(entity);
    if (length > limit) {
      throw BodySink.tooLarge(limit);
    }
    Permit room = memory.forRequest(call.tenant());
    // A strict body has arrived together with the headers, so it is small.
    if (entity.isStrict() && !room.tryOverdraw(length)) {
      throw BodyMemory.exhausted();
    }
    Runnable endUpload = entity.isStrict() ? () -> {} : call.client().beginTransfer()::end;
    return read(call, entity, limit, room)
        .thenCompose(body -> {
          // Once a short body has arrived, a stop treats its request like any other.
          if (body.length <= UnreadBody.SHORT_BODY_BYTES) {
            endUpload.run();
          }
          return answer(call, use, body);
        })
        .whenComplete((answer, failure) -> {
          endUpload.run();
          room.release();
        });
  }

  /** Like {@link #readThen}, for a body that must be one JSON object. */
  public CompletionStage<HttpResponse> readJson(ApiCall call, int limit, BodyHandler<JsonNode> use)
      throws Refusal {
    JsonBodies.checkType(call);
    return readThen(call, limit, bytes -> use.answer(JsonBodies.object(bytes)));
  }

  private static CompletionStage<HttpResponse> answer(
      ApiCall call, BodyHandler<byte[]> use, byte[] body) {
    try {
      AccessGuard.readmit(call);
      return use.answer(body);
    } catch (Refusal refusal) {
      return CompletableFuture.failedStage(refusal);
    }
  }

  private CompletionStage<byte[]> read(ApiCall call, RequestEntity entity, int limit, Permit room) {
    if (entity instanceof HttpEntity.Strict strict) {
      return CompletableFuture.completedFuture(call.received(strict.getData().toArray()));
    }
    call.releaseSlot(); // A slow upload must not hold an admission slot.
    call.client().setAwaiting(room, true);
    return run(call, new BodySink(announced(entity), limit, pace, room, nanos))
        .result()
        .whenComplete((body, failure) -> call.client().setAwaiting(room, false))
        .thenCompose(body -> readmit(call, call.received(body)));
  }

  private static CompletionStage<byte[]> readmit(ApiCall call, byte[] body) {
    return call.regainSlot()
        .thenCompose(mayRun ->
            mayRun
                ? CompletableFuture.completedStage(body)
                : CompletableFuture.failedStage(call.notAdmitted()));
  }

  private static long announced(RequestEntity entity) {
    return entity.getContentLengthOption().orElse(-1);
  }

  private BodySink run(ApiCall call, BodySink sink) {
    call.readBy(sink);
    call.request().entity().getDataBytes().runWith(Sink.fromGraph(sink), materializer);
    return sink;
  }

  /**
   * Checks a request to an endpoint that takes no body. A short body is ignored, and a long
   * Content-Length is refused with 413.
   */
  public static void expectNone(ApiCall call) throws Refusal {
    if (announced(call.request().entity()) > UnreadBody.SHORT_BODY_BYTES) {
      throw BodySink.tooLarge(UnreadBody.SHORT_BODY_BYTES);
    }
  }

  /**
   * Ensures that the client can read the response even if it is still sending the request body. A
   * short unread body is drained first, which keeps the connection usable. If the unread body is
   * long, the connection closes once the client has had time to finish sending.
   */
  public CompletionStage<HttpResponse> drainUnread(ApiCall call, HttpResponse answer) {
    BodySink sink = call.bodySink();
    if (call.request().entity().isStrict() || sink == null && call.awaitsContinue()) {
      return CompletableFuture.completedFuture(answer);
    }
    if (sink != null) {
      boolean given = sink.result().isCompletedExceptionally();
      return CompletableFuture.completedFuture(given ? lingering(answer, sink.rest()) : answer);
    }
    long length = announced(call.request().entity());
    UnreadBody rest = run(call, BodySink.discarding(length, pace)).rest();
    if (length > UnreadBody.SHORT_BODY_BYTES) {
      return CompletableFuture.completedFuture(lingering(answer, rest));
    }
    return rest.endedShortly().thenApply(ended -> ended ? answer : lingering(answer, rest));
  }

  /**
   * Returns a response whose bytes are all sent immediately, but which keeps the connection open
   * until the rest of the request body has been drained.
   */
  private static HttpResponse lingering(HttpResponse answer, UnreadBody rest) {
    if (!(answer.entity() instanceof HttpEntity.Strict strict) || strict.getData().isEmpty()) {
      return answer;
    }
    Source<ByteString, ?> nothing =
        Source.completionStageSource(rest.finished().thenApply(over -> Source.<ByteString>empty()));
    Source<ByteString, ?> bytes = Source.single(strict.getData()).concat(nothing);
    ResponseEntity entity =
        HttpEntities.create(strict.getContentType(), strict.getData().size(), bytes);
    return answer.withEntity(entity);
  }
}
