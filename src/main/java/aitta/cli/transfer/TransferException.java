package aitta.cli.transfer;

import aitta.client.error.AittaException;
import java.util.Objects;

/** Thrown if a transfer fails at a specific key. The message names the key. */
public final class TransferException extends RuntimeException {

  TransferException(String key, AittaException cause) {
    super("key " + key + ": " + cause.getMessage(), cause);
  }

  /**
   * Creates an exception whose message also includes {@code progress}, a description of how far the
   * transfer got.
   */
  TransferException(String key, AittaException cause, String progress) {
    super("key " + key + ": " + cause.getMessage() + " (" + progress + ")", cause);
  }

  /** Returns the client exception that caused the failure. */
  public AittaException reason() {
    return Objects.requireNonNull((AittaException) getCause());
  }
}
