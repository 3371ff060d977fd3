package aitta.server.frontend.http.bucket;

import aitta.api.Problem;
import aitta.core.feed.FeedCursors;
import aitta.server.frontend.http.limit.InFlightRequests;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.request.EventStreams;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.store.Store;
import aitta.server.store.feed.Feed;
import aitta.server.store.feed.FeedOutcome;
import aitta.server.store.feed.FeedRequest;
import aitta.server.support.concurrent.Stages;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;

/**
 * {@code /v1/buckets/{bucket}/changes}: the changes of a bucket, as they happen. The next ones are
 * taken once the client has those before. If a feed cannot continue, its connection is cut; a
 * stream of server-sent events ends with a request to reconnect instead.
 *
 * @param clock wall clock, ms since 1970
 */
public record FeedHandlers(
    Store store,
    HttpServerSettings settings,
    InFlightRequests inFlight,
    OpenFeeds open,
    LongSupplier clock) {
  /** Silence after which a client, and proxies before it, are told that the feed goes on. */
  static final Duration SILENCE = Duration.ofSeconds(15);

  /** Has nginx pass on each line as it comes. */
  private static final HttpHeader UNBUFFERED = RawHeader.create("X-Accel-Buffering", "no");

  /** Opens a feed. */
  public CompletionStage<HttpResponse> open(ApiCall call, String bucket) throws Refusal {
    FeedForm form = FeedForm.of(call.accept());
    KeyStream.checkVersion(call, "");
    FeedCursors cursors = store.feedCursors();
    FeedRequest request =
        new FeedQuery(
                bucket,
                store.properties(bucket),
                store.ranges(),
                cursors,
                settings.defaultTimeout())
            .read(call.query(FeedQuery.PARAMETERS), call.lastEventId());
    if (call.method().equals("HEAD")) {
      return CompletableFuture.completedFuture(answer(form, Source.empty()));
    }
    return store
        .follow(request)
        .thenApply(
            outcome ->
                outcome instanceof FeedOutcome.Opened opened
                    ? answer(form, lines(opened.feed(), form, request, cursors, call))
                    : Problems.answer(refusal(outcome)));
  }

  private static HttpResponse answer(FeedForm form, Source<ByteString, NotUsed> lines) {
    List<HttpHeader> headers = Responses.headers();
    headers.add(UNBUFFERED);
    return Responses.answer(200, headers, HttpEntities.createChunked(form.contentType(), lines));
  }

  private static Refusal refusal(FeedOutcome outcome) {
    if (outcome == FeedOutcome.Expired.INSTANCE) {
      return FeedQuery.expired(
          "the cursor is too old, or the data was rolled back after it was issued");
    }
    if (outcome instanceof FeedOutcome.Incomplete incomplete) {
      return new Refusal(
          Problem.quorumNotMet(
              1, 0, incomplete.detail() + "; a feed needs one owner of every range"));
    }
    return InFlightRequests.overloaded(((FeedOutcome.Overloaded) outcome).detail());
  }

  private Source<ByteString, NotUsed> lines(
      Feed feed, FeedForm form, FeedRequest request, FeedCursors cursors, ApiCall call) {
    SharedKillSwitch cut = open.begin(call, request.bucket());
    InFlightRequests.Room room = inFlight.room();
    Runnable over =
        () -> {
          open.end(cut);
          feed.close();
        };
    call.atEnd(over); // also if the connection ends before the first line
    call.endWithClient();
    Source<ByteString, NotUsed> text =
        Source.unfoldResourceAsync(
                () -> CompletableFuture.completedFuture(new Taker(feed)),
                Taker::next,
                taker -> CompletableFuture.completedFuture(Done.getInstance()))
            .map(news -> KeyStream.held(text(news, form, request, cursors), room));
    if (form == FeedForm.EVENTS) {
      text =
          text.recover(
              new PFBuilder<Throwable, ByteString>()
                  .match(
                      Throwable.class,
                      failure -> Stages.cause(failure) instanceof Feed.CutException,
                      failure -> EventStreams.RETRY)
                  .build());
    }
    return text.keepAlive(SILENCE, form::silence)
        .via(cut.flow())
        .backpressureTimeout(settings.streamStall())
        .watchTermination(
            (nothing, sent) -> {
              sent.whenComplete(
                  (done, failure) -> {
                    call.over(over);
                    room.giveBack(); // not with the connection: news may be encoded after its end
                  });
              return nothing;
            });
  }

  /** Takes what is new until the feed has ended. */
  private static final class Taker {
    private final Feed feed;
    private boolean isOver;

    Taker(Feed feed) {
      this.feed = feed;
    }

    CompletionStage<Optional<Feed.News>> next() {
      return isOver
          ? CompletableFuture.completedFuture(Optional.empty())
          : feed.next()
              .thenApply(
                  news -> {
                    isOver = news.isLast();
                    return Optional.of(news);
                  });
    }
  }

  private ByteString text(Feed.News news, FeedForm form, FeedRequest request, FeedCursors cursors) {
    ByteStringBuilder text = new ByteStringBuilder();
    long now = clock.getAsLong();
    for (Feed.Line line : news.lines()) {
      text.append(
          line instanceof Feed.Mark mark
              ? form.cursor(cursors.encode(request.bucket(), mark.cursor()))
              : form.change(FeedForm.line(((Feed.Change) line).changed(), request.values(), now)));
    }
    return text.result();
  }
}
