package aitta.server.cluster.peer.message;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.raft.Confirmation;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.version.ClientContext;
import aitta.core.version.Digest;
import aitta.core.version.Siblings;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A request or response between nodes. The requesting node assigns the {@code id}; an id of 0 means
 * that it expects no response.
 */
public sealed interface PeerMessage {
  long id();

  /** A request from one node to another. */
  sealed interface PeerRequest extends PeerMessage
      permits ReplicaRequest,
          HintRequest,
          Forward,
          RaftPayload,
          ForwardToLeader,
          LeaderSuspected,
          FetchObjects,
          FetchRows,
          Greet,
          NodeReport,
          Unreadable,
          RangeMessage.RangeMaintenanceRequest,
          OwnerMessage.OwnershipRequest,
          ListingMessage.ListRows,
          ChannelMessage.PubSubRequest,
          FeedMessage.FeedWatchRequest,
          RelayMessage,
          ControlMessage.ControlRequest {}

  /** The response to the request with the same id. */
  sealed interface PeerResponse extends PeerMessage
      permits DataReply,
          DigestReply,
          ContextReply,
          Stored,
          HintStored,
          InProgress,
          Proceed,
          Forwarded,
          LeaderHint,
          ObjectsPage,
          RowsPage,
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
          RangeMessage.CaughtUp,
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
   * A request to the replica of the key's range. The replica executes it only if both nodes are in
   * the same replica set epoch; see {@link aitta.core.ring}.
   */
  sealed interface ReplicaRequest extends PeerRequest {
    /**
     * The epoch value for requests that are not part of a quorum. A replica executes them in any
     * epoch.
     */
    int ANY_EPOCH = 0;

    Key key();

    /** Returns the replica set epoch that the sender assumes, or {@link #ANY_EPOCH}. */
    int epoch();
  }

  /** A request to the receiving node's hint store. */
  sealed interface HintRequest extends PeerRequest {
    Key key();
  }

  /**
   * Requests the versions of a key from an owner.
   *
   * @param maxBytes the size limit for the values; if they are larger, or if the limit is 0, the
   *     response contains only a digest
   */
  record Fetch(long id, Key key, int maxBytes, int epoch) implements ReplicaRequest {
    /**
     * Creates a request for either all values or only a digest.
     *
     * @param full true to request the values regardless of their size
     */
    public Fetch(long id, Key key, boolean full, int epoch) {
      this(id, key, full ? Integer.MAX_VALUE : 0, epoch);
    }

    public Fetch(long id, Key key, boolean full) {
      this(id, key, full, ANY_EPOCH);
    }

    /**
     * Builds the response from the stored versions.
     *
     * @param caughtUp whether the replica counts towards strict reads
     */
    public PeerResponse toResponse(Siblings stored, boolean caughtUp) {
      return maxBytes > 0 && stored.valueBytes() <= maxBytes
          ? new DataReply(id, stored, caughtUp)
          : new DigestReply(id, stored.digest(), caughtUp);
    }
  }

  /**
   * Requests a key's causal context from an owner, so that a write without a context can replace
   * all existing versions.
   */
  record FetchContext(long id, Key key, int epoch) implements ReplicaRequest {
    /** Builds the response from the stored versions. */
    public ContextReply toResponse(Siblings stored, boolean caughtUp) {
      return new ContextReply(
          id, new ClientContext(stored.context(), stored.highestTimestamp()), caughtUp);
    }
  }

  /**
   * Asks an owner to merge these siblings into its replica.
   *
   * @param incarnation the random id of the sender's own replica of the range (see {@link
   *     ReplicaStatus}); 0 if the sender has no replica or does not report it
   * @param seqNr the sequence number of the last durable event of the sender's replica
   */
  record Store(long id, Key key, Siblings siblings, long incarnation, long seqNr, int epoch)
      implements ReplicaRequest {
    public Store(long id, Key key, Siblings siblings, int epoch) {
      this(id, key, siblings, 0, 0, epoch);
    }

    public Store(long id, Key key, Siblings siblings) {
      this(id, key, siblings, ANY_EPOCH);
    }
  }

  /** Requests the hints for a key that the receiver holds on behalf of these owners. */
  record FetchHint(long id, Key key, List<NodeId> owners, boolean full) implements HintRequest {
    public FetchHint {
      owners = List.copyOf(owners);
    }
  }

  /** Asks a fallback node to store a hint for owners that cannot be reached. */
  record StoreHint(long id, Key key, Set<NodeId> targets, Siblings siblings)
      implements HintRequest {
    public StoreHint {
      targets = Set.copyOf(targets);
    }
  }

  /**
   * Asks an owner to coordinate a write that a client sent to a node that does not own the key. The
   * write's timeout is the client's remaining time.
   *
   * @param extraWaitMillis how long the sender keeps waiting after an {@link InProgress} response,
   *     before it tries another owner
   * @param replaced the versions that owners may have created in earlier attempts of this write;
   *     this attempt replaces them
   */
  record Forward(long id, Request.Write write, int extraWaitMillis, ClientContext replaced)
      implements PeerRequest {}

