package aitta.server.cluster.peer;

import aitta.core.model.BoundedMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Estimates the delay of a peer's messages without synchronized clocks. This detects messages that
 * were stuck in the network, a paused process or a full queue. Not thread-safe.
 *
 * <p>A message's receive time minus its send time is its delay plus the offset between the two
 * monotonic clocks. A faster message lowers the assumed offset, but only a {@link Handshake} raises
 * it. Slow messages alone never do, because a link may delay all messages for any length of time.
 *
 * <p>A new history begins each time the peer restarts, because its clock may have been adjusted in
 * between.
 */
public final class MessageDelayEstimate {
  /**
   * If all messages within this time appear to be delayed by more than {@link #DRIFT_MILLIS}, the
   * handshake is repeated to check whether the clocks have drifted apart.
   */
  private static final long WINDOW_MILLIS = 60_000;

  private static final long DRIFT_MILLIS = 5;

  private static final int MAX_STARTS = 4;

  /**
   * If a message appears to be delayed by this much more than expected, the handshake is repeated
   * to check whether the peer's clock was paused.
   */
  private static final long SUSPICIOUS_MILLIS = 100;

  private static final class History {
    private final Handshake handshake = new Handshake();
    // When a message last appeared to be on time, or the drift was last checked.
    private long windowStart;
    // The smallest difference between receive time and send time since the offset was last raised.
    private long quickest;
    // The send time of the first message after the peer's clock was paused.
    private long resumedMillis = Long.MIN_VALUE;
    private long quickestUntilThen = Long.MAX_VALUE;

    private History(long difference, long receivedMillis) {
      windowStart = receivedMillis;
      quickest = difference;
    }

    /**
     * Applies the lower bound on the clock offset that the handshake has measured. If earlier
     * messages showed a smaller offset, the peer's clock must have drifted or been paused since
     * they were sent. In that case, the delay of all later messages is measured against the bound.
     */
    private void atLeast(long bound, long sentMillis) {
      if (bound > quickest) {
        quickestUntilThen = Math.min(quickestUntilThen, quickest);
        resumedMillis = sentMillis;
        quickest = bound;
      }
    }

    private long of(long difference, long sentMillis, long receivedMillis) {
      if (sentMillis < resumedMillis) {
        // Clamp the delay to 0, because this node's clock may also have been paused.
        return Math.max(0, difference - quickestUntilThen);
      }
      quickest = Math.min(quickest, difference);
      // Use the smaller of the two clock offsets. If this node's clock has fallen behind since the
      // handshake, messages show a smaller offset than the handshake did.
      long offset =
          handshake.isAnswered() ? Math.min(handshake.minClockOffset(), quickest) : quickest;
      long late = difference - offset;
      if (late <= DRIFT_MILLIS) {
        windowStart = receivedMillis;
      } else if (receivedMillis - windowStart > WINDOW_MILLIS) {
        windowStart = receivedMillis;
        handshake.renew();
      }
      return late;
    }
  }

  private final Map<Long, History> starts = BoundedMap.ofLastUsed(MAX_STARTS);
  private int runs;

  /** Returns the number of the peer's runs from which a message has arrived. */
  int runs() {
    return runs;
  }

  /**
   * Returns the handshake with the run of the peer that started at {@code startMillis}. A message
   * from that run must already have been passed to {@link #of}.
   */
  Handshake handshake(long startMillis) {
    return Objects.requireNonNull(starts.get(startMillis)).handshake;
  }

  /**
   * Passes a response to {@link Handshake#replied}, and returns the buffered messages that can now
   * be processed.
   */
  List<Envelope> replied(Envelope reply, long receivedMillis) {
    History history = Objects.requireNonNull(starts.get(reply.startMillis()));
    long peerMillis = reply.startMillis() + reply.sentMillis();
    List<Envelope> released =
        history.handshake.replied(reply.message().id(), peerMillis, receivedMillis);
    history.atLeast(history.handshake.lastClockOffset(), reply.sentMillis());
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
    History history = starts.get(startMillis);
    if (history == null) {
      history = new History(difference, receivedMillis);
      starts.put(startMillis, history);
      runs++;
    }
    long late = history.of(difference, sentMillis, receivedMillis);
    if (late - history.handshake.expectedDelay() >= SUSPICIOUS_MILLIS) {
      history.handshake.renew();
    }
    return late;
  }
}
