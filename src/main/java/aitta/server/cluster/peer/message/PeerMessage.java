package aitta.server.cluster.peer.message;

import aitta.core.request.Outcome;
import aitta.core.version.ClientContext;

/**
 * A request or response between nodes. The requesting node assigns the {@code id}; an id of 0 means
 * that it expects no response. This file has the messages that both engines use; those of a quorum
 * read or write are in {@link EventualMessage}.
 */
public sealed interface PeerMessage {
  long id();

  /** Returns a refusal with the id of this message. */
  default Refused refusal(Reason reason, String detail) {
    return new Refused(id(), reason, detail);
  }

  /** A request from one node to another. */
  sealed interface PeerRequest extends PeerMessage
      permits EventualMessage.ReplicaRequest,
          EventualMessage.HintRequest,
          EventualMessage.Forward,
          StrongMessage.RaftPayload,
          StrongMessage.ForwardToLeader,
          StrongMessage.LeaderSuspected,
          StrongMessage.FetchObjects,
          StrongMessage.FetchRows,
          Greet,
          NodeReport,
          Unreadable,
          RangeMessage.RangeMaintenanceRequest,
          OwnerMessage.OwnershipRequest,
          ListingMessage.ListRows,
          ChannelMessage.PubSubRequest,
          FeedMessage.Watch,
          RelayMessage,
          ControlMessage.ControlRequest {}

  /** The response to the request with the same id. */
  sealed interface PeerResponse extends PeerMessage
      permits EventualMessage.DataReply,
          EventualMessage.DigestReply,
          EventualMessage.ContextReply,
          EventualMessage.Stored,
          EventualMessage.HintStored,
          InProgress,
          Proceed,
          Forwarded,
          StrongMessage.LeaderHint,
          StrongMessage.ObjectsPage,
          StrongMessage.RowsPage,
          Greeted,
          Refused,
          RangeMessage.Compared,
          RangeMessage.Leaves,
          RangeMessage.KeyList,
          RangeMessage.SiblingsPage,
          RangeMessage.Piece,
          RangeMessage.LastCollection,
          RangeMessage.Approved,
          RangeMessage.Confirmed,
          RangeMessage.HeldHints,
          RangeMessage.Started,
          RangeMessage.Progress,
          RangeMessage.Changes,
          OwnerMessage.Voted,
          OwnerMessage.OwnerState,
          OwnerMessage.FillStatus,
          OwnerMessage.NewerReplicaSet,
          ListingMessage.Rows,
          ChannelMessage.Delivered,
          ChannelMessage.SubscriberCounts,
          FeedMessage.WatchResponse,
          ControlMessage.ControlResponse {}

  /**
   * The outcome of a request that was forwarded to an owner or a leader. The durations are 0 from
   * an owner of an eventual bucket.
   *
   * @param executingMicros for how long the leader executed the request
   * @param replicatingMicros for how long the leader then waited for a majority
   */
  record Forwarded(long id, Outcome outcome, long executingMicros, long replicatingMicros)
      implements PeerResponse {
    public Forwarded(long id, Outcome outcome) {
      this(id, outcome, 0, 0);
    }
  }

  /**
   * An interim response: the owner is coordinating a forwarded write, or the leader needs more time
   * for a request. The final response is {@link Forwarded}. As the response to a repeated {@link
   * StrongMessage.FetchObjects}, it means that the page is on its way.
   *
   * @param proceedId the id to which the requester must send {@link Proceed} before the write is
   *     executed; 0 if no confirmation is needed. A leader asks for it to renew the deadline of a
   *     Redis command
   * @param made the version that the write will store, if it has been created already
   */
  record InProgress(long id, long proceedId, ClientContext made) implements PeerResponse {}

  /**
   * Tells an owner to execute a forwarded write. The forwarding node confirms with this message
   * that the write has neither expired nor been sent to another owner. The owner asks for the
   * confirmation with {@link InProgress}, after determining which versions the write replaces. A
   * leader asks in the same way whether the sender of a delayed Redis command still waits.
   */
  record Proceed(long id) implements PeerResponse {}

  /**
   * The request of the {@link aitta.server.cluster.peer.Handshake}, in which two nodes compare
   * their clocks. No supported release reads the levels, but the format requires them.
   *
   * @param level the number of the newest {@link aitta.core.codec.FeatureLevel} that the sender
   *     supports
   */
  record Greet(long id, int level) implements PeerRequest {}

  /**
   * The response to {@link Greet}, with the feature level of the responding node.
   *
   * @param wallMillis that node's wall clock in epoch milliseconds
   */
  record Greeted(long id, int level, long wallMillis) implements PeerResponse {}

  /**
   * A placeholder for a received request that is corrupt or comes from a newer version. It is never
   * sent.
   *
   * @param why the reason to include in the refusal
   */
  record Unreadable(long id, String why) implements PeerRequest {}

  /** Reports that a node refused a request, and why. */
  record Refused(long id, Reason reason, String detail) implements PeerResponse {}

  /**
   * The reason why a node refused a request. The ordinals are part of the wire format, so add new
   * constants at the end.
   */
  enum Reason {
    /** The node has no replica of the range. */
    NOT_OWNER,
    /** The replica is starting and has not yet recovered its state. */
    STARTING,
    /** Too many writes are waiting for the disk. */
    OVERLOADED,
    /** The disk is full or has failed. */
    DISK,
    /** The stored data is damaged. */
    DAMAGED,
    /** The deadline of the request has passed. */
    LATE,
    /** The request needs a replica that has caught up, and this replica has not. */
    NOT_CAUGHT_UP,
    /**
     * The two replicas have applied different numbers of rounds of tombstone garbage collection.
     */
    OTHER_COLLECTIONS,
    /** The next replica set of the range is being decided. The sender should retry shortly. */
    SEALED,
    /** The replica does not know the replica set epoch of the request yet. */
    UNAWARE,
    /** The node is leaving the cluster and accepts no new hints. */
    LEAVING,
    /** The key's data would exceed the size limit for siblings. */
    TOO_LARGE,
    /**
     * The receiver does not know this type of request, or the requester does not know the response
     * type or refusal reason. The requester falls back to an older request type if there is one,
     * and otherwise treats the node as failed.
     */
    NOT_UNDERSTOOD,
    /**
     * A change feed consumer has missed deletes whose tombstones have been garbage collected, so it
     * must restart from scratch.
     */
    FORGOTTEN,
    /**
     * The change feed cursor refers to changes that have since been rolled back. The consumer must
     * not resume from this cursor on another owner either.
     */
    ROLLED_BACK,
    /**
     * The replica cannot create a version until a slow disk write has finished. Another owner may
     * be able to.
     */
    STALLED,
    /** The request triggered a bug in the replica, and would do so again if it were resent. */
    INTERNAL_ERROR,
    /**
     * The two nodes disagree on whether the bucket is strong, or on where its keys are stored. One
     * of them has outdated settings.
     */
    OTHER_CONSISTENCY
  }
}
