package aitta.server.http.object;

import aitta.api.BucketProperty;
import aitta.api.ProblemType;
import aitta.core.model.Key;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.version.ClientView;
import aitta.core.version.ObjectLife;
import aitta.core.version.Precondition;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.coordinator.Caller;
import aitta.server.http.backend.Backend;
import aitta.server.http.message.ApiCall;
import aitta.server.http.message.BackendCall;
import aitta.server.http.message.BodyReader;
import aitta.server.http.message.EdgeSettings;
import aitta.server.http.message.InFlightRequests;
import aitta.server.http.message.Problems;
import aitta.server.http.message.Query;
import aitta.server.http.message.Refusal;
import aitta.server.settings.BucketProperties;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * {@code POST /v1/buckets/{bucket}/keys/{key}/touch}: gives the current version a new time to live.
 *
 * <p>Reads the version, then writes its value again on the condition that the version is still
 * current; if another write won, retries with the newer version. A plain overwrite could bring back
 * an old value, and a write with the read's context would leave siblings when two touches race. In
 * strong buckets one request does it all.
 *
 * @param clock wall clock, ms since 1970
 */
public record TouchRoutes(
    Backend backend,
    EdgeSettings settings,
    BackendCall backendCall,
    FieldRoutes fields,
    LongSupplier clock) {
  static final List<String> PARAMETERS = List.of("ttl", "timeout");

  /** Limit on retries, each after another write won. */
  private static final int MAX_ATTEMPTS = 16;

  /** Fields that are read at once to find a live one. */
  private static final int FIELDS = 100;

  /** Answers a touch. */
  public CompletionStage<HttpResponse> answer(ApiCall call) throws Refusal {
    Key key = call.key();
    Query query = call.query(PARAMETERS);
    BucketProperties properties = backend.properties(key.bucket());
    StrongBuckets.require(key, properties);
    Duration ttl =
        query.duration("ttl", BucketProperty.MIN_TTL, BucketProperty.MAX_TTL, properties.ttl());
    if (ttl == null) {
      query.required("ttl"); // reports it missing: the bucket has no default either
    }
    if (call.context() != null || call.ifMatch() != null || call.ifNoneMatch() != null) {
      throw Refusal.invalid("a touch takes neither a context nor a precondition");
    }
    String id = IdempotencyKey.of(call.idempotencyKey(), properties);
    BodyReader.expectNone(call);
    Duration timeout = query.timeout(settings.defaultTimeout());
    Touch touch =
        new Touch(call.caller(), key, properties, ttl, System.nanoTime() + timeout.toNanos());
    return backendCall.run(
        timeout, properties.strong() ? () -> touch.atOnce(id) : touch::begin, Function.identity());
  }

  private final class Touch {
    private final Caller caller;
    private final Key key;
    private final BucketProperties bucket;
    private final Duration ttl;
    private final long deadlineNanos;
    private final ObjectAnswers answers;

    Touch(Caller caller, Key key, BucketProperties bucket, Duration ttl, long deadlineNanos) {
      this.caller = caller;
      this.key = key;
      this.bucket = bucket;
      this.ttl = ttl;
      this.deadlineNanos = deadlineNanos;
      this.answers = new ObjectAnswers(key, bucket, backend.tokens(), clock);
    }

    CompletionStage<HttpResponse> begin() {
      return withObject(
          done -> {
            // An owner may speak of fields that the newest value has replaced.
            boolean hasValue = done.siblings().hasLive(clock.getAsLong());
            return done.hasFields() && !hasValue
                ? fields
                    .firstFields(read(), FIELDS, left(), caller)
                    .thenCompose(found -> touchIfLive(done.siblings(), found))
                : follow(done, done.siblings(), 1);
          });
    }

    /** What a weaker read does not find may be there all the same. */
    private Request.Read read() {
      return new Request.Read(key, ConsistencyLevel.QUORUM, true, left());
    }

    private CompletionStage<HttpResponse> withObject(
        Function<Outcome.ReadDone, CompletionStage<HttpResponse>> then) {
      return backend
          .submit(read(), caller)
          .thenCompose(
              outcome ->
                  outcome instanceof Outcome.ReadDone done
                      ? then.apply(done)
                      : answer(answers.toWrite(outcome, false, null)));
    }

    /**
     * The owner that spoke of fields may have missed their end: a touch would bring them back. If
     * there are none, a value may have replaced them just now.
     */
    private CompletionStage<HttpResponse> touchIfLive(Siblings object, Outcome found) {
      if (!(found instanceof Outcome.PartsRead parts)) {
        return answer(answers.toWrite(found, false, null));
      }
      return parts.page().hasLive(clock.getAsLong())
          ? touchFields(object)
          : withObject(again -> follow(again, again.siblings(), 1));
    }

    private CompletionStage<HttpResponse> touchFields(Siblings object) {
      Request.Write write =
          new Request.Write(
              key,
              Request.Content.present(0).lasting(ttl, clock.getAsLong()),
              new Request.Supersedes.Exactly(ObjectLife.timesToLive(object, clock.getAsLong())),
              null,
              ConsistencyLevel.QUORUM,
              true,
              false,
              left());
      return backend.submit(write, caller).thenApply(ended -> answers.toWrite(ended, false, null));
    }

    /** Has the leader change the end of whatever is there. */
    CompletionStage<HttpResponse> atOnce(String id) {
      Request.Write write =
          new Request.Write(
              key,
              Request.Content.present(0).lasting(ttl, clock.getAsLong()),
              Request.Supersedes.AllKnown.INSTANCE,
              Precondition.SomethingLive.INSTANCE,
              ConsistencyLevel.QUORUM,
              true,
              false,
              left());
      return backend
          .submit(write.withId(id), caller)
          .thenApply(
              outcome ->
                  outcome instanceof Outcome.PreconditionFailed failed
                      ? answers.toTouchOfNothing(outcome, failed.current())
                      : answers.toWrite(outcome, false, null));
    }

    private CompletionStage<HttpResponse> follow(Outcome outcome, Siblings found, int attempt) {
      ClientView view = ClientView.of(found, bucket.latest(), clock.getAsLong());
      if (view == ClientView.Fields.INSTANCE) { // as the leader says, they are newer than the value
        return touchFields(found);
      }
      if (view instanceof ClientView.Several) {
        return answer(Problems.answer(several()));
      }
      if (!(view instanceof ClientView.One one)) {
        return answer(answers.toTouchOfNothing(outcome, found));
      }
      if (attempt > MAX_ATTEMPTS) {
        return answer(
            Problems.answer(
                InFlightRequests.overloaded(
                    "other writes of this key got in the way " + MAX_ATTEMPTS + " times")));
      }
      return backend
          .submit(write(one.version()), caller)
          .thenCompose(
              ended ->
                  ended instanceof Outcome.PreconditionFailed failed
                      ? follow(ended, failed.current(), attempt + 1)
                      : answer(answers.toWrite(ended, false, null)));
    }

    private Request.Write write(Version version) {
      long expires = clock.getAsLong() + ttl.toMillis();
      return new Request.Write(
          key,
          Request.Content.present(expires),
          Request.Supersedes.AllKnown.INSTANCE,
          new Precondition.Matches(Set.of(version.etag())),
          ConsistencyLevel.QUORUM,
          true,
          bucket.latest(),
          left());
    }

    private Duration left() {
      Duration left = Duration.ofNanos(deadlineNanos - System.nanoTime());
      return left.compareTo(EdgeSettings.MIN_TIMEOUT) > 0 ? left : EdgeSettings.MIN_TIMEOUT;
    }

    private CompletionStage<HttpResponse> answer(HttpResponse answer) {
      return CompletableFuture.completedFuture(answer);
    }
  }

  private static Refusal several() {
    return new Refusal(
        ProblemType.TOO_MANY_SIBLINGS,
        "the key has several versions, and a touch needs a single one; nothing was done. Read"
            + " them, and write with the context of that answer to reconcile them");
  }
}
