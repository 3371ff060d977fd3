package aitta.server.cluster.request;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.PeerMessage;

/**
 * A state machine that runs one request, or one phase of a request, inside a {@link RequestActor}.
 * Each handler returns the coordinator for the next event: {@code this}, the coordinator of the
 * next phase, or {@link #ENDED}. By default, a handler ignores its event.
 */
public interface Coordinator {
  /** The coordinator of a completed request. It ignores all events. */
  Coordinator ENDED = new Coordinator() {};

  /**
   * Handles a response from a node, which may be the local node. It is called only for request ids
   * that have not been closed.
   */
  default Coordinator onResponse(NodeId from, PeerMessage.PeerResponse reply) {
    return this;
  }

  /** Handles a response from an actor on the local node. */
  default Coordinator onLocalResponse(LocalResponse response) {
    return this;
  }

  /** Handles the timer that was set with {@link RunningRequest#wakeAt}. */
  default Coordinator onWake() {
    return this;
  }

  /** Closes the coordinator's request ids and releases its resources. This method is idempotent. */
  default void close() {}
}
