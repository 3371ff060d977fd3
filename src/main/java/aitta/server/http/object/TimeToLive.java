package aitta.server.http.object;

import aitta.core.model.Key;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.version.HybridTime;
import aitta.core.version.ObjectEnd;
import aitta.core.version.Siblings;
import aitta.server.coordinator.Caller;
import aitta.server.http.backend.Backend;
import aitta.server.http.message.EdgeSettings;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Times to live in requests.
 *
 * @param clock wall clock, ms since 1970
 */
record TimeToLive(Backend backend, LongSupplier clock) {
  /**
   * Returns when written content ends, ms since 1970; 0 for never. What is a field's is the end of
   * its object.
   *
   * @param ttl null for none
   */
  long endOf(Duration ttl) {
    return ttl == null ? 0 : clock.getAsLong() + ttl.toMillis();
  }

  /**
   * Sends a write. Where that is a conditional one of a field, its object gets the time to live
   * afterwards, as a write that is refused must change nothing; other writes bring it along.
   */
  CompletionStage<Outcome> submit(Request.Write write, Caller caller) {
    Key key = write.key();
    if (!key.isPart()
        || write.precondition() == null
        || write.untilMillis() == 0
        || backend.properties(key.bucket()).strong()) {
      return backend.submit(write, caller);
    }
    long deadline = System.nanoTime() + write.timeout().toNanos();
    return backend
        .submit(write, caller)
        .thenCompose(
            outcome ->
                outcome instanceof Outcome.WriteDone done
                    ? prolong(write, done, deadline)
                    : CompletableFuture.completedFuture(outcome));
  }

  /**
   * Gives the object of a field that was written its time to live, whether the client waits or not.
   */
  private CompletionStage<Outcome> prolong(
      Request.Write write, Outcome.WriteDone done, long deadlineNanos) {
    Request.Write life =
        ofFields(
            write.key().object(),
            write.untilMillis(),
            Request.Supersedes.Nothing.INSTANCE,
            write.timeout());
    Outcome unclear =
        new Outcome.QuorumNotMet(
            done.n() / 2 + 1,
            0,
            "the field was written, but its object may not have got the time to live");
    return backend
        .submit(life, Caller.THIS_NODE)
        .thenApply(
            outcome -> {
              if (!(outcome instanceof Outcome.WriteDone object)) {
                return unclear;
              }
              long ended = ObjectEnd.of(object.siblings()).endedMillis(clock.getAsLong());
              if (ended > HybridTime.millis(done.siblings().highestTimestamp())) {
                return unclear; // it has expired in between
              }
              Siblings field = done.siblings().joinObject(object.siblings());
              return new Outcome.WriteDone(
                  field, done.dot(), done.seen(), done.answered(), done.n());
            })
        .toCompletableFuture()
        .completeOnTimeout(unclear, left(deadlineNanos).toNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Makes the write that gives the fields of an object a time to live.
   *
   * @param supersedes earlier times to live; nothing to prolong them only
   */
  static Request.Write ofFields(
      Key object, long untilMillis, Request.Supersedes supersedes, Duration timeout) {
    return new Request.Write(
        object,
        Request.Content.present(untilMillis),
        supersedes,
        null,
        ConsistencyLevel.QUORUM,
        true,
        false,
        timeout);
  }

  static Duration left(long deadlineNanos) {
    Duration left = Duration.ofNanos(deadlineNanos - System.nanoTime());
    return left.compareTo(EdgeSettings.MIN_TIMEOUT) > 0 ? left : EdgeSettings.MIN_TIMEOUT;
  }
}
