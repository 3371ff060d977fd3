package aitta.server.frontend.http.bucket;

import aitta.api.Problem;
import aitta.core.feed.FeedCursors;
import aitta.server.frontend.http.limit.BodyMemory;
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
import aitta.server.support.memory.Permit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;

/**
 * Handles {@code /v1/buckets/{bucket}/changes}, which streams the changes of a bucket as they
 * happen. The stream applies backpressure: it fetches more changes only after the client has
 * consumed the previous changes. If a feed cannot continue, its connection is aborted. A stream of
 * server-sent events instead ends normally and asks the browser to reconnect.
 */
public record FeedHandlers(
    Store store, HttpServerSettings settings, BodyMemory memory, OpenFeeds open) {
  /**
   * The idle time after which a feed sends a heartbeat, so that clients and proxies keep the
   * connection open.
   */
  static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(15);

  /** Disables response buffering in nginx, so that each line is forwarded immediately. */
  private static final HttpHeader UNBUFFERED = RawHeader.create("X-Accel-Buffering", "no");

  /** Opens a change feed and responds with a stream of its changes. */
  public CompletionStage<HttpResponse> open(ApiCall call, String bucket) throws Refusal {
    call.reads(bucket);
    FeedFormat form = FeedFormat.of(call.accept());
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
        .follow(request, call.tenant())
        .thenApply(outcome ->
            outcome instanceof FeedOutcome.Opened opened
                ? answer(form, lines(opened.feed(), form, request, cursors, call))
                : Problems.response(refusal(outcome)));
  }

  private static HttpResponse answer(FeedFormat form, Source<ByteString, NotUsed> lines) {
    List<HttpHeader> headers = Responses.headers();
    headers.add(UNBUFFERED);
    return Responses.response(200, headers, HttpEntities.createChunked(form.contentType(), lines));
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
    return BodyMemory.overloaded(((FeedOutcome.Overloaded) outcome).detail());
  }

  private Source<ByteString, NotUsed> lines(
      Feed feed, FeedFormat form, FeedRequest request, FeedCursors cursors, ApiCall call) {
    SharedKillSwitch killSwitch = open.begin(form);
    Permit room = memory.forResponse(call.tenant());
    AtomicBoolean isClosed = new AtomicBoolean();
    Runnable cleanup =
        () -> {
          open.end(killSwitch);
          isClosed.set(true);
          feed.close();
        };
    // This also closes the feed if the connection closes before the stream starts.
    call.client().whenClosed(cleanup);
    call.client().whenInputEnds(call.client()::close);
    Source<ByteString, NotUsed> text =
        Source.unfoldAsync(false, wasLast -> next(feed, wasLast, isClosed, room))
            .map(batch -> KeyStream.reserve(text(batch, form, request, cursors), room))
            .via(killSwitch.flow());
    if (form == FeedFormat.EVENTS) {
      text =
          text.recover(
              new PFBuilder<Throwable, ByteString>()
                  .match(
                      Throwable.class,
                      failure -> Stages.cause(failure) instanceof Feed.CutException,
                      failure -> EventStreams.RETRY)
                  .build());
    }
    return text.keepAlive(HEARTBEAT_INTERVAL, form::heartbeat)
        .backpressureTimeout(settings.streamStall())
        .watchTermination((nothing, sent) -> {
          call.client().setAwaiting(room, true);
          sent.whenComplete((done, failure) -> {
            call.client().runCloseActionNow(cleanup);
            // Release the memory when the stream terminates, not when the connection
            // closes. A batch of changes may still be encoded, and reserve memory, after
            // the connection has closed.
            call.client().setAwaiting(room, false);
            room.release();
          });
          return nothing;
        });
  }

  /**
   * Pulls the next batch of changes, and pairs it with whether it is the last. Closing a feed fails
   * its pending request. The stream then ends normally, because Pekko would log that failure as an
   * error.
   */
  private static CompletionStage<Optional<Pair<Boolean, Feed.Batch>>> next(
      Feed feed, boolean wasLast, AtomicBoolean isClosed, Permit room) {
    room.shrinkTo(0); // An idle feed must not hold the memory of its last batch.
    var end = CompletableFuture.completedFuture(Optional.<Pair<Boolean, Feed.Batch>>empty());
    return wasLast
        ? end
        : feed.next()
            .thenApply(batch -> Optional.of(Pair.create(batch.isLast(), batch)))
            .exceptionallyCompose(
                failure -> isClosed.get() ? end : CompletableFuture.failedFuture(failure));
  }

  private ByteString text(
      Feed.Batch batch, FeedFormat form, FeedRequest request, FeedCursors cursors) {
    ByteStringBuilder text = new ByteStringBuilder();
    long now = store.clusterMillis();
    for (Feed.Line line : batch.lines()) {
      text.append(
          line instanceof Feed.Checkpoint checkpoint
              ? form.cursor(cursors.encode(request.bucket(), checkpoint.cursor()))
              : form.change(
                  FeedFormat.line(((Feed.Change) line).changed(), request.values(), now)));
    }
    return text.result();
  }
}
