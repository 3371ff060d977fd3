package aitta.client;

import aitta.api.BucketProperty;
import aitta.api.ProblemType;
import aitta.client.error.PreconditionFailedException;
import aitta.client.error.RefusedException;
import aitta.client.transport.CompletionStages;
import aitta.client.transport.HttpCall;
import aitta.client.transport.HttpReply;
import aitta.core.model.Key;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The read-merge-write loop of {@link AittaClient#update}. Dynamo, SOSP 2007, section 4.4.
 *
 * <p>Each write supersedes only the versions that were read. Versions written in between remain as
 * siblings, and the loop merges again. A strong bucket rejects the stale write instead, and the
 * loop reads again. {@link #compareAndSet} is the variant for strong buckets only.
 */
record ReadMergeWrite(
    Operation<?> operation,
    Key key,
    Function<ReadResult, @Nullable Value> merge,
    ReadOptions read,
    WriteOptions write) {
  /**
   * The maximum number of merges per update. On a heavily contended key, any siblings that remain
   * afterwards are left for a later update to merge.
   */
  private static final int MAX_ROUNDS = 8;

  private static final int MAX_ATTEMPTS = 32;
  private static final long MAX_PAUSE_MILLIS = 100;
  private static final DateTimeFormatter HTTP_DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.US);

  /** Returns all versions that a read found, including the deleted siblings. */
  static List<StoredVersion> versionsOf(ReadResult found) {
    if (found instanceof ReadResult.Siblings siblings) {
      return siblings.versions();
    }
    // values() refuses an object with fields, which must not pass for a missing key.
    return found.values().isEmpty() ? List.of() : List.of(((ReadResult.Found) found).version());
  }

  CompletionStage<ReadResult> update(int round) {
    return get(round).thenCompose(found -> write(found, round));
  }

  private CompletionStage<ReadResult> write(ReadResult found, int round) {
    Value merged = merge.apply(found);
    if (merged == null) {
      return CompletableFuture.completedFuture(found);
    }
    CompletionStage<ReadResult> written =
        send(
            put(merged, write.after(found), found, true),
            Duration.ZERO,
            ResultParser::toStateAfterWrite);
    return CompletionStages.composed(
        written,
        now -> {
          boolean hasSiblings = now instanceof ReadResult.Siblings && round < MAX_ROUNDS;
          return hasSiblings ? write(now, round + 1) : CompletableFuture.completedFuture(now);
        },
        failure -> {
          // If other clients have created too many siblings since the read, read again.
          boolean outdated =
              failure instanceof RefusedException refused
                  && refused.type().orElse(null) == ProblemType.TOO_MANY_SIBLINGS;
          return outdated && round < MAX_ROUNDS
              ? update(round + 1)
              : retry(failure, round, this::update);
        });
  }

  /**
   * The loop of {@link AittaClient#compareAndUpdate}, which writes only if the ETag is unchanged.
   */
  CompletionStage<WriteResult> compareAndSet(int round) {
    return get(round).thenCompose(found -> writeIfUnchanged(found, round));
  }

  private CompletionStage<WriteResult> writeIfUnchanged(ReadResult found, int round) {
    String etag = found instanceof ReadResult.Found one ? one.version().etag() : null;
    Value next = merge.apply(found);
    if (next == null) {
      return CompletableFuture.completedFuture(
          new WriteResult(etag, Objects.requireNonNull(found.context())));
    }
    return CompletionStages.composed(
        send(
            put(next, etag == null ? write.ifAbsent() : write.ifMatch(etag), found, false),
            Duration.ZERO,
            ResultParser::toWritten),
        CompletableFuture::completedFuture,
        failure -> retry(failure, round, this::compareAndSet));
  }

  /**
   * Starts the next attempt if {@code failure} is a failed precondition. The returned stage fails
   * on any other failure, or once the attempt limit is reached.
   */
  private static <T> CompletionStage<T> retry(
      Throwable failure, int number, IntFunction<CompletionStage<T>> round) {
    boolean hasLost =
        failure instanceof PreconditionFailedException lost && !lost.mayHaveTakenEffect();
    if (!hasLost || number >= MAX_ATTEMPTS) {
      return CompletableFuture.failedFuture(failure);
    }
    return round.apply(number + 1);
  }

  /**
   * Reads the key. In later rounds, a short random backoff keeps the same writers from colliding
   * again.
   */
  private CompletionStage<ReadResult> get(int round) {
    long bound = Math.min(MAX_PAUSE_MILLIS, 4L * (round - 1));
    Duration pause = Duration.ofMillis(ThreadLocalRandom.current().nextLong(bound + 1));
    return send(ObjectRequests.read(key, read), pause, ResultParser::toRead);
  }

  /**
   * Builds a write that keeps the expiry of what it replaces, unless the options set a time to
   * live.
   */
  private HttpCall put(
      Value value, WriteOptions options, ReadResult replaced, boolean returnsBody) {
    Instant expires = options.ttl() == null ? expiryOf(replaced) : null;
    if (expires == null) {
      return ObjectRequests.put(key, value, options, returnsBody);
    }
    // A node of release 2.0.0 ignores the header. The time to live depends on this machine's clock.
    long seconds = Duration.between(Instant.now(), expires).toSeconds() + 1;
    Duration ttl =
        Duration.ofSeconds(Math.max(1, Math.min(seconds, BucketProperty.MAX_TTL.toSeconds())));
    return ObjectRequests.put(key, value, options.ttl(ttl), returnsBody)
        .with("Aitta-Expires", HTTP_DATE.format(expires.atOffset(ZoneOffset.UTC)));
  }

  private static @Nullable Instant expiryOf(ReadResult found) {
    return versionsOf(found).stream()
        .filter(version -> !version.isDeleted())
        .max(StoredVersion.BY_EXPIRY)
        .map(StoredVersion::expires)
        .orElse(null);
  }

  private <T> CompletionStage<T> send(
      HttpCall call, Duration delay, BiFunction<HttpCall, HttpReply, T> parser) {
    return operation.send(call, delay).thenApply(reply -> parser.apply(call, reply));
  }
}
