package aitta.cli.option;

import aitta.api.ProblemType;
import aitta.client.error.AittaException;
import aitta.client.error.NoAnswerException;
import aitta.client.error.PreconditionFailedException;
import aitta.client.error.RefusedException;

/** Exit codes of the process. */
public final class ExitCodes {
  public static final int OK = 0;
  public static final int FAILED = 1;
  public static final int USAGE = 2;
  public static final int NOT_FOUND = 3;
  public static final int SIBLINGS = 4;
  static final int PRECONDITION = 5;

  /** The request may succeed if retried: it failed for lack of a quorum, a timeout or overload. */
  public static final int UNAVAILABLE = 6;

  /** Credentials are missing or insufficient. */
  static final int FORBIDDEN = 7;

  private ExitCodes() {}

  public static int of(AittaException failure) {
    if (failure instanceof NoAnswerException) {
      return UNAVAILABLE;
    }
    if (failure instanceof PreconditionFailedException) {
      return PRECONDITION;
    }
    return failure instanceof RefusedException refused
        ? refused.type().map(ExitCodes::of).orElse(FAILED)
        : FAILED;
  }

  private static int of(ProblemType type) {
    return switch (type) {
      case INVALID_REQUEST -> USAGE;
      case NOT_FOUND -> NOT_FOUND;
      case UNAUTHENTICATED, FORBIDDEN -> FORBIDDEN;
      case OVERLOADED, BUSY, QUORUM_NOT_MET, NOT_READY -> UNAVAILABLE;
      default -> FAILED;
    };
  }
}
