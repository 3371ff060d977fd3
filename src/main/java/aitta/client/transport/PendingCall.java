package aitta.client.transport;

import aitta.client.error.ClientBusyException;
import aitta.client.error.NoAnswerException;
import aitta.client.transport.RetryPolicy.Verdict;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Call in progress: makes attempts until one gives a final answer or the deadline has passed. */
final class PendingCall {
  /** Time for the network, in addition to that for the cluster. */
  private static final Duration SLACK = Duration.ofSeconds(3);

  /** Minimum transfer rate; a slower network counts as stuck. */
  private static final int MIN_BYTES_PER_MILLI = 500;

  /**
   * Minimum time for an attempt. A shorter one would probably time out, and hide the known reason.
   */
  private static final long MIN_ATTEMPT_MILLIS = 100;

  /** Time for an answer to begin, where all addresses fail and none has ever answered. */
  private static final long FIRST_CONTACT_MILLIS = 200;

  private final Dispatcher dispatcher;
  private final HttpCall call;
  private final long startNanos = System.nanoTime();
  private final Duration budget;
  private final CompletableFuture<HttpReply> result = new CompletableFuture<>();

  // Attempts run one after the other, so these fields need no lock.
  private List<URI> order = List.of();
  private int position;
  private int rounds;
  private int attempts;
  private int defects;
  private boolean unsure;
  private boolean silent = true; // all attempts so far failed, none by its time limit
  private Attempt last;
  private Attempt best; // the most informative attempt so far

  /** Result of an attempt: an answer or a failure. */
  private record Attempt(URI node, HttpReply reply, Throwable failure) {
    /** Rank of information: an answer, then a failed connection, then a timeout. */
    int rank() {
      return reply != null ? 2 : failure instanceof TimeoutException ? 0 : 1;
    }
  }

  PendingCall(Dispatcher dispatcher, HttpCall call, Duration deadline) {
    this.dispatcher = dispatcher;
    this.call = call;
    Duration least = call.patience().plus(SLACK.dividedBy(3));
    this.budget = call.isWanted() && deadline.compareTo(least) < 0 ? least : deadline;
  }

  CompletableFuture<HttpReply> result() {
    return result;
  }

  void next() {
    long left = leftMillis();
    if (result.isDone()) { // cancelled by the caller
      return;
    }
    boolean late = left <= 0 && attempts > 0; // at least one attempt, however short the deadline
    if (late || attempts >= RetryPolicy.MAX_ATTEMPTS || defects >= RetryPolicy.MAX_DEFECTS) {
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
      giveUp(); // timed out in the queue
    }
  }

  private void attempt(URI node) {
    attempts++;
    long allowed = call.patience().plus(SLACK).toMillis();
    if (call.body() != null) {
      allowed += call.body().length / MIN_BYTES_PER_MILLI;
    }
    long limit = Math.max(1, Math.min(leftMillis(), allowed));
    dispatcher
        .attempt(node, call, Duration.ofMillis(limit))
        .whenComplete((reply, failure) -> onEnd(node, reply, failure));
  }

  private void onEnd(URI node, HttpReply reply, Throwable wrapped) {
    Throwable failure = wrapped == null ? null : HttpTransport.unwrapped(wrapped);
    Verdict verdict = failure == null ? RetryPolicy.judge(reply) : RetryPolicy.judge(failure);
    dispatcher.tell(node, verdict);
    silent &= failure != null && !(failure instanceof TimeoutException);
    unsure |= verdict.isOpen() && !call.isRead();
    defects += verdict == Verdict.DEFECT ? 1 : 0;
    last = new Attempt(node, reply, failure);
    best = best == null || last.rank() >= best.rank() ? last : best;
    if (verdict == Verdict.OVER && failure == null && isAnswer(reply)) {
      result.complete(unsure ? reply.repeated() : reply);
    } else if (RetryPolicy.mayRetry(verdict, call)) {
      retry(verdict);
    } else {
      giveUp();
    }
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
    String advice = last.reply() == null ? null : last.reply().header("Retry-After");
    Duration pause = RetryPolicy.pause(rounds, all ? advice : null, ThreadLocalRandom.current());
    rounds += all ? 1 : 0;
    // Less for a short deadline, to leave room for retries.
    long least = Math.min(MIN_ATTEMPT_MILLIS, budget.toMillis() / 10);
    boolean nobody =
        silent
            && !dispatcher.knowsNodes()
            && budget.toMillis() - leftMillis() + pause.toMillis() > FIRST_CONTACT_MILLIS;
    if (nobody || pause.toMillis() + least >= leftMillis()) {
      giveUp(); // waiting for the deadline would not help
      return;
    }
    CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS).execute(this::next);
  }

  private void giveUp() {
    if (last != null && last.reply() != null) {
      result.completeExceptionally(Failures.failure(call, last.reply(), unsure));
    } else if (last != null && RetryPolicy.judge(last.failure()) == Verdict.OVER) {
      result.completeExceptionally(last.failure()); // a defect, or an invalid request
    } else {
      result.completeExceptionally(noAnswer());
    }
  }

  /** Describes the last attempt, and a more informative earlier one. */
  private NoAnswerException noAnswer() {
    StringBuilder text = new StringBuilder(call.what());
    boolean answered = best != null && best.reply() != null;
    text.append(answered ? " had no usable answer: " : " had no answer: ").append(attempts);
    text.append(attempts == 1 ? " attempt in " : " attempts in ");
    text.append(Duration.ofNanos(System.nanoTime() - startNanos).toMillis()).append(" ms");
    if (last == null) {
      return new NoAnswerException(text.toString(), unsure, null);
    }
    text.append(", the last at ").append(last.node()).append(": ").append(describe(last));
    NoAnswerException none;
    if (best == last) {
      none = new NoAnswerException(text.toString(), unsure, last.failure());
    } else {
      text.append("; before that ").append(best.node()).append(": ").append(describe(best));
      none = new NoAnswerException(text.toString(), unsure, last.failure());
      none.addSuppressed(
          best.reply() == null ? best.failure() : Failures.failure(call, best.reply(), unsure));
    }
    return none;
  }

  private String describe(Attempt attempt) {
    return attempt.reply() == null
        ? describe(attempt.failure(), attempt.node())
        : attempt.reply().status()
            + ", "
            + Failures.failure(call, attempt.reply(), unsure).getMessage();
  }

  private static String describe(Throwable failure, URI node) {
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
    String name = failure.getClass().getSimpleName();
    String text = failure.getMessage() == null ? name : name + ": " + failure.getMessage();
    boolean isNoHttp = failure instanceof IOException && node.getScheme().equals("http");
    return isNoHttp ? text + "; does it speak https?" : text;
  }

  private long leftMillis() {
    return budget.minusNanos(System.nanoTime() - startNanos).toMillis();
  }
}
