package aitta.server.cluster.request;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.PeerMessage;

/**
 * State machine that runs one request, or one phase of it, inside a {@link RequestActor}. Each
 * handler returns the coordinator that continues the request: this one, another, or {@link #ENDED}.
 */
public interface Coordinator {
  /** Coordinator of a finished request, which ignores everything. */
  Coordinator ENDED =
      new Coordinator() {
        @Override
        public Coordinator onResponse(NodeId from, PeerMessage.Reply reply) {
          return this;
        }

        @Override
        public Coordinator onWake() {
          return this;
        }

        @Override
        public void close() {}
      };

  /** Handles the response of a node, which may be this one. Its id is still open. */
  Coordinator onResponse(NodeId from, PeerMessage.Reply reply);

  /** Handles the response to a request that only actors of this node exchange. */
  default Coordinator onLocalResponse(LocalResponse response) {
    return this;
  }

  /** Called when the time of {@link RunningRequest#wakeAt} has come. */
  Coordinator onWake();

  /** Closes its ids and releases what it holds. Idempotent. */
  void close();
}
