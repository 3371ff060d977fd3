package aitta.server.frontend.connection;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.apache.pekko.util.ByteString;

/**
 * Queues the requests of one connection for admission before Pekko HTTP parses them, so that a
 * request that is refused or abandoned costs almost no CPU time. A request waits here only if its
 * path is under /v1/ and its request line and headers arrived in one read. All methods must be
 * called with the connection's lock held.
 */
public final class ConnectionAdmission {
  /** Inspects the head of a queued request: its request line and headers, in ISO 8859-1. */
  public interface Heads {
    /** Returns how long the request may wait. */
    Duration maxWait(String head);

    /** Returns whether the request keeps its full maximum wait during a retry storm. */
    boolean isPatient(String head);

    /**
     * Returns the error response for a request that has waited too long for admission, on a
     * connection without an HTTP layer. The request is never parsed.
     *
     * @param isLast whether the connection closes after the response
     */
    ByteString refusal(String head, Duration waited, boolean isLast);
  }

  private final ClientConnection connection;
  private AdmissionQueue queue; // null if requests bypass admission control
  private Heads heads;
  private AdmissionQueue.Permit permit; // the next request's permit, or null
  // The granted permit that the previous call of sweep() saw, or null.
  private AdmissionQueue.Permit unclaimed;

  ConnectionAdmission(ClientConnection connection) {
    this.connection = connection;
  }

  void queueIn(AdmissionQueue queue, Heads heads) {
    this.queue = queue;
    this.heads = heads;
  }

  /**
   * Passes the first bytes of a request to the HTTP layer, either immediately or once the request
   * is admitted.
   *
   * @param isFirst whether no request of the connection has been parsed, so that the HTTP layer has
   *     not been materialized yet
   */
  void admit(ByteString bytes, boolean isFirst) {
    int length = queue == null ? 0 : FirstBytes.headLengthOfData(bytes);
    if (length > 0) {
      permit = queue.enter(isFirst);
    }
    if (length == 0 || permit.isDone()) {
      connection.wake();
      return;
    }
    AdmissionQueue.Permit current = permit;
    String head = bytes.take(length).decodeString(StandardCharsets.ISO_8859_1);
    // Under overload, the first request of a connection may wait only half as long, because it has
    // already spent an unknown time in the operating system's accept queue.
    Duration whole = heads.maxWait(head);
    Duration maxWait =
        isFirst && queue.hasLongBacklog() ? Duration.ofNanos(whole.toNanos() / 2) : whole;
    current.refuseAfter(maxWait);
    // Only a refusal that bypasses the HTTP layer is much cheaper than the reconnect it prevents.
    connection.awaitAdmission(current, !isFirst || heads.isPatient(head));
    current.thenRun(() -> onCompleted(current, isFirst ? head : null, maxWait));
  }

  private void onCompleted(AdmissionQueue.Permit completed, String firstHead, Duration maxWait) {
    synchronized (connection) {
      if (completed != permit) {
        return; // The permit has already been claimed or released.
      }
      Duration waited = Duration.ofNanos(completed.ageNanos());
      if (!connection.hasNotGivenUp()) {
        connection.close();
      } else if (firstHead != null && (!completed.join() || waited.compareTo(maxWait) > 0)) {
        leave();
        refuse(firstHead, waited);
      } else {
        connection.wake();
      }
    }
  }

  /** Keeps the connection open if the end of the request is certain, which saves a reconnect. */
  private void refuse(String head, Duration waited) {
    if (FirstBytes.isOneKeepAliveRequest(head, connection.unreadBytes())) {
      connection.answerAndContinue(heads.refusal(head, waited, false));
    } else {
      connection.answerLast(heads.refusal(head, waited, true));
    }
  }

  /**
   * Returns whether a request has entered the admission queue but has not been parsed yet. The
   * request may already have been admitted.
   */
  boolean isPending() {
    return permit != null;
  }

  /** Returns whether a request is still queued for admission. */
  private boolean isWaiting() {
    return permit != null && !permit.isDone();
  }

  /**
   * Returns the admission permit, or null if there is none. From now on, the caller is responsible
   * for releasing the permit.
   */
  AdmissionQueue.Permit claim() {
    AdmissionQueue.Permit current = permit;
    permit = null;
    return current;
  }

  /**
   * Releases an admission permit that was already granted at the previous call of this method, and
   * that no parsed request has taken over since. Without this periodic check, the permit would leak
   * if the input is not a valid request and the HTTP layer cannot report the error yet, because it
   * is still streaming an earlier response.
   */
  void sweep() {
    if (permit == unclaimed) {
      leave();
    }
    unclaimed = isWaiting() ? null : permit;
  }

  void leave() {
    if (permit != null) {
      claim().leave();
    }
  }
}
