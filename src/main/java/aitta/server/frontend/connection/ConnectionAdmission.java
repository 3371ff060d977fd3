package aitta.server.frontend.connection;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.apache.pekko.util.ByteString;

/**
 * Queues the requests of one connection for admission before Pekko HTTP parses them, so that a
 * request that is refused under overload costs almost no CPU time. Only requests under /v1/ whose
 * head arrives in one piece wait here. All methods must be called with the connection's lock held.
 */
public final class ConnectionAdmission {
  /** Inspects the head of a queued request: its request line and headers, in ISO 8859-1. */
  public interface Heads {
    /** Returns how long the request may wait. */
    Duration maxWait(String head);

    /** Returns the final response for a first request that waited too long to be parsed at all. */
    ByteString refusal(String head, Duration waited);
  }

  private final ClientConnection connection;
  private AdmissionQueue queue; // null if requests bypass admission control
  private Heads heads;
  private AdmissionQueue.Permit permit; // the next request's permit, or null
  private AdmissionQueue.Permit unclaimed; // the permit that was already granted at the last sweep

  ConnectionAdmission(ClientConnection connection) {
    this.connection = connection;
  }

  void queueIn(AdmissionQueue queue, Heads heads) {
    this.queue = queue;
    this.heads = heads;
  }

  /**
   * Wakes the HTTP layer for the first bytes of a request, immediately or once it is admitted.
   *
   * @param isFirst whether the HTTP layer has yet to be materialized
   */
  void admit(ByteString bytes, boolean isFirst) {
    int length = queue == null ? 0 : FirstBytes.headLengthOfData(bytes);
    if (length > 0) {
      permit = queue.enter();
    }
    if (length == 0 || permit.isDone()) {
      connection.wake();
      return;
    }
    AdmissionQueue.Permit current = permit;
    String head = bytes.take(length).decodeString(StandardCharsets.ISO_8859_1);
    // Under overload, a new connection has already spent an unknown time in the accept backlog.
    Duration whole = heads.maxWait(head);
    Duration maxWait = isFirst && queue.isCrowded() ? Duration.ofNanos(whole.toNanos() / 2) : whole;
    current.refuseAfter(maxWait);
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
      } else if (firstHead != null && waited.compareTo(maxWait) > 0) {
        leave();
        connection.answerLast(heads.refusal(firstHead, waited));
      } else {
        connection.wake();
      }
    }
  }

  /** Returns whether a request holds a permit, granted or not, and has not begun. */
  boolean isPending() {
    return permit != null;
  }

  /** Returns whether a request is still queued for admission. */
  boolean isWaiting() {
    return permit != null && !permit.isDone();
  }

  /** Hands the permit over to the request. Returns null if there is none. */
  AdmissionQueue.Permit claim() {
    AdmissionQueue.Permit current = permit;
    permit = null;
    return current;
  }

  /**
   * Releases a granted permit that no request has claimed since the previous sweep. This happens
   * when the input contains no valid request and the HTTP layer cannot report the error, because it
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
