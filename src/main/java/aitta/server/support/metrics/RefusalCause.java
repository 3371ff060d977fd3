package aitta.server.support.metrics;

import aitta.api.Problem;
import aitta.api.ProblemType;
import org.jspecify.annotations.Nullable;

/** Why a request was not carried out. The names are label values of a metric. */
public enum RefusalCause {
  UNAUTHORIZED,
  QUOTA,
  OVERLOADED,
  UNAVAILABLE,
  INVALID,
  INTERNAL;

  /**
   * Returns the cause of an HTTP error, or null for a missing resource or a failed condition, which
   * are regular results.
   */
  public static @Nullable RefusalCause of(Problem problem) {
    if (ProblemType.QUOTA_EXCEEDED.uri().equals(problem.type())) {
      return QUOTA;
    }
    return switch (problem.status()) {
      case 404, 412 -> null;
      case 401, 403 -> UNAUTHORIZED;
      case 429 -> OVERLOADED;
      case 500 -> INTERNAL;
      case 503 -> UNAVAILABLE;
      default -> INVALID;
    };
  }
}
