package aitta.server.frontend.http.request;

import aitta.server.frontend.http.limit.BodyPace;
import aitta.server.frontend.http.limit.BodySink;
import aitta.server.frontend.http.limit.InFlightRequests;
import aitta.server.frontend.http.limit.UnreadBody;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.settings.HttpServerSettings;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
 * Reads request bodies, and deals with those that no handler reads.
 *
 * @param pace how slow a body may be
 */
public record BodyReader(
    Materializer materializer, InFlightRequests inFlight, BodyPace.Limits pace) {
  /** Answers a request once its body has come. */
  public interface Use {
    CompletionStage<HttpResponse> answer(byte[] body) throws Refusal;
  }

  /** Reads bodies as slow as the settings allow. */
  public static BodyReader of(
      Materializer materializer, InFlightRequests inFlight, HttpServerSettings settings) {
    BodyPace.Limits pace = new BodyPace.Limits(settings.bodyStall(), settings.minBodyRate());
    return new BodyReader(materializer, inFlight, pace);
  }

  /**
   * Reads the body of a request, and reserves its memory as it comes until the request is answered.
   *
   * @param limit in bytes
   * @param use handles the body
   * @return fails with a {@link Refusal} on a body that is too large, stalls or breaks off
   * @throws Refusal at once where the announced length is too large, or has no room now
   */
  public CompletionStage<HttpResponse> with(ApiCall call, int limit, Use use) throws Refusal {
    RequestEntity entity = call.request().entity();
    long length = announced(entity);
    if (length > limit) {
      throw BodySink.tooLarge(limit);
    }
    InFlightRequests.Room room = inFlight.room();
    if (entity.isStrict()) {
      room.grow(length);
    } else if (!inFlight.hasRoom(Math.max(0, length))) {
      throw InFlightRequests.noRoom();
    }
    return read(call, entity, limit, room)
        .thenCompose(body -> answer(use, body))
        .whenComplete((answer, failure) -> room.giveBack());
  }

  private static CompletionStage<HttpResponse> answer(Use use, byte[] body) {
    try {
      return use.answer(body);
    } catch (Refusal refusal) {
      return CompletableFuture.failedStage(refusal);
    }
  }

  private CompletionStage<byte[]> read(
      ApiCall call, RequestEntity entity, int limit, InFlightRequests.Room room) {
    if (entity instanceof HttpEntity.Strict strict) {
      return CompletableFuture.completedFuture(strict.getData().toArray());
    }
    call.rests(); // its client may take long
    return run(call, BodySink.gathering(announced(entity), limit, pace, room)).result();
  }

  private static long announced(RequestEntity entity) {
    return entity.getContentLengthOption().orElse(-1);
  }

  private BodySink run(ApiCall call, BodySink sink) {
    call.readBy(sink);
    call.request().entity().getDataBytes().runWith(Sink.fromGraph(sink), materializer);
    return sink;
  }

  /** Refuses a request with a long body where none is wanted; short ones are ignored. */
  public static void expectNone(ApiCall call) throws Refusal {
    if (announced(call.request().entity()) > UnreadBody.SHORT) {
      throw BodySink.tooLarge(UnreadBody.SHORT);
    }
  }

  /**
   * Sends an answer so that its client can read it, even if the client is still writing its body. A
   * short unread body is read first; after a longer one the connection ends, once the client has
   * had time to finish.
   */
  public CompletionStage<HttpResponse> settle(ApiCall call, HttpResponse answer) {
    BodySink sink = call.bodySink();
    if (call.request().entity().isStrict() || sink == null && call.awaitsContinue()) {
      return CompletableFuture.completedFuture(answer);
    }
    if (sink != null) {
      boolean given = sink.result().isCompletedExceptionally();
      return CompletableFuture.completedFuture(given ? lingering(answer, sink.rest()) : answer);
    }
    long length = announced(call.request().entity());
    UnreadBody rest = run(call, BodySink.discarding(length)).rest();
    if (length > UnreadBody.SHORT) {
      return CompletableFuture.completedFuture(lingering(answer, rest));
    }
    return rest.endedShortly().thenApply(ended -> ended ? answer : lingering(answer, rest));
  }

  /**
   * Answer that is complete for its reader at once, but keeps the connection open until the rest of
   * the body is read.
   */
  private static HttpResponse lingering(HttpResponse answer, UnreadBody rest) {
    if (!(answer.entity() instanceof HttpEntity.Strict strict) || strict.getData().isEmpty()) {
      return answer;
    }
    Source<ByteString, ?> nothing =
        Source.completionStageSource(rest.over().thenApply(over -> Source.<ByteString>empty()));
    Source<ByteString, ?> bytes = Source.single(strict.getData()).concat(nothing);
    ResponseEntity entity =
        HttpEntities.create(strict.getContentType(), strict.getData().size(), bytes);
    return answer.withEntity(entity);
  }
}
