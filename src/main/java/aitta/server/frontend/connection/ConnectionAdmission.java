package aitta.server.frontend.connection;

import aitta.server.frontend.connection.AdmissionQueue.Arrival;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.apache.pekko.util.ByteString;

/**
 * Queues the requests of one connection for admission before Pekko HTTP parses them, so that a
 * request that is refused or abandoned costs almost no CPU time. A request waits here only if its
 * path is under /v1/ and its request line and headers arrived in one read. For Redis and TLS, whose
 * requests cannot be recognized here, the setup of the protocol layer may wait instead. All methods
 * but {@link #endSetup} must be called with the connection's lock held.
 */
public final class ConnectionAdmission {
  /** Inspects the head of a queued request: its request line and headers, in ISO 8859-1. */
  public interface Heads {
    /** Returns how long the request may wait. */
    Duration maxWait(String head);

    /**
     * Returns the error response for a request that has waited too long for admission, on a
     * connection without an HTTP layer. The request is never parsed.
     *
     * @param isLast whether the connection closes after the response
     */
    ByteString refusal(String head, Duration waited, boolean isLast);
  }

  /** How long the setup of a connection waits for admission before it starts without. */
  static final Duration MAX_SETUP_DELAY = Duration.ofSeconds(1);

  private final ClientConnection connection;
  private AdmissionQueue queue; // null if requests bypass admission control
  private Heads heads;
  private AdmissionQueue.Slot slot; // the next request's slot, or null
  // The granted slot that the previous call of sweep() saw, or null.
  private AdmissionQueue.Slot unclaimed;
  private volatile AdmissionQueue.Slot setup; // the slot for setting up the protocol layer, or null
  private boolean isDelayed;

  ConnectionAdmission(ClientConnection connection) {
    this.connection = connection;
  }

  void queueIn(AdmissionQueue queue, Heads heads) {
    this.queue = queue;
    this.heads = heads;
  }

  /** Records that the buffered input has waited in the operating system's accept queue. */
  void markDelayed() {
    isDelayed = true;
  }

  private Arrival arrivalOr(Arrival usual) {
    Arrival arrival = isDelayed ? Arrival.DELAYED : usual;
    isDelayed = false;
    return arrival;
  }

  /**
   * Runs {@code layer} once the queue admits it, or after {@link #MAX_SETUP_DELAY}. A client that
   * gives up meanwhile has cost neither a session nor a TLS handshake.
   */
  void admitSetup(AdmissionQueue in, Runnable layer) {
    AdmissionQueue.Slot entered = in.enter(arrivalOr(Arrival.NEW));
    setup = entered;
    entered.refuseAfter(MAX_SETUP_DELAY);
    connection.awaitAdmission(entered);
    entered.thenRun(
        () -> {
          if (connection.isClosed()) {
            return;
          }
          if (connection.hasNotGivenUp()) {
            layer.run();
          } else {
            connection.close();
          }
        });
  }

  boolean isSettingUp() {
    return setup != null;
  }

  /** Releases the slot for the setup, which lasts until the first input has been processed. */
  void endSetup() {
    AdmissionQueue.Slot held = setup;
    if (held != null) {
      setup = null;
      held.leave();
    }
  }

  /**
   * Passes the first bytes of a request to the HTTP layer, either immediately or once the request
   * is admitted.
   *
   * @param isFirst whether no request of the connection has been parsed
   * @param hasLayer whether an HTTP layer is attached, through which a refusal must pass
   */
  void admit(ByteString bytes, boolean isFirst, boolean hasLayer) {
    int length = queue == null ? 0 : FirstBytes.headLengthOfData(bytes);
    if (length > 0) {
      slot = queue.enter(arrivalOr(Arrival.ESTABLISHED));
    }
    if (length == 0 || slot.isDone()) {
      connection.wake();
      return;
    }
    AdmissionQueue.Slot current = slot;
    String head = bytes.take(length).decodeString(StandardCharsets.ISO_8859_1);
    // Under overload, the first request of a connection may wait only half as long, because it has
    // already spent an unknown time in the operating system's accept queue. During a storm, it
    // needs the whole time to prove that its client is patient.
    Duration whole = heads.maxWait(head);
    Duration maxWait =
        isFirst && queue.hasLongBacklog() && !queue.isRetryStorm()
            ? Duration.ofNanos(whole.toNanos() / 2)
            : whole;
    current.refuseAfter(maxWait);
    connection.awaitAdmission(current);
    current.thenRun(() -> onCompleted(current, head, isFirst, hasLayer, maxWait));
  }

  private void onCompleted(
      AdmissionQueue.Slot completed,
      String head,
      boolean isFirst,
      boolean hasLayer,
      Duration maxWait) {
    synchronized (connection) {
      if (completed != slot) {
        return; // The slot has already been claimed or released.
      }
      Duration waited = Duration.ofNanos(completed.ageNanos());
      if (!connection.hasNotGivenUp()) {
        connection.close();
      } else if (!hasLayer && (!completed.join() || waited.compareTo(maxWait) > 0)) {
        refuse(head, isFirst, waited);
      } else {
        connection.wake();
      }
    }
  }

  /** Keeps the connection open if the end of the request is certain, which saves a reconnect. */
  private void refuse(String head, boolean isFirst, Duration waited) {
    if (FirstBytes.isOneKeepAliveRequest(head, connection.unreadBytes())) {
      leave();
      connection.answerAndContinue(heads.refusal(head, waited, false));
    } else if (isFirst) {
      leave();
      connection.answerLast(heads.refusal(head, waited, true));
    } else {
      connection.wake(); // An HTTP layer finds the end of the request, and then refuses it.
    }
  }

  /**
   * Returns whether a request has entered the admission queue but has not been parsed yet. The
   * request may already have been admitted.
   */
  boolean isPending() {
    return slot != null;
  }

  /** Returns whether a request is still queued for admission. */
  private boolean isWaiting() {
    return slot != null && !slot.isDone();
  }

  /**
   * Returns the admission slot, or null if there is none. From now on, the caller is responsible
   * for releasing the slot.
   */
  AdmissionQueue.Slot claim() {
    AdmissionQueue.Slot current = slot;
    slot = null;
    return current;
  }

  /**
   * Releases an admission slot that was already granted at the previous call of this method, and
   * that no parsed request has taken over since. Without this periodic check, the slot would leak
   * if the input is not a valid request and the HTTP layer cannot report the error yet, because it
   * is still streaming an earlier response.
   */
  void sweep() {
    AdmissionQueue.Slot held = setup;
    if (held != null && held.ageNanos() > MAX_SETUP_DELAY.toNanos()) {
      endSetup();
    }
    if (slot == unclaimed) {
      leave();
    }
    unclaimed = isWaiting() ? null : slot;
  }

  void leave() {
    if (slot != null) {
      claim().leave();
    }
  }
}
