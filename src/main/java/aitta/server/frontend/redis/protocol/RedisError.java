package aitta.server.frontend.redis.protocol;

import aitta.core.quorum.Outcome;
import aitta.server.support.config.Sizes;

/**
 * Error that ends a command, with the text that Redis has for it, as clients read that. Carries no
 * stack, since it is no defect.
 */
public final class RedisError extends RuntimeException {

  public static final String SYNTAX = "ERR syntax error";
  public static final String NO_INTEGER = "ERR value is not an integer or out of range";
  public static final String NO_NUMBER = "ERR value is not a valid float";
  public static final String NO_KEYS = "ERR numkeys should be greater than 0";
  public static final String WRONG_TYPE =
      "WRONGTYPE Operation against a key holding the wrong kind of value";

  private final boolean isFailure;

  /**
   * @param text begins with a word for programs. {@code TRYAGAIN} and {@code CLUSTERDOWN} make some
   *     of them repeat the command: only where nothing was done
   */
  public RedisError(String text) {
    this(text, text.matches("(TRYAGAIN|CLUSTERDOWN|LOADING) .*"));
  }

  private RedisError(String text, boolean isFailure) {
    super(text, null, false, false);
    this.isFailure = isFailure;
  }

  /** Error of a command for which there is no room. */
  public static RedisError noMemory(long maxBytes) {
    return new RedisError(
        "ERR no memory for so much at once: all clients together may hold "
            + Sizes.format(maxBytes)
            + " (aitta.http.max-bytes-in-flight); ask for a part of it");
  }

  /** Refuses a value that is too large. */
  public static void checkSize(long bytes, int maxBytes) {
    if (bytes > maxBytes) {
      throw new RedisError("ERR string exceeds maximum allowed size (" + maxBytes + " bytes)");
    }
  }

  /** Whether the node failed; else it refused what was asked. */
  public boolean isFailure() {
    return isFailure;
  }

  /** Error for an outcome. Where it is unclear, only a read may be repeated. */
  public static RedisError of(Outcome outcome, boolean isRead) {
    if (outcome instanceof Outcome.QuorumNotMet few) {
      return new RedisError((isRead ? "CLUSTERDOWN " : "ERR ") + few.detail(), true);
    }
    if (outcome instanceof Outcome.Overloaded overloaded) {
      return new RedisError("TRYAGAIN " + overloaded.detail() + "; nothing was done");
    }
    if (outcome instanceof Outcome.Busy busy) {
      return new RedisError(
          "BUSY " + busy.detail() + "; nothing was done. SCRIPT KILL may stop the script", true);
    }
    if (outcome instanceof Outcome.NotReady notReady) {
      return new RedisError("LOADING " + notReady.detail());
    }
    return new RedisError("ERR the command was refused: " + outcome);
  }
}
