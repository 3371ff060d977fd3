package aitta.server.eventual.coordinator;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.version.ClientContext;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.replica.WaitingWrite;
import aitta.server.strong.routing.LeaderCoordinator;

/** Coordinates one request, driven by events. For the thread of the actor that runs it. */
public interface Coordinator {
  /** Event for a coordinator. */
  sealed interface Event {}

  record Replied(NodeId from, PeerMessage.Reply reply) implements Event {}

  record VersionAssigned(WaitingWrite.Assignment reply) implements Event {}

  /**
   * Reply of this node's own replica, or of its hint store if it coordinates as a fallback node.
   *
   * @param id of the request for the version
   */
  record StoredHere(long id, PeerMessage.Reply reply) implements Event {}

  /** The wake-up time has come. */
  enum Wake implements Event {
    INSTANCE
  }

  /** Coordinator of a finished request; ignores all events. */
  Coordinator ENDED =
      new Coordinator() {
        @Override
        public Coordinator onReplied(Replied message) {
          return this;
        }

        @Override
        public Coordinator onWake() {
          return this;
        }

        @Override
        public void close() {}
      };

  /** Starts the coordinator that a client's request needs. */
  static Coordinator of(CoordinatorContext shared, Request request, RunningRequest running) {
    String bucket = request.key().bucket();
    if (shared.buckets().isStrong(bucket)) {
      return new LeaderCoordinator(shared, request, running);
    }
    if (request.needsStrongBucket()) { // the bucket has changed since the front end checked it
      running.answer(new Outcome.StrongBucketRequired(bucket));
      return ENDED;
    }
    if (request instanceof Request.Read read) {
      return ReadCoordinator.create(shared, read, running);
    }
    Request.Write write = (Request.Write) request;
    return write.seen().abbreviated()
        ? HistoryCoordinator.create(shared, write, running)
        : RoutedWrite.start(shared, write, ClientContext.NOTHING, running);
  }

  /**
   * Handles an event.
   *
   * @return the coordinator that continues the request: this one, another, or {@link #ENDED}
   */
  default Coordinator on(Event event) {
    if (event instanceof Replied replied) {
      return onReplied(replied);
    } else if (event instanceof VersionAssigned assigned) {
      return onVersionAssigned(assigned);
    } else if (event instanceof StoredHere stored) {
      return onStoredHere(stored);
    }
    return onWake();
  }

  Coordinator onReplied(Replied message);

  Coordinator onWake();

  default Coordinator onVersionAssigned(VersionAssigned message) {
    return this;
  }

  default Coordinator onStoredHere(StoredHere message) {
    return this;
  }

  /** Stops listening for replies. Idempotent. */
  void close();
}
