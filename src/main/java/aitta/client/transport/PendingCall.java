package aitta.client.transport;

import aitta.client.error.ClientBusyException;
import aitta.client.error.NoAnswerException;
import aitta.client.transport.RetryPolicy.Verdict;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A call in progress. It makes attempts until one returns a final response or the deadline passes.
 */
final class PendingCall {
  /** The least time by which the deadline exceeds a timeout that the caller set explicitly. */
  private static final Duration DEADLINE_MARGIN = Duration.ofSeconds(1);

  /**
   * The slowest upload rate that is tolerated. The timeout of an attempt is extended by the time
   * needed to send its body at this rate.
   */
  private static final int MIN_BYTES_PER_MILLI = 500;

  /**
   * A retry starts only if at least this much time remains. A shorter attempt would probably time
   * out and hide the real cause of the failure.
   */
  private static final long MIN_ATTEMPT_MILLIS = 100;

  /**
   * How often to try each node when every connection fails and no node has ever responded, which
   * suggests that the addresses are wrong.
   */
  private static final int FIRST_CONTACT_ROUNDS = 3;

  private final Dispatcher dispatcher;
  private final HttpCall call;
  private final long startNanos;
  private final Duration budget;
  private final CompletableFuture<HttpReply> result = new CompletableFuture<>();

  // Attempts run serially, so the following fields need no lock.
  private List<URI> order = List.of();
  private int position;
  private int rounds;
  private int attempts;
  private int internalErrors;
  private boolean mayHaveTakenEffect;
  private boolean onlyConnectionErrors =
      true; // Whether every attempt so far has failed with a network error other than a timeout.
  private @Nullable Attempt last;
  private @Nullable Attempt best; // The most informative attempt so far, for the error message.

  /** The outcome of one attempt: either a response or a failure. */
  private record Attempt(URI node, @Nullable HttpReply reply, @Nullable Throwable failure) {
    /**
     * Ranks the attempt by how informative it is: a response ranks above a connection failure,
     * which ranks above a timeout.
     */
    int rank() {
      return reply != null ? 2 : failure instanceof TimeoutException ? 0 : 1;
    }
  }

  PendingCall(Dispatcher dispatcher, HttpCall call, Duration deadline) {
    this.dispatcher = dispatcher;
    this.startNanos = dispatcher.nanos();
    this.call = call;
    Duration least = call.timeout().plus(DEADLINE_MARGIN);
    this.budget = call.isTimeoutExplicit() && deadline.compareTo(least) < 0 ? least : deadline;
  }

  CompletableFuture<HttpReply> result() {
    return result;
  }

  void next() {
    long left = leftMillis();
    if (result.isDone()) { // The caller has cancelled the call.
      return;
    }
    // Always make at least one attempt, however short the deadline is.
    boolean late = left <= 0 && attempts > 0;
    if (late
        || attempts >= RetryPolicy.MAX_ATTEMPTS
        || internalErrors >= RetryPolicy.MAX_INTERNAL_ERRORS) {
      giveUp();
      return;
    }
    if (position >= order.size()) {
      order = dispatcher.order(call);
      position = 0;
    }
    CompletableFuture<Void> slot = dispatcher.slot();
    if (!slot.isDone()) {
      slot.orTimeout(Math.max(1, left), TimeUnit.MILLISECONDS);
    }
    slot.whenComplete(
        (taken, failure) -> {
          if (failure == null) {
            attempt(order.get(position++));
          } else {
            noSlot(failure);
          }
        });
  }

  private void noSlot(Throwable failure) {
    if (failure instanceof ClientBusyException) {
      result.completeExceptionally(failure);
    } else {
      giveUp(); // The call timed out while waiting for a slot.
    }
  }

  private void attempt(URI node) {
    attempts++;
    long allowed = call.timeout().plus(dispatcher.networkAllowance()).toMillis();
    if (call.body() != null) {
      allowed += call.body().length / MIN_BYTES_PER_MILLI;
    }
    long limit = Math.max(1, Math.min(leftMillis(), allowed));
    dispatcher
        .attempt(node, call, Duration.ofMillis(limit))
        .whenComplete((reply, failure) -> onEnd(node, reply, failure));
  }

  private void onEnd(URI node, HttpReply reply, @Nullable Throwable wrapped) {
    Throwable failure = wrapped == null ? null : HttpTransport.unwrapped(wrapped);
    Verdict verdict = failure == null ? RetryPolicy.classify(reply) : RetryPolicy.classify(failure);
    dispatcher.recordOutcome(node, verdict);
    onlyConnectionErrors &= failure != null && !isTimeout(failure);
    mayHaveTakenEffect |= verdict.isIndeterminate() && !call.isRead();
    internalErrors += verdict == Verdict.INTERNAL_ERROR ? 1 : 0;
    last = new Attempt(node, reply, failure);
    best = best == null || last.rank() >= best.rank() ? last : best;
    if (verdict == Verdict.FINAL && failure == null && isAnswer(reply)) {
      result.complete(mayHaveTakenEffect ? reply.repeated() : reply);
    } else if (RetryPolicy.mayRetry(verdict, call)) {
      retry(verdict);
    } else {
      giveUp();
    }
  }

