package aitta.server.store.feed;

import aitta.server.cluster.peer.message.FeedMessage;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * The state of this node's long poll for change notifications from one node. It uses no actor and
 * no clock. Not thread-safe.
 *
 * <p>Bucket names are hashed to a fixed number of slots, and a poll subscribes to a set of slots.
 * Notifications for a slot may have been missed if the slot is newly watched or a response was
 * lost. All ranges are then treated as changed for the buckets in that slot.
 */
final class WatchedNode {
  private BitSet confirmed = new BitSet(); // slots with no missed notifications so far
  private BitSet asked = new BitSet();
  private long heard;
  private long pollNumber; // sequence number of the latest poll

  /**
   * Starts a poll for changes in the buckets that hash to {@code slots}. It supersedes the previous
   * poll.
   */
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
   * @return the changed ranges, keyed by the hash slot of the bucket name. A null value means that
   *     any range may have changed for the buckets in that slot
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
