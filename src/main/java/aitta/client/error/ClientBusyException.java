package aitta.client.error;

/**
 * Thrown if the client's queue of waiting calls is full. The call was not sent, so it is safe to
 * retry. See {@link aitta.client.ClientBuilder#maxWaiting}.
 */
public final class ClientBusyException extends AittaException {
  private static final long serialVersionUID = 1L;

  public ClientBusyException(int waiting) {
    super(
        waiting
            + " calls are already queued in this client; retry later, or raise maxInFlight or maxWaiting",
        false,
        null);
  }
}
