package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.Backlog;
import aitta.server.cluster.peer.Peers;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether one message may be sent again. Confined to the replica's actor.
 *
 * <p>Large messages travel on a separate channel. While leader A's append waits there, A's probe
 * overtakes it, and follower B reports that the entry is missing. Sending another copy after any
 * fixed time would lengthen the queue that caused the delay, until no append arrives in time. The
 * message is therefore repeated only after it has left the channel.
 */
final class RetransmissionFilter {
  private final Peers peers;
  private final NodeId to;
  private final long bytes;
  private @Nullable Backlog backlog; // null until the message is missed
  private boolean wasQueued;

  /** Creates the filter for a message of this size that has just been sent. */
  RetransmissionFilter(Peers peers, NodeId to, long bytes) {
    this.peers = peers;
    this.to = to;
    this.bytes = bytes;
  }

  /**
   * Handles a report that the message is missing, and returns whether it may still arrive. The
   * first report after the message has left the channel does not count, because it may have been
   * made just before the message arrived.
   */
  boolean isInTransit() {
    boolean mayBeOutdated = wasQueued;
    wasQueued = isQueued();
    return wasQueued || mayBeOutdated;
  }

  /** Returns whether the message may still be in the channel. */
  boolean isQueued() {
    if (backlog == null) {
      backlog = peers.backlog(to, bytes);
    }
    return !backlog.isCleared();
  }
}
