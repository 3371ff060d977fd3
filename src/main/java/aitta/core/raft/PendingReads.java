package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.HashSet;
import java.util.Set;

/**
 * Reads that wait until a majority has confirmed the leader. Raft, section 6.4. Those that come
 * while a round is on its way share the next one.
 *
 * @param asked newest read
 * @param round newest read that the present round confirms
 * @param confirmed who has confirmed the round, the leader included
 * @param fresh newest read that may be answered
 */
record PendingReads(long asked, long round, Set<NodeId> confirmed, long fresh) {
  static final PendingReads NONE = new PendingReads(0, 0, Set.of(), 0);

  PendingReads {
    confirmed = Set.copyOf(confirmed);
  }

  boolean isWaiting() {
    return asked > fresh;
  }

  boolean isRoundOpen() {
    return round > fresh;
  }

  /** Whether the round still lacks the word of this owner. */
  boolean lacks(NodeId peer) {
    return isRoundOpen() && !confirmed.contains(peer);
  }

  PendingReads ask(long read) {
    return new PendingReads(Math.max(asked, read), round, confirmed, fresh);
  }

  PendingReads begin(NodeId leader) {
    return new PendingReads(asked, asked, Set.of(leader), fresh);
  }

  PendingReads confirm(NodeId peer, long read) {
    if (read != round) {
      return this;
    }
    Set<NodeId> more = new HashSet<>(confirmed);
    more.add(peer);
    return new PendingReads(asked, round, more, fresh);
  }

  PendingReads end() {
    return new PendingReads(asked, round, confirmed, round);
  }
}
