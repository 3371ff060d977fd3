package aitta.server.cluster.peer;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds out how late the first messages of a restarted peer are, and what it can read. The messages
 * may all have waited for the same broken link, so their relative delays say nothing.
 *
 * <p>This node asks the peer a question and holds back the peer's own questions until the reply.
 * The reply was sent after the question, which bounds the difference of the clocks: messages may
 * seem later than they are, never less late. Questions are repeated until a reply is quick, which
 * makes the bound tight. Used by one thread.
 *
 * <p>It is renewed when messages seem late: the peer's clock may have stood still, in a virtual
 * machine that was paused.
 */
final class Handshake {
  private static final int INTERVAL_MILLIS = 100;

  /** Round trip at which the bound counts as tight. */
  private static final int QUICK_MILLIS = 5;

  /** Replies after which the peer counts as simply far away. */
  private static final int MOST_REPLIES = 50;

  /** Limit of unanswered questions; older ones are forgotten. */
  private static final int MOST_OPEN = 50;

  private static final long MOST_BYTES = 4L << 20;

  /** Time that the peer has for an answer. */
  static final int ANSWER_MILLIS = 5_000;

  private final List<Envelope> waiting = new ArrayList<>();
  private final Map<Long, Long> askedMillis = new LinkedHashMap<>(); // by id of the question
  private long waitingBytes;
  private long nextMillis = Long.MIN_VALUE;
  private long answeredMillis;
  private int replies;
  private boolean isAnswered;
  private boolean isOver;
  private long least = Long.MIN_VALUE;
  private long newest = Long.MIN_VALUE;

  /** Whether no more questions are needed. */
  boolean isOver() {
    return isOver;
  }

  /** Whether a reply has come, so that delays can be judged. */
  boolean isAnswered() {
    return isAnswered;
  }

  /**
   * Lower bound of how far this node's clock is ahead of the peer's, in ms. Valid once {@link
   * #isAnswered}.
   */
  long least() {
    return least;
  }

  /** The same bound as the last reply alone gives it; the lowest number if that was to another. */
  long newest() {
    return newest;
  }

  /** Begins to ask again, without holding back anything. */
  void renew() {
    if (isOver) {
      isOver = false;
      replies = 0;
    }
  }

  /** Whether to ask now. If so, the question {@code id} counts as asked. */
  boolean ask(long id, long nowMillis) {
    if (isOver || nowMillis < nextMillis) {
      return false;
    }
    if (askedMillis.size() == MOST_OPEN) {
      askedMillis.remove(askedMillis.keySet().iterator().next());
    }
    nextMillis = nowMillis + INTERVAL_MILLIS;
    askedMillis.put(id, nowMillis);
    return true;
  }

  /** Holds back a message until a reply has come. Drops it if too much is waiting. */
  void keep(Envelope envelope) {
    int bytes = PeerFormat.sizeOf(envelope.message());
    if (waitingBytes + bytes <= MOST_BYTES) {
      waiting.add(envelope);
      waitingBytes += bytes;
    }
  }

  /**
   * Takes in a reply; ignores one that is not to a handshake question.
   *
   * @param peerMillis peer's time when it sent the reply
   * @return messages that were held back
   */
  List<Envelope> replied(long id, long peerMillis, long nowMillis) {
    Long asked = askedMillis.remove(id);
    newest = asked == null ? Long.MIN_VALUE : asked - peerMillis;
    if (asked == null) {
      return List.of();
    }
    least = Math.max(least, newest);
    if (!isAnswered) {
      isAnswered = true;
      answeredMillis = nowMillis;
    } else if (asked >= answeredMillis) { // earlier questions may have waited for the link
      replies++;
    }
    isOver = nowMillis - asked <= QUICK_MILLIS || replies == MOST_REPLIES;
    List<Envelope> released = List.copyOf(waiting);
    waiting.clear();
    return released;
  }
}