  /** A timeout, even while connecting, may mean that the address is right and the node is slow. */
  private static boolean isTimeout(Throwable failure) {
    return failure instanceof TimeoutException || failure instanceof HttpConnectTimeoutException;
  }

  private static boolean isAnswer(HttpReply reply) {
    return reply.status() < 400 || reply.status() == 404;
  }

  private void retry(Verdict verdict) {
    boolean all = position >= order.size();
    if (verdict.blamesNode() && !all) {
      next();
      return;
    }
    HttpReply reply = Objects.requireNonNull(last).reply();
    String retryAfter = reply == null ? null : reply.header("Retry-After");
    Duration pause =
        RetryPolicy.backoff(rounds, all ? retryAfter : null, ThreadLocalRandom.current());
    rounds += all ? 1 : 0;
    // Reduce the minimum attempt time for a short deadline, to leave room for retries.
    long least = Math.min(MIN_ATTEMPT_MILLIS, budget.toMillis() / 10);
    boolean neverReachedCluster =
        onlyConnectionErrors && !dispatcher.hasReachedCluster() && rounds >= FIRST_CONTACT_ROUNDS;
    if (neverReachedCluster || pause.toMillis() + least >= leftMillis()) {
      giveUp(); // Fail now, because waiting for the deadline would not help.
      return;
    }
    CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS).execute(this::next);
  }

  private void giveUp() {
    if (last != null && last.reply() != null) {
      result.completeExceptionally(Failures.failure(call, last.reply(), mayHaveTakenEffect));
    } else if (last != null && RetryPolicy.classify(last.failure()) == Verdict.FINAL) {
      result.completeExceptionally(last.failure()); // The cause is a bug or an invalid request.
    } else {
      result.completeExceptionally(noAnswer());
    }
  }

  /**
   * Creates the exception for a call without a usable response. Its message describes the last
   * attempt and, if an earlier attempt was more informative, that attempt too.
   */
  private NoAnswerException noAnswer() {
    StringBuilder text = new StringBuilder(call.describe());
    boolean answered = best != null && best.reply() != null;
    text.append(answered ? " had no usable answer: " : " had no answer: ").append(attempts);
    text.append(attempts == 1 ? " attempt in " : " attempts in ");
    text.append(Duration.ofNanos(dispatcher.nanos() - startNanos).toMillis()).append(" ms");
    if (last == null) {
      return new NoAnswerException(text.toString(), mayHaveTakenEffect, null);
    }
    text.append(", the last at ").append(last.node()).append(": ").append(describe(last));
    if (best == null || best == last) {
      return new NoAnswerException(text.toString(), mayHaveTakenEffect, last.failure());
    }
    text.append("; before that ").append(best.node()).append(": ").append(describe(best));
    var none = new NoAnswerException(text.toString(), mayHaveTakenEffect, last.failure());
    none.addSuppressed(
        best.reply() == null
            ? best.failure()
            : Failures.failure(call, best.reply(), mayHaveTakenEffect));
    return none;
  }

  private String describe(Attempt attempt) {
    return attempt.reply() == null
        ? describe(attempt.failure(), attempt.node())
        : attempt.reply().status()
            + ", "
            + Failures.failure(call, attempt.reply(), mayHaveTakenEffect).getMessage();
  }

  private static String describe(@Nullable Throwable failure, URI node) {
    if (failure instanceof TimeoutException) {
      return "no answer in time";
    }
    if (RetryPolicy.isWithoutTls(failure)) {
      return "it speaks http, not https";
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateExpiredException) {
        return "its certificate has expired (" + cause.getMessage() + ")";
      } else if (cause instanceof CertificateNotYetValidException) {
        return "its certificate is not valid yet (" + cause.getMessage() + "); check the clocks";
      } else if (cause instanceof UnresolvedAddressException) {
        return "unknown host name";
      }
    }
    if (failure instanceof ConnectException && failure.getMessage() == null) {
      return "no connection";
    }
    String name = Objects.requireNonNull(failure).getClass().getSimpleName();
    String text = failure.getMessage() == null ? name : name + ": " + failure.getMessage();
    boolean isNoHttp = failure instanceof IOException && node.getScheme().equals("http");
    return isNoHttp ? text + "; does it speak https?" : text;
  }

  private long leftMillis() {
    return budget.minusNanos(dispatcher.nanos() - startNanos).toMillis();
  }
}
