package aitta.client.error;

import org.jspecify.annotations.Nullable;

/** The base class of the exceptions that a client call can fail with. */
public abstract class AittaException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private final boolean effective;

  AittaException(String message, boolean mayHaveTakenEffect, @Nullable Throwable cause) {
    super(message, cause);
    this.effective = mayHaveTakenEffect;
  }

  /**
   * Returns whether the failed call may have taken effect or may take effect later. Returns false
   * for reads and for writes that were certainly not applied.
   */
  public boolean mayHaveTakenEffect() {
    return effective;
  }
}
