package aitta.client.error;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a response does not conform to Aitta's API, for example because it comes from a
 * different server, a proxy or a newer version.
 */
public final class BadAnswerException extends AittaException {
  private static final long serialVersionUID = 1L;

  public BadAnswerException(String message, boolean mayHaveTakenEffect, @Nullable Throwable cause) {
    super(message, mayHaveTakenEffect, cause);
  }
}
