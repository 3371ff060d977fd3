package aitta.server.cluster.peer;

import aitta.core.model.BoundedMap;
import java.util.List;
import java.util.Map;

/**
 * Estimates the delay of a peer's messages without synchronized clocks. The fastest recent message
 * is assumed to have no delay, and other messages are measured against this baseline. This detects
 * messages that were stuck in a paused process or a full queue. For a peer that has just started,
 * the {@link Handshake} provides the baseline. Not thread-safe.
 *
 * <p>A new history begins each time the peer restarts, because its clock may have been adjusted in
 * between.
 */
public final class MessageDelayEstimate {
  /**
   * The length of a measurement window. Only two windows are kept, so that the estimate adapts
   * after a clock is adjusted.
   */
  private static final long WINDOW_MILLIS = 60_000;

  private static final int MAX_STARTS = 4;

  /**
   * If a message appears to be delayed by at least this much, the handshake is repeated to check
   * whether the peer's clock was paused.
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
     * Applies the lower bound on the clock offset that the handshake has measured. If earlier
     * messages showed a smaller offset, the peer's clock must have been paused since they were
     * sent. In that case, the delay of all later messages is measured against the bound.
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
        // Clamp the delay to 0, because this node's clock may also have been paused.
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
      // Use the smaller of the two clock offsets. If a clock has jumped since the handshake, recent
      // messages may show a smaller offset than the handshake did.
      return difference - (isNew ? Math.min(handshake.minClockOffset(), none) : none);
    }
  }

  private final Map<Long, History> starts = BoundedMap.ofLastUsed(MAX_STARTS);

  /**
   * Returns the handshake with the run of the peer that started at {@code startMillis}. A message
   * from that run must already have been passed to {@link #of}.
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
