package aitta.server.store.feed;

import aitta.server.cluster.peer.message.FeedMessage;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * What one node tells of changes there. Knows no actor and no clock. For one thread.
 *
 * <p>What changed before the node knew that a bucket is followed here, or is told in an answer that
 * was lost, counts as changed everywhere in that bucket's slot.
 */
final class WatchedNode {
  private BitSet confirmed = new BitSet(); // slots of which nothing was missed so far
  private BitSet asked = new BitSet();
  private long heard;
  private long question; // number of the open one, or the last

  /** Begins a question, which takes the place of the one before. */
  void ask(BitSet slots) {
    asked = (BitSet) slots.clone();
    question++;
  }

  /** Makes the question that was begun. */
  FeedMessage.Watch message(long id) {
    return new FeedMessage.Watch(id, heard, asked.toLongArray());
  }

  /** Number of the question that is open, or was last. */
  long question() {
    return question;
  }

  /** Whether the node has been asked for all these slots. */
  boolean knows(BitSet slots) {
    BitSet more = (BitSet) slots.clone();
    more.andNot(asked);
    return more.isEmpty();
  }

  /**
   * Takes in an answer.
   *
   * @return ranges with changes, by slot; null for a slot in which any may have some
   */
  Map<Integer, BitSet> answered(FeedMessage.Noticed answer) {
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
