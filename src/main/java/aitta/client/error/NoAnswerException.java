package aitta.client.error;

import org.jspecify.annotations.Nullable;

/** Thrown if no node returned a usable response before the deadline. */
public final class NoAnswerException extends AittaException {
  private static final long serialVersionUID = 1L;

  public NoAnswerException(String message, boolean mayHaveTakenEffect, @Nullable Throwable cause) {
    super(message, mayHaveTakenEffect, cause);
  }
}
