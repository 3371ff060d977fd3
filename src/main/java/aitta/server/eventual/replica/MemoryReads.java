package aitta.server.eventual.replica;

import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.replica.table.RowCache;
import aitta.server.support.clock.NodeClock;

/**
 * Answers reads from memory, on the caller's thread. A message to the {@link ReplicaGuardian} and
 * back costs more than the read itself, and its thread may be waiting for the disk.
 *
 * <p>Replies equal those of the actor: {@link RowCache} serves only caught-up replicas, under their
 * current epoch, and has each write before it is acknowledged. All other reads go to the actor.
 * Safe for use by many threads.
 */
public record MemoryReads(RowCache cache, NodeClock clock) {
  /** Returns the reply; null if the replica's actor has to be asked. */
  public PeerMessage.Reply to(int range, ReplicaGuardian.PeerRequest message) {
    if (!(message.question() instanceof PeerMessage.OfReplica question)
        || message.deadlineNanos() - clock.nanos() < 0) {
      return null;
    }
    if (question instanceof PeerMessage.Fetch fetch) {
      Siblings stored = cache.published(range, fetch.epoch(), fetch.key());
      return stored == null ? null : fetch.answer(stored, true);
    }
    if (question instanceof PeerMessage.FetchContext fetch) {
      Siblings stored = cache.published(range, fetch.epoch(), fetch.key());
      return stored == null ? null : fetch.answer(stored, true);
    }
    return null;
  }
}
