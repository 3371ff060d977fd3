package aitta.server.store.feed;

import aitta.server.cluster.peer.message.FeedMessage;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * The state of this node's long poll for change notifications from one node. It uses no actor and
 * no clock. Not thread-safe.
 *
 * <p>Buckets are hashed to slots. If notifications may have been missed, because the slot was not
 * yet watched or a response was lost, every range in that slot is treated as changed.
 */
final class WatchedNode {
  private BitSet confirmed = new BitSet(); // slots with no missed notifications so far
  private BitSet asked = new BitSet();
  private long heard;
  private long pollNumber; // sequence number of the latest poll

  /** Starts a poll for the given slots, superseding the previous poll. */
  void startPoll(BitSet slots) {
    asked = (BitSet) slots.clone();
    pollNumber++;
  }

  /** Builds the peer message for the current poll. */
  FeedMessage.Watch message(long id) {
    return new FeedMessage.Watch(id, heard, asked.toLongArray());
  }

  /** Returns the sequence number of the latest poll. */
  long pollNumber() {
    return pollNumber;
  }

  /** Returns whether the latest poll covers all the given slots. */
  boolean covers(BitSet slots) {
    BitSet more = (BitSet) slots.clone();
    more.andNot(asked);
    return more.isEmpty();
  }

  /**
   * Processes the response to a poll.
   *
   * @return the changed ranges by slot; a null value means that any range of that slot may have
   *     changed
   */
  Map<Integer, BitSet> onResponse(FeedMessage.WatchResponse answer) {
    heard = answer.number();
    Map<Integer, BitSet> changed = new HashMap<>();
    for (long change : answer.changes()) {
      changed.computeIfAbsent((int) (change >>> 32), slot -> new BitSet()).set((int) change);
    }
    if (answer.lost()) {
      confirmed.clear();
    }
    asked.stream().filter(slot -> !confirmed.get(slot)).forEach(slot -> changed.put(slot, null));
    confirmed = (BitSet) asked.clone();
    return changed;
  }
}
