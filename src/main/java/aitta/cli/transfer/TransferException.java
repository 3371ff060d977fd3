package aitta.cli.transfer;

import aitta.client.error.AittaException;

/** A transfer failed at a key, which the message names. */
public final class TransferException extends RuntimeException {

  TransferException(String key, AittaException cause) {
    super("key " + key + ": " + cause.getMessage(), cause);
  }

  /**
   * @param progress tells the user how far the transfer got
   */
  TransferException(String key, AittaException cause, String progress) {
    super("key " + key + ": " + cause.getMessage() + " (" + progress + ")", cause);
  }

  /** Reason of the failure. */
  public AittaException reason() {
    return (AittaException) getCause();
  }
}
