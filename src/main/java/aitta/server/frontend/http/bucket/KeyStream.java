package aitta.server.frontend.http.bucket;

import aitta.api.ProblemType;
import aitta.core.quorum.ListOutcome;
import aitta.core.quorum.ListRequest;
import aitta.server.frontend.http.limit.InFlightRequests;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.support.concurrent.Stages;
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
 * Streams a listing as lines. Fetches the next page once the client has taken the one before. A
 * page that fails is retried for a while; then the connection is cut, so that an incomplete listing
 * cannot be mistaken for a complete one.
 */
final class KeyStream {
  static final String TYPE = "application/x-ndjson";

  private static final ContentType CONTENT_TYPE = ContentTypes.parse(TYPE);
  private static final int ROWS_AT_ONCE = 1000;
  private static final int BYTES_AT_ONCE = 1024 * 1024;

  /** Bytes that a stream may always hold. */
  private static final int SMALL = 64 * 1024;

  private static final Duration RETRY_AFTER = Duration.ofMillis(500);

  /** Reason for cutting the connection; not shown to the client. */
  static final class CutException extends RuntimeException {

    CutException(String why) {
      super(why, null, false, false);
    }
  }

  private final Function<ListRequest, CompletionStage<ListOutcome>> pages;
  private final ListRequest whole;
  private final Duration stall;
  private final LongSupplier clock;
  private final InFlightRequests.Room room; // for the lines that the client has not taken

  /**
   * @param whole the listing from its beginning; its limit is ignored
   * @param stall longest time without a line
   * @param room for what it holds
   */
  KeyStream(
      Function<ListRequest, CompletionStage<ListOutcome>> pages,
      ListRequest whole,
      Duration stall,
      LongSupplier clock,
      InFlightRequests.Room room) {
    this.room = room;
    this.pages = pages;
    this.whole = whole;
    this.stall = stall;
    this.clock = clock;
  }

  /**
   * The first page decides whether it begins at all.
   *
   * @throws Refusal where the client could not tell a cut from the end
   */
  CompletionStage<HttpResponse> answer(ApiCall call) throws Refusal {
    checkVersion(call, "; pages work as it is");
    return pages
        .apply(from(whole.from()))
        .thenApply(
            outcome ->
                outcome instanceof ListOutcome.Page first
                    ? Responses.answer(
                        200,
                        Responses.headers(),
                        HttpEntities.createChunked(CONTENT_TYPE, lines(first)))
                    : Problems.answer(ListResponses.refusal(outcome)));
  }

  /** Refuses a stream to a client that could not tell a cut from the end. */
  static void checkVersion(ApiCall call, String otherwise) throws Refusal {
    if (call.isHttp10()) {
      throw new Refusal(
          ProblemType.UPGRADE_REQUIRED,
          "a stream needs HTTP/1.1: over HTTP/1.0 one that was cut looks complete. A proxy has"
              + " to be told, as nginx by proxy_http_version 1.1"
              + otherwise,
          RawHeader.create("Upgrade", "HTTP/1.1"));
    }
  }

  private ListRequest from(String row) {
    return new ListRequest(
        whole.show(),
        row,
        whole.to(),
        ROWS_AT_ONCE,
        BYTES_AT_ONCE,
        whole.latest(),
        whole.timeout(),
        whole.r());
  }

  private Source<ByteString, NotUsed> lines(ListOutcome.Page first) {
    Source<ListOutcome.Page, NotUsed> rest =
        first.next() == null
            ? Source.empty()
            : Source.unfoldAsync(
                first.next(),
                row ->
                    row.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : page(row, System.nanoTime())
                            .thenApply(page -> Optional.of(Pair.create(next(page), page))));
    return Source.single(first)
        .concat(rest)
        .map(this::linesOf)
        .filter(lines -> !lines.isEmpty())
        .backpressureTimeout(stall)
        .watchTermination(
            (nothing, sent) -> {
              sent.whenComplete((done, failure) -> room.giveBack());
              return nothing;
            });
  }

  private ByteString linesOf(ListOutcome.Page page) {
    return held(ListResponses.lines(page, whole.show(), clock.getAsLong()), room);
  }

  /** Counts lines that wait for the client, in place of those before, which it has taken. */
  static ByteString held(ByteString lines, InFlightRequests.Room room) {
    room.giveBack();
    if (lines.size() > SMALL) {
      try {
        room.grow(lines.size());
      } catch (Refusal noRoom) {
        throw new CutException("a stream was cut: " + noRoom.getMessage());
      }
    }
    return lines;
  }

  /** Name of the next row; empty at the end, since no row has an empty name. */
  private static String next(ListOutcome.Page page) {
    return page.next() == null ? "" : page.next();
  }

  /** Treats a lack of room on this node as a page to be retried. */
  private static ListOutcome withoutRoom(Throwable failure) {
    Throwable cause = Stages.cause(failure);
    if (cause instanceof Refusal noRoom) {
      return new ListOutcome.Overloaded(noRoom.getMessage());
    }
    throw new CompletionException(cause);
  }

  private CompletionStage<ListOutcome.Page> page(String row, long sinceNanos) {
    return pages
        .apply(from(row))
        .exceptionally(KeyStream::withoutRoom)
        .thenCompose(
            outcome -> {
              if (outcome instanceof ListOutcome.Page page) {
                return CompletableFuture.completedFuture(page);
              }
              if (System.nanoTime() - sinceNanos > stall.toNanos()) {
                return CompletableFuture.failedFuture(
                    new CutException("a listing was cut: " + outcome));
              }
              return CompletableFuture.supplyAsync(
                      () -> row,
                      CompletableFuture.delayedExecutor(
                          RETRY_AFTER.toMillis(), TimeUnit.MILLISECONDS))
                  .thenCompose(again -> page(again, sinceNanos));
            });
  }
}
