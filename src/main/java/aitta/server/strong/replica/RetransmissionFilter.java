package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import aitta.core.raft.Message;
import aitta.core.raft.Position;
import java.util.HashMap;
import java.util.Map;

/**
 * Drops early retransmissions of large Raft appends. Raft tolerates the loss of any message, and
 * tries again. Confined to the replica's actor.
 *
 * <p>Large messages travel on a separate channel. If leader A's append waits there for half a
 * second, A's probe overtakes it, and follower B reports that the entry is missing. Sending another
 * copy each time would lengthen the queue that caused the delay, until no append arrives in time.
 */
final class RetransmissionFilter {
  /** The size from which an append takes the channel for large messages. */
  static final int LARGE_BYTES = 128 << 10;

  static final long MIN_INTERVAL_MILLIS = 2_000;

  /** The last large append to one follower, identified by the position of its first entry. */
  private record Sent(long term, Position first, long atMillis) {}

  private final Map<NodeId, Sent> last = new HashMap<>();

  /** Returns whether to send the message now, and remembers it if so. */
  boolean admit(NodeId to, Message message, long nowMillis) {
    if (!(message.body() instanceof Message.Append append) || !isLarge(append)) {
      return true;
    }
    Sent next = new Sent(message.term(), append.entries().get(0).at(), nowMillis);
    Sent previous = last.get(to);
    if (previous != null
        && previous.term() == next.term()
        && previous.first().equals(next.first())
        && nowMillis - previous.atMillis() < MIN_INTERVAL_MILLIS) {
      return false;
    }
    last.put(to, next);
    return true;
  }

  private static boolean isLarge(Message.Append append) {
    return append.entries().stream().mapToLong(entry -> entry.content().sizeBytes()).sum()
        >= LARGE_BYTES;
  }
}
