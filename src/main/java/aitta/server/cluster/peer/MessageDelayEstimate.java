package aitta.server.cluster.peer;

import aitta.core.model.BoundedMap;
import java.util.List;
import java.util.Map;

/**
 * Estimates how late a peer's messages are, without relying on synchronized clocks. The quickest
 * recent message counts as not late at all; others are late by the difference. So a message that
 * lay in a paused process or a full queue is recognized. For a peer that has just started, the
 * {@link Handshake} gives the baseline. Used by one thread.
 *
 * <p>Each start of a peer has a history of its own, as its clock may have been set in between.
 */
public final class MessageDelayEstimate {
  /** Length of a window; only two are kept, so that the estimate follows a clock that was set. */
  private static final long WINDOW_MILLIS = 60_000;

  private static final int MAX_STARTS = 4;

  /** Delay from which on a peer is asked whether its clock has stood still. */
  private static final long SUSPICIOUS_MILLIS = 100;

  private static final class History {
    private final Handshake handshake = new Handshake();
    private final long firstMillis;
    private long windowStart;
    private long
        quickest; // smallest difference between receiver's and sender's clock in this window
    private long quickestBefore; // the same for the previous window
    private long resumedMillis = Long.MIN_VALUE; // sending time of the first message since a pause
    private long quickestUntilThen = Long.MAX_VALUE;

    private History(long difference, long receivedMillis) {
      firstMillis = receivedMillis;
      windowStart = receivedMillis;
      quickest = difference;
      quickestBefore = difference;
    }

    /**
     * Takes in a lower bound of the difference. If messages were quicker than that, the peer's
     * clock has stood still since: then those that it sends from now on are no later than the bound
     * says.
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
        return Math.max(0, difference - quickestUntilThen); // this clock may have stood still, too
      }
      if (receivedMillis - windowStart > WINDOW_MILLIS || receivedMillis < windowStart) {
        windowStart = receivedMillis;
        quickestBefore = quickest;
        quickest = difference;
      }
      quickest = Math.min(quickest, difference);
      boolean isNew = handshake.isAnswered() && receivedMillis - firstMillis <= 2 * WINDOW_MILLIS;
      long none = Math.min(quickest, quickestBefore);
      // A clock may have jumped since the handshake; then newer messages show it.
      return difference - (isNew ? Math.min(handshake.least(), none) : none);
    }
  }

  private final Map<Long, History> starts = BoundedMap.ofLastUsed(MAX_STARTS);

  /** Handshake of a start from which a message has come. */
  Handshake handshake(long startMillis) {
    return starts.get(startMillis).handshake;
  }

  /** Takes in a reply of the peer, see {@link Handshake#replied}. */
  List<Envelope> replied(Envelope reply, long receivedMillis) {
    History history = starts.get(reply.startMillis());
    long peerMillis = reply.startMillis() + reply.sentMillis();
    List<Envelope> released =
        history.handshake.replied(reply.message().id(), peerMillis, receivedMillis);
    history.atLeast(history.handshake.newest(), reply.sentMillis(), receivedMillis);
    return released;
  }

  /**
   * Estimates the delay of a message.
   *
   * @param startMillis sender's clock at its start
   * @param sentMillis time of sending, since that start
   * @return delay in ms, 0 or more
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