  /**
   * The request of the {@link aitta.server.cluster.peer.Handshake}, in which two nodes exchange
   * their feature levels, from which release 1.1.0 learns what it may send.
   *
   * @param level the number of the newest {@link aitta.core.codec.FeatureLevel} that the sender
   *     supports
   */
  record Greet(long id, int level) implements PeerRequest {}

  /**
   * A placeholder for a received request that is corrupt or comes from a newer version. It is never
   * sent.
   *
   * @param why the reason to include in the refusal
   */
  record Unreadable(long id, String why) implements PeerRequest {}

  /**
   * The versions of a key that a node stores.
   *
   * @param caughtUp whether this response counts towards a strict read quorum
   */
  record DataReply(long id, Siblings siblings, boolean caughtUp) implements PeerResponse {}

  /**
   * The digest of the versions of a key that a node stores.
   *
   * @param caughtUp whether this response counts towards a strict read quorum
   */
  record DigestReply(long id, Digest digest, boolean caughtUp) implements PeerResponse {}

  /**
   * The causal context and highest timestamp of a key on one owner.
   *
   * @param caughtUp whether this response counts towards a strict read quorum
   */
  record ContextReply(long id, ClientContext context, boolean caughtUp) implements PeerResponse {}

  /**
   * Confirms that the siblings are on disk.
   *
   * @param newestTimestamp the timestamp of the key's newest version, for buckets with the conflict
   *     policy {@code latest}; otherwise 0
   * @param caughtUp whether the replica had caught up; if not, it may lack a newer version
   * @param concurrent whether the replica now has several versions of the key
   * @param incarnation the random id of the replica (see {@link ReplicaStatus}); 0 in responses
   *     from hint stores
   * @param seqNr the sequence number of the event that made the write durable, or of a later event
   */
  record Stored(
      long id,
      long newestTimestamp,
      boolean caughtUp,
      boolean concurrent,
      long incarnation,
      long seqNr)
      implements PeerResponse {
    public Stored(long id, long newestTimestamp) {
      this(id, newestTimestamp, true, false, 0, 0);
    }
  }

  /** Confirms that a hint for these owners is on disk. */
  record HintStored(long id, Set<NodeId> targets) implements PeerResponse {
    public HintStored {
      targets = Set.copyOf(targets);
    }
  }

  /**
   * An interim response: the owner is coordinating a forwarded write, or the leader needs more time
   * for a request. The final response is {@link Forwarded}. As the response to a repeated {@link
   * FetchObjects}, it means that the page is on its way.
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
   * The response to {@link Greet}, with the feature level of the responding node.
   *
   * @param wallMillis that node's wall clock in epoch milliseconds
   */
  record Greeted(long id, int level, long wallMillis) implements PeerResponse {}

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
   * Carries a Raft message between two replicas of a range. There is no response.
   *
   * @param message the encoded Raft message
   */
  record RaftPayload(long id, int range, byte[] message) implements PeerRequest {}

  /**
   * Forwards a client's request to the leader of a range. The response is {@link Forwarded}.
   *
   * @param confirmation accompanies a read if the sender follows the leader; otherwise null
   */
  record ForwardToLeader(long id, int range, Request request, @Nullable Confirmation confirmation)
      implements PeerRequest {
    public ForwardToLeader(long id, int range, Request request) {
      this(id, range, request, null);
    }
  }

  /**
   * Reports that the leader of a range did not respond to the sender's request in time. There is no
   * response.
   */
  record LeaderSuspected(long id, int range, NodeId leader) implements PeerRequest {}

  /**
   * Requests one page of a range's objects from its Raft leader.
   *
   * @param from the first row of the page; empty for the first page
   * @param maxBytes the preferred size of the page, or 0 for the default
   */
  record FetchObjects(long id, int range, byte[] from, int maxBytes) implements PeerRequest {}

  /**
   * The response to {@link FetchObjects}.
   *
   * @param part one page of objects, as encoded by the Raft replica
   */
  record ObjectsPage(long id, byte[] part) implements PeerResponse {}

  /**
   * Requests the first page of a span of rows that the sender's Raft replica cannot read.
   *
   * @param applied the encoded position of the last entry that the sender has applied
   * @param isLossAccepted whether the sender also wants the rows of an incomplete page
   */
  record FetchRows(
      long id, int range, byte[] from, byte[] to, byte[] applied, boolean isLossAccepted)
      implements PeerRequest {}

  /**
   * The response to {@link FetchRows}.
   *
   * @param isComplete false if rows of the page may be missing or outdated
   */
  record RowsPage(long id, byte[] part, boolean isComplete) implements PeerResponse {}

  /**
   * Reports that the responding node is not the Raft leader and did not execute the request.
   *
   * @param leader the current leader, or an empty list if it is unknown
   */
  record LeaderHint(long id, List<NodeId> leader) implements PeerResponse {}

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
    /** The key's data exceeds the request's size limit, or would not fit into one journal event. */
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
    INTERNAL_ERROR
  }
}
