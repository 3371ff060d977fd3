package aitta.server.frontend.connection;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.apache.pekko.util.ByteString;

/**
 * Has the requests of one connection wait in a line before the HTTP layer gets them: there each
 * would cost time, however many are refused afterwards. What does not come as a whole, or is no
 * request for data, does not wait here. Guarded by the connection.
 */
public final class ConnectionAdmission {
  /** Judges a request that has to wait by its line and headers, in ISO 8859-1. */
  public interface Heads {
    /** Time that it may wait. */
    Duration patience(String head);

    /** Bytes of a last answer to a first request that is late: no HTTP layer is made for it. */
    ByteString refusal(String head, Duration waited);
  }

  private final ClientConnection connection;
  private AdmissionQueue line; // null where requests are handed on as they come
  private Heads heads;
  private AdmissionQueue.Permit turn; // of the request that comes next; null for none
  private AdmissionQueue.Permit unclaimed; // that had come at the last sweep

  ConnectionAdmission(ClientConnection connection) {
    this.connection = connection;
  }

  void queueIn(AdmissionQueue waiting, Heads judge) {
    line = waiting;
    heads = judge;
  }

  /**
   * Wakes the HTTP layer for bytes between two requests: now, or in their turn.
   *
   * @param isFirst whether that layer is still to be made
   */
  void admit(ByteString bytes, boolean isFirst) {
    int length = line == null ? 0 : FirstBytes.headLengthOfData(bytes);
    if (length > 0) {
      turn = line.enter();
    }
    if (length == 0 || turn.isDone()) {
      connection.wake();
      return;
    }
    AdmissionQueue.Permit mine = turn;
    String head = bytes.take(length).decodeString(StandardCharsets.ISO_8859_1);
    // Connections that come in a crowd have waited to be accepted, nobody knows how long.
    Duration whole = heads.patience(head);
    Duration patience = isFirst && line.isCrowded() ? Duration.ofNanos(whole.toNanos() / 2) : whole;
    mine.refuseAfter(patience);
    mine.thenRun(() -> onTurn(mine, isFirst ? head : null, patience));
  }

  private void onTurn(AdmissionQueue.Permit come, String firstHead, Duration patience) {
    synchronized (connection) {
      if (come != turn) {
        return; // it was claimed or left before
      }
      Duration waited = Duration.ofNanos(come.ageNanos());
      if (!connection.hasNotGivenUp()) {
        connection.close();
      } else if (firstHead != null && waited.compareTo(patience) > 0) {
        leave();
        connection.answerLast(heads.refusal(firstHead, waited));
      } else {
        connection.wake();
      }
    }
  }

  /** Whether a request has a turn, come or not, and has not begun. */
  boolean isPending() {
    return turn != null;
  }

  /** Whether a request waits for its turn. */
  boolean isWaiting() {
    return turn != null && !turn.isDone();
  }

  /** Hands the turn over to the request; null for none. */
  AdmissionQueue.Permit claim() {
    AdmissionQueue.Permit mine = turn;
    turn = null;
    return mine;
  }

  /**
   * Leaves a turn that has been unclaimed since the last sweep. The HTTP layer may have found no
   * request in the bytes, and cannot say so behind an answer that never ends.
   */
  void sweep() {
    if (turn == unclaimed) {
      leave();
    }
    unclaimed = isWaiting() ? null : turn;
  }

  void leave() {
    if (turn != null) {
      claim().leave();
    }
  }
}
