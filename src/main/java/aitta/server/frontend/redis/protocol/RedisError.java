package aitta.server.frontend.redis.protocol;

import aitta.core.request.Outcome;
import aitta.server.support.config.Sizes;

/**
 * Fails a command with an error reply. The text matches Redis's where one exists, because clients
 * parse it. The exception has no stack trace, since it does not indicate a bug.
 */
public final class RedisError extends RuntimeException {

  public static final String SYNTAX = "ERR syntax error";
  public static final String NO_INTEGER = "ERR value is not an integer or out of range";
  public static final String NO_NUMBER = "ERR value is not a valid float";
  public static final String NO_KEYS = "ERR numkeys should be greater than 0";
  public static final String TOO_LARGE =
      "ERR the changes are too large for one atomic write, split them up; nothing was done";
  public static final String WRONG_TYPE =
      "WRONGTYPE Operation against a key holding the wrong kind of value";

  private final boolean isFailure;

  /**
   * Creates an error.
   *
   * @param text the reply, which starts with an error code such as {@code ERR}. Use the codes
   *     {@code TRYAGAIN} and {@code CLUSTERDOWN} only if the command had no effect, because some
   *     clients then retry automatically
   */
  public RedisError(String text) {
    this(text, text.matches("(TRYAGAIN|CLUSTERDOWN|LOADING) .*"));
  }

  private RedisError(String text, boolean isFailure) {
    super(text, null, false, false);
    this.isFailure = isFailure;
  }

  /** Returns the error for a command that would exceed the memory limit shared by all clients. */
  public static RedisError noMemory(long maxBytes) {
    return new RedisError(
        "ERR not enough memory for this command: all clients together may hold "
            + Sizes.format(maxBytes)
            + " (aitta.http.max-bytes-in-flight); send or request less data at a time");
  }

  /** Throws a {@code RedisError} if a value of the given size exceeds the limit. */
  public static void checkSize(long bytes, int maxBytes) {
    if (bytes > maxBytes) {
      throw new RedisError("ERR string exceeds maximum allowed size (" + maxBytes + " bytes)");
    }
  }

  /** Throws Redis's generic syntax error if the condition holds. */
  public static void syntaxErrorIf(boolean isWrong) {
    if (isWrong) {
      throw new RedisError(SYNTAX);
    }
  }

  /** Returns true for a server-side failure, and false for an invalid or forbidden command. */
  public boolean isFailure() {
    return isFailure;
  }

  /**
   * Converts an unsuccessful outcome into an error. A missed quorum is reported as retryable
   * ({@code CLUSTERDOWN}) only for reads, because a write may have taken effect.
   */
  public static RedisError of(Outcome outcome, boolean isRead) {
    if (outcome instanceof Outcome.QuorumNotMet few) {
      return new RedisError((isRead ? "CLUSTERDOWN " : "ERR ") + few.detail(), true);
    }
    if (outcome instanceof Outcome.Overloaded overloaded) {
      return new RedisError("TRYAGAIN " + overloaded.detail() + "; nothing was done");
    }
    if (outcome instanceof Outcome.TooLarge large && !large.detail().isEmpty()) {
      return new RedisError("ERR " + large.detail() + "; nothing was done");
    }
    if (outcome instanceof Outcome.Busy busy) {
      return new RedisError("BUSY " + busy.detail() + "; nothing was done", true);
    }
    if (outcome instanceof Outcome.NotReady notReady) {
      return new RedisError("LOADING " + notReady.detail());
    }
    if (outcome instanceof Outcome.Failed failed) {
      return new RedisError("ERR internal error: " + failed.detail(), true);
    }
    return new RedisError("ERR the command was refused: " + outcome);
  }
}
