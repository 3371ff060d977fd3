package aitta.cli.transfer;

import aitta.client.error.AittaException;
import aitta.client.error.RefusedException;

/** A transfer failed at a key, which the message names. */
public final class TransferException extends RuntimeException {

  TransferException(String key, AittaException cause) {
    super("key " + key + ": " + cause.getMessage(), cause);
  }

  /** Reason of the failure. */
  public AittaException reason() {
    return (AittaException) getCause();
  }

  static TransferException of(Item item, RefusedException cause) {
    return new TransferException(item.name(), cause);
  }
}
