package aitta.cli.local;

import aitta.core.model.ExplainedFailure;

/**
 * Thrown if a local cluster or one of its nodes cannot start, for example because a port is in use.
 * The message names the cause and the remedy.
 */
public final class CannotStartException extends RuntimeException implements ExplainedFailure {
  public CannotStartException(String message) {
    super(message);
  }

  public CannotStartException(String message, Throwable cause) {
    super(message, cause);
  }
}
