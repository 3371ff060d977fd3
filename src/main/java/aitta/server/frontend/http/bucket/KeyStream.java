package aitta.server.frontend.http.bucket;

import aitta.api.ProblemType;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.server.frontend.connection.ClientConnection;
import aitta.server.frontend.http.limit.BodyMemory;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.memory.Permit;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Streams a key listing as newline-delimited JSON. The next page is fetched only after the client
 * has consumed the previous one. A failed page is retried until the stall timeout; then the
 * connection is aborted, so that the client cannot mistake an incomplete listing for a complete
 * one.
 *
 * @param whole the request for the entire listing; its limit is ignored
 * @param stall how long the stream may make no progress before it is aborted
 * @param room the memory reservation for lines that have not been sent yet; holds the memory for
 *     unsent lines
 */
record KeyStream(
    Function<ListRequest, CompletionStage<ListOutcome>> pages,
    ListRequest whole,
    Duration stall,
    LongSupplier clock,
    Permit room) {
  static final String TYPE = "application/x-ndjson";

  private static final ContentType CONTENT_TYPE = ContentTypes.parse(TYPE);
  private static final int PAGE_ROWS = 1000;
  private static final int PAGE_BYTES = 1024 * 1024;

  /** A chunk of up to this many bytes is not charged to the memory limit. */
  private static final int SMALL = 64 * 1024;

  private static final Duration RETRY_AFTER = Duration.ofMillis(500);

  /** Fails a response stream, which aborts its connection. The client does not see the message. */
  static final class StreamAbortedException extends RuntimeException {

    StreamAbortedException(String why) {
      super(why, null, false, false);
    }
  }

  /**
   * Fetches the first page and starts streaming. If the first page fails, the client receives an
   * error status instead of a stream.
   *
   * @throws Refusal if the client uses HTTP/1.0
   */
  CompletionStage<HttpResponse> answer(ApiCall call) throws Refusal {
    checkVersion(call, ". Paginated listings also work over HTTP/1.0");
    return pages
        .apply(from(whole.from()))
        .thenApply(outcome ->
            outcome instanceof ListOutcome.Page first
                ? Responses.response(
                    200,
                    Responses.headers(),
                    HttpEntities.createChunked(CONTENT_TYPE, lines(first, call)))
                : Problems.response(ListResponses.refusal(outcome)));
  }

  /**
   * Refuses to stream over HTTP/1.0, in which a client cannot distinguish an aborted stream from a
   * complete one.
   *
   * @param otherwise text to append to the error message
   */
  static void checkVersion(ApiCall call, String otherwise) throws Refusal {
    if (call.isHttp10()) {
      throw new Refusal(
          ProblemType.UPGRADE_REQUIRED,
          "streaming requires HTTP/1.1, because an aborted HTTP/1.0 response looks"
              + " complete. If you use a proxy, enable HTTP/1.1 there (nginx:"
              + " proxy_http_version 1.1)"
              + otherwise,
          RawHeader.create("Upgrade", "HTTP/1.1"));
    }
  }

  private ListRequest from(String row) {
    return new ListRequest(
        whole.show(),
        row,
        whole.to(),
        PAGE_ROWS,
        PAGE_BYTES,
        whole.latest(),
        whole.timeout(),
        whole.r());
  }

  private Source<ByteString, NotUsed> lines(ListOutcome.Page first, ApiCall call) {
    Source<ListOutcome.Page, NotUsed> rest =
        Source.unfoldAsync(
            Optional.ofNullable(first.next()),
            row ->
                row.isEmpty()
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : page(row.get(), System.nanoTime())
                        .thenApply(page ->
                            Optional.of(Pair.create(Optional.ofNullable(page.next()), page))));
    return Source.single(first)
        .concat(rest)
        .map(this::linesOf)
        .filter(lines -> !lines.isEmpty())
        .backpressureTimeout(stall)
        .watchTermination((nothing, sent) -> {
          call.client().setAwaiting(room, true);
          ClientConnection.Transfer download = call.client().beginTransfer();
          sent.whenComplete((done, failure) -> {
            download.end();
            call.client().setAwaiting(room, false);
            room.release();
          });
          return nothing;
        });
  }

  private ByteString linesOf(ListOutcome.Page page) {
    return reserve(ListResponses.lines(page, whole.show(), clock.getAsLong()), room);
  }

  /**
   * Reserves memory for the next chunk of a stream. The memory of the previous chunk is released,
   * because the client has consumed that chunk. Aborts the stream if the memory limit is reached.
   */
  static ByteString reserve(ByteString lines, Permit room) {
    room.shrinkTo(0);
    if (lines.size() > SMALL) {
      // A stream cannot be resumed, so it passes the queue and may exceed the account by one chunk.
      if (room.isAccountFull() || !room.tryOverdraw(lines.size())) {
        throw new StreamAbortedException(
            "aborted a streamed response: " + BodyMemory.exhausted().getMessage());
      }
    }
    return lines;
  }

  /**
   * Converts a {@link Refusal}, which means that this node has reached a load limit, into an {@code
   * Overloaded} outcome, so that the page is retried.
   */
  private static ListOutcome asOverloaded(Throwable failure) {
    Throwable cause = Stages.cause(failure);
    if (cause instanceof Refusal noRoom) {
      return new ListOutcome.Overloaded(String.valueOf(noRoom.getMessage()));
    }
    throw new CompletionException(cause);
  }

  private CompletionStage<ListOutcome.Page> page(String row, long sinceNanos) {
    return pages
        .apply(from(row))
        .exceptionally(KeyStream::asOverloaded)
        .thenCompose(outcome -> {
          if (outcome instanceof ListOutcome.Page page) {
            return CompletableFuture.completedFuture(page);
          }
          if (System.nanoTime() - sinceNanos > stall.toNanos()) {
            return CompletableFuture.failedFuture(
                new StreamAbortedException(
                    "aborted a streamed listing after a page failed repeatedly: " + outcome));
          }
          return CompletableFuture.supplyAsync(
                  () -> row,
                  CompletableFuture.delayedExecutor(RETRY_AFTER.toMillis(), TimeUnit.MILLISECONDS))
              .thenCompose(again -> page(again, sinceNanos));
        });
  }
}
