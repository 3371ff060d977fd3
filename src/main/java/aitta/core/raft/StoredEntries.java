package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.List;

/**
 * Gives {@link RaftProtocol} the entries that it has had persisted, because the protocol keeps only
 * their {@link LogOutline}. It corresponds to {@code Storage} in etcd's Raft library.
 *
 * <p>The caller of the protocol controls memory and bandwidth here: a method may return only the
 * first of the requested entries, or none. The protocol asks again at each later input, so the
 * caller must pass it a {@link Fact.Signal#TICK} once more entries can be loaded.
 */
public interface StoredEntries {
  /**
   * The entries from index {@code after} (exclusive) to index {@code upTo} (inclusive).
   *
   * @param bytes the estimated size of their contents
   */
  record Request(long after, long upTo, long bytes) {}

  /** Loads committed entries, which the protocol then emits in {@link Effects#committed}. */
  List<Entry> loadToApply(Request request);

  /** Loads entries that a follower lacks, which the protocol then sends to it in one append. */
  List<Entry> loadToSend(NodeId follower, Request request);

  /**
   * Returns the index of the last entry in an append of this term that contains the entry at {@code
   * index} and may still be on its way to the follower, or 0 if there is no such append. The leader
   * then waits instead of sending the entry again.
   */
  long inTransitUpTo(NodeId follower, long index);
}
