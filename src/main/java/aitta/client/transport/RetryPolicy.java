package aitta.client.transport;

import aitta.api.ProblemType;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** Decides whether an attempt was final, and whether a request may be repeated. */
public final class RetryPolicy {
  /** Upper limit; a deadline of a minute allows fewer. */
  static final int MAX_ATTEMPTS = 64;

  /** Limit for one call: a defect shows on the other nodes as well, or not at all. */
  static final int MAX_DEFECTS = 3;

  private static final long FIRST_PAUSE_MILLIS = 40;
  private static final long MAX_PAUSE_MILLIS = 1_000;
  private static final int DOUBLINGS = 5;
  private static final long MAX_ADVICE_SECONDS = 60;

  private RetryPolicy() {}

  /** Result of an attempt. */
  enum Verdict {
    /** Final answer. */
    OVER,
    /** Not done; another node may do it, or this one later. */
    NOT_DONE,
    /** Not done, and the node should not be asked for a while. */
    NODE_AWAY,
    /** May have been done; the node is healthy, other replicas were not. */
    OPEN,
    /** May have been done; the node has a defect. */
    DEFECT,
    /** May have been done; no answer, and the node may be down. */
    LOST;

    boolean isOpen() {
      return this == OPEN || this == DEFECT || this == LOST;
    }

    boolean blamesNode() {
      return this == NODE_AWAY || this == LOST;
    }
  }

  static Verdict judge(HttpReply reply) {
    return switch (reply.status()) {
      case 408, 429 -> Verdict.NOT_DONE;
      case 500 -> Verdict.DEFECT;
      case 502, 504 -> Verdict.LOST; // from a proxy in front of the nodes
      case 503 -> judge503(reply);
      default -> Verdict.OVER;
    };
  }

  private static Verdict judge503(HttpReply reply) {
    ProblemType type = Failures.problemType(reply);
    if (type == ProblemType.NOT_READY) {
      return Verdict.NODE_AWAY;
    }
    if (type == ProblemType.BUSY) {
      return Verdict.NOT_DONE;
    }
    return type == ProblemType.QUORUM_NOT_MET ? Verdict.OPEN : Verdict.LOST;
  }

  /**
   * @param failure from the HTTP client, without wrappers
   */
  static Verdict judge(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof ConnectException
          || cause instanceof HttpConnectTimeoutException
          || cause instanceof UnresolvedAddressException
          || cause instanceof SSLHandshakeException
          || isWithoutTls(cause)) {
        return Verdict.NODE_AWAY; // never connected
      }
    }
    boolean lost = failure instanceof IOException || failure instanceof TimeoutException;
    return lost ? Verdict.LOST : Verdict.OVER;
  }

  /** Whether a node that was asked by https answered in plain text. */
  static boolean isWithoutTls(Throwable failure) {
    return failure instanceof SSLException
        && String.valueOf(failure.getMessage()).contains("recognized SSL message");
  }

  static boolean mayRetry(Verdict verdict, HttpCall call) {
    boolean forbidden = verdict.isOpen() && call.repeat() == HttpCall.Repeat.HARMFUL;
    return verdict != Verdict.OVER && !forbidden;
  }

  /**
   * Pause before the next attempt. Random within a range that doubles, so that clients that failed
   * together do not return together.
   *
   * @param round 0 after every node was tried once
   * @param advice seconds, from the answer's {@code Retry-After}; null for none
   */
  public static Duration pause(int round, String advice, RandomGenerator random) {
    long bound = FIRST_PAUSE_MILLIS << Math.min(round, DOUBLINGS);
    long least = advised(advice);
    long millis = Math.min(MAX_PAUSE_MILLIS, bound / 2 + random.nextLong(bound / 2 + 1));
    return Duration.ofMillis(Math.max(least, millis));
  }

  private static long advised(String advice) {
    if (advice == null || !advice.matches("[0-9]{1,6}")) {
      return 0; // a date, or invalid: use the normal pause
    }
    return Math.min(MAX_ADVICE_SECONDS, Long.parseLong(advice)) * 1_000;
  }
}
