package aitta.server.cluster.peer;

import aitta.core.model.BoundedMap;
import java.util.List;
import java.util.Map;

/**
 * Estimates the delay of a peer's messages without synchronized clocks. The fastest recent message
 * is the baseline with zero delay, and other messages are measured against it. This detects
 * messages that were stuck in a paused process or a full queue. For a peer that has just started,
 * the {@link Handshake} provides the baseline. Not thread-safe.
 *
 * <p>Each incarnation of a peer has its own history, because its clock may have been adjusted
 * between restarts.
 */
public final class MessageDelayEstimate {
  /**
   * The length of a measurement window. Only two windows are kept, so that the estimate adapts
   * after a clock is adjusted.
   */
  private static final long WINDOW_MILLIS = 60_000;

  private static final int MAX_STARTS = 4;

  /**
   * A delay of at least this much repeats the handshake, to check whether the peer's clock was
   * paused.
   */
  private static final long SUSPICIOUS_MILLIS = 100;

  private static final class History {
    private final Handshake handshake = new Handshake();
    private final long firstMillis;
    private long windowStart;
    private long
        // The smallest difference between receive time and send time in the current window.
        quickest;
    // The smallest difference between receive time and send time in the previous window.
    private long quickestBefore;
    // The send time of the first message after the peer's clock was paused.
    private long resumedMillis = Long.MIN_VALUE;
    private long quickestUntilThen = Long.MAX_VALUE;

    private History(long difference, long receivedMillis) {
      firstMillis = receivedMillis;
      windowStart = receivedMillis;
      quickest = difference;
      quickestBefore = difference;
    }

    /**
     * Applies a lower bound on the clock offset from the handshake. If earlier messages showed a
     * smaller offset, the peer's clock has been paused since. The bound then becomes the baseline
     * for messages sent from now on.
     */
    private void atLeast(long bound, long sentMillis, long receivedMillis) {
      long none = Math.min(quickest, quickestBefore);
      if (bound > none) {
        quickestUntilThen = Math.min(quickestUntilThen, none);
        resumedMillis = sentMillis;
        windowStart = receivedMillis;
        quickest = bound;
        quickestBefore = bound;
      }
    }

    private long of(long difference, long sentMillis, long receivedMillis) {
      if (sentMillis < resumedMillis) {
        // Clamped to 0, because this node's clock may also have been paused.
        return Math.max(0, difference - quickestUntilThen);
      }
      if (receivedMillis - windowStart > WINDOW_MILLIS || receivedMillis < windowStart) {
        windowStart = receivedMillis;
        quickestBefore = quickest;
        quickest = difference;
      }
      quickest = Math.min(quickest, difference);
      boolean isNew = handshake.isAnswered() && receivedMillis - firstMillis <= 2 * WINDOW_MILLIS;
      long none = Math.min(quickest, quickestBefore);
      // If a clock has jumped since the handshake, newer messages give a lower baseline.
      return difference - (isNew ? Math.min(handshake.minClockOffset(), none) : none);
    }
  }

  private final Map<Long, History> starts = BoundedMap.ofLastUsed(MAX_STARTS);

  /**
   * Returns the handshake with the peer incarnation that started at {@code startMillis}. A message
   * from that incarnation must have been received.
   */
  Handshake handshake(long startMillis) {
    return starts.get(startMillis).handshake;
  }

  /**
   * Passes a response to {@link Handshake#replied}, and returns the buffered messages that can now
   * be processed.
   */
  List<Envelope> replied(Envelope reply, long receivedMillis) {
    History history = starts.get(reply.startMillis());
    long peerMillis = reply.startMillis() + reply.sentMillis();
    List<Envelope> released =
        history.handshake.replied(reply.message().id(), peerMillis, receivedMillis);
    history.atLeast(history.handshake.lastClockOffset(), reply.sentMillis(), receivedMillis);
    return released;
  }

  /**
   * Estimates the delay of a message.
   *
   * @param startMillis the sender's wall clock time at its startup
   * @param sentMillis the send time, relative to that startup
   * @return the delay in milliseconds, never negative
   */
  public long of(long startMillis, long sentMillis, long receivedMillis) {
    long difference = receivedMillis - startMillis - sentMillis;
    History history =
        starts.computeIfAbsent(startMillis, start -> new History(difference, receivedMillis));
    long late = history.of(difference, sentMillis, receivedMillis);
    if (late >= SUSPICIOUS_MILLIS) {
      history.handshake.renew();
    }
    return late;
  }
}
