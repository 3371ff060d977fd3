package aitta.server.frontend.redis;

import aitta.core.quorum.Request.Waiter;
import aitta.server.store.Store;
import java.util.concurrent.ThreadLocalRandom;

/** Whether a connection waits until there is something for its command, and how that ends. */
final class Waiting {
  /** Why a command waits no longer, though there is nothing. */
  enum Reason {
    /** Its time is over. */
    TIME,
    /** Another client has ended it, and wants to have it fail. */
    UNBLOCKED,
    /** The node stops: the client has to go to another one. */
    STOP
  }

  private final long id = ThreadLocalRandom.current().nextLong();
  private long number;
  private Store store; // null while it does not wait
  private Reason reason = Reason.TIME;
  private boolean hasClientEnded; // its side of the connection
  private boolean isClientGone;

  /** Makes what leaders have to know of the client for its next command. */
  synchronized Waiter next(long maxMillis) {
    return new Waiter(id, ++number, maxMillis);
  }

  /** Notes that the command was submitted. */
  synchronized void begin(Store submittedTo) {
    store = submittedTo;
    reason = Reason.TIME;
    if (hasClientEnded) {
      store.release(id, isClientGone);
    }
  }

  /** Notes that there is an answer. */
  synchronized void end() {
    store = null;
  }

  /** Why the last answer came, if that was nothing. */
  synchronized Reason reason() {
    return reason;
  }

  /** Whether the client has closed its sending side, or the whole connection. */
  synchronized boolean hasClientEnded() {
    return hasClientEnded;
  }

  synchronized boolean isOn() {
    return store != null;
  }

  /** Has the command answered now, if it waits. */
  synchronized boolean end(Reason why) {
    if (store == null) {
      return false;
    }
    reason = why;
    store.release(id, false);
    return true;
  }

  /**
   * Notes that the client sends no more: neither this command waits, nor one that begins later.
   *
   * @param isGone whether it wants no answer either, so that nothing may be taken for it
   */
  synchronized void clientEnded(boolean isGone) {
    hasClientEnded = true;
    isClientGone |= isGone;
    if (store != null) {
      store.release(id, isClientGone);
    }
  }
}
