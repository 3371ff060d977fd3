package aitta.server.eventual.replica;

import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.replica.table.RowCache;
import aitta.server.support.clock.NodeClock;
import org.jspecify.annotations.Nullable;

/**
 * Serves reads from the row cache on the caller's thread. A round trip to the {@link
 * ReplicaGuardian} costs more than the read itself, and that actor may be blocked on the disk.
 *
 * <p>The responses are the same as the actor's, for two reasons. {@link RowCache} serves a read
 * only if the replica is caught up and the request has the current epoch. And every write reaches
 * the cache before it is acknowledged. All other reads go to the actor. This class is thread-safe.
 */
public record MemoryReads(RowCache cache, NodeClock clock) {
  /**
   * Returns the response from the cache, or null if the request must be sent to the replica actor.
   */
  public PeerMessage.@Nullable PeerResponse tryRead(
      int range, ReplicaGuardian.HandleReplicaRequest message) {
    if (!(message.request() instanceof EventualMessage.ReplicaRequest request)
        || message.deadlineNanos() - clock.nanos() < 0) {
      return null;
    }
    if (request instanceof EventualMessage.Fetch fetch) {
      boolean isDigestOnly = fetch.maxBytes() == 0;
      Siblings stored =
          isDigestOnly
              ? cache.publishedMetadata(range, fetch.epoch(), fetch.key())
              : cache.published(range, fetch.epoch(), fetch.key());
      return stored == null ? null : fetch.toResponse(stored, true);
    }
    if (request instanceof EventualMessage.FetchContext fetch) {
      Siblings stored = cache.publishedMetadata(range, fetch.epoch(), fetch.key());
      return stored == null ? null : fetch.toResponse(stored, true);
    }
    return null;
  }
}
