package aitta.server.cluster.peer;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the clock offset to a restarted peer, so that the delay of the peer's first messages can
 * be estimated. Comparing those messages with each other is not enough, because a broken link may
 * have delayed all of them equally. The handshake messages also carry each node's feature level.
 *
 * <p>This node sends a handshake request, and buffers incoming requests from the peer until the
 * response arrives. The peer must have sent its response after this node sent the request, which
 * gives a lower bound on the clock offset. With that bound, a delay may be overestimated but never
 * underestimated. The request is repeated until a round trip is fast, which makes the bound tight.
 *
 * <p>The handshake is repeated when messages appear to be late, because the peer's clock may have
 * stopped while its virtual machine was paused. Not thread-safe.
 */
final class Handshake {
  private static final int INTERVAL_MILLIS = 100;

  /**
   * The handshake completes when a round trip takes at most this long, because the clock offset is
   * then known precisely enough.
   */
  private static final int QUICK_MILLIS = 5;

  /**
   * After this many slow responses, the handshake completes anyway and assumes that the link has a
   * high latency.
   */
  private static final int MAX_RESPONSES = 50;

  /** A round trip that takes longer than this is attributed to congestion instead of distance. */
  private static final int MAX_DISTANCE_MILLIS = 500;

  /** The maximum number of outstanding handshake requests. Older ones are forgotten. */
  private static final int MAX_OUTSTANDING = 50;

  private static final long MAX_BUFFERED_BYTES = 4L << 20;

  /** How long the peer has to respond to a handshake request. */
  static final int RESPONSE_TIMEOUT_MILLIS = 5_000;

  private final List<Envelope> waiting = new ArrayList<>();
  // The send time of each outstanding handshake request, keyed by request id.
  private final Map<Long, Long> askedMillis = new LinkedHashMap<>();
  private long waitingBytes;
  private long nextMillis = Long.MIN_VALUE;
  private long firstResponseMillis;
  private int replies;
  private long quickestRoundTrip = Long.MAX_VALUE;
  private boolean isAnswered;
  private boolean isComplete;
  private long minClockOffset = Long.MIN_VALUE;
  private long lastClockOffset = Long.MIN_VALUE;

  /** Returns whether the handshake is complete, so that no more requests need to be sent. */
  boolean isComplete() {
    return isComplete;
  }

  /**
   * Returns whether the peer has responded at least once, so that message delays can be estimated.
   */
  boolean isAnswered() {
    return isAnswered;
  }

  /**
   * Returns a lower bound on how far this node's clock is ahead of the peer's, in milliseconds. The
   * value is valid once {@link #isAnswered} is true.
   */
  long minClockOffset() {
    return minClockOffset;
  }

  /**
   * Returns the lower bound on the clock offset that follows from the peer's most recent response,
   * ignoring earlier responses. Returns {@link Long#MIN_VALUE} if that response was not for a
   * handshake request.
   */
  long lastClockOffset() {
    return lastClockOffset;
  }

  /**
   * Returns by how many milliseconds delays are overestimated if the link is equally fast in both
   * directions. This is the time that the quickest handshake request took to reach the peer.
   */
  long likelyOverestimate() {
    return isAnswered ? quickestRoundTrip / 2 : 0;
  }

  /**
   * Returns the estimated delay, in milliseconds, that the distance to the peer explains. Even a
   * message that is on time appears to be late by a whole round trip.
   */
  long expectedDelay() {
    return quickestRoundTrip <= MAX_DISTANCE_MILLIS ? quickestRoundTrip : 0;
  }

  /**
   * Restarts a completed handshake. Unlike in the first handshake, incoming requests from the peer
   * are not buffered.
   */
  void renew() {
    if (isComplete) {
      isComplete = false;
      replies = 0;
    }
  }

  /** Returns whether a handshake request is due. If so, request {@code id} is recorded as sent. */
  boolean ask(long id, long nowMillis) {
    if (isComplete || nowMillis < nextMillis) {
      return false;
    }
    if (askedMillis.size() == MAX_OUTSTANDING) {
      askedMillis.remove(askedMillis.keySet().iterator().next());
    }
    nextMillis = nowMillis + INTERVAL_MILLIS;
    askedMillis.put(id, nowMillis);
    return true;
  }

  /**
   * Buffers a message until the peer has responded to the handshake. The message is dropped if the
   * buffer is full.
   */
  void keep(Envelope envelope) {
    int bytes = PeerFormat.sizeOf(envelope.message());
    if (waitingBytes + bytes <= MAX_BUFFERED_BYTES) {
      waiting.add(envelope);
      waitingBytes += bytes;
    }
  }

  /**
   * Processes a response from the peer. Responses to requests outside the handshake are ignored.
   *
   * @param peerMillis the peer's clock when it sent the response
   * @return the buffered messages, which can now be processed
   */
  List<Envelope> replied(long id, long peerMillis, long nowMillis) {
    Long asked = askedMillis.remove(id);
    lastClockOffset = asked == null ? Long.MIN_VALUE : asked - peerMillis;
    if (asked == null) {
      return List.of();
    }
    quickestRoundTrip = Math.min(quickestRoundTrip, nowMillis - asked);
    minClockOffset = Math.max(minClockOffset, lastClockOffset);
    if (!isAnswered) {
      isAnswered = true;
      firstResponseMillis = nowMillis;
      // Count only requests sent after the first response arrived, because a broken link may have
      // delayed the earlier requests.
    } else if (asked >= firstResponseMillis) {
      replies++;
    }
    isComplete = nowMillis - asked <= QUICK_MILLIS || replies == MAX_RESPONSES;
    List<Envelope> released = List.copyOf(waiting);
    waiting.clear();
    return released;
  }
}
