package aitta.core.raft;

import aitta.core.model.Invariant;
import aitta.core.model.NodeId;
import java.util.HashSet;
import java.util.Set;

/**
 * Linearizable reads that wait for a majority to confirm the leadership. Reads that arrive during a
 * confirmation round share the next round. Ongaro, section 6.4.
 *
 * @param asked number of the newest read
 * @param round number of the newest read that the current round covers
 * @param confirmed the replicas that have confirmed the current round, including the leader
 * @param fresh number of the newest read that may be served
 */
record PendingReads(long asked, long round, Set<NodeId> confirmed, long fresh) {
  static final PendingReads NONE = new PendingReads(0, 0, Set.of(), 0);

  PendingReads {
    confirmed = Set.copyOf(confirmed);
    Invariant.check(
        fresh <= round && round <= asked,
        "read %d may be served, but the latest round covers reads up to %d",
        fresh,
        round);
  }

  boolean isWaiting() {
    return asked > fresh;
  }

  boolean isRoundOpen() {
    return round > fresh;
  }

  /** Returns whether the current round still awaits a confirmation from {@code peer}. */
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
