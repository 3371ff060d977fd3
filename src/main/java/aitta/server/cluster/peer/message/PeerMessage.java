package aitta.server.cluster.peer.message;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.version.ClientContext;
import aitta.core.version.Digest;
import aitta.core.version.Siblings;
import java.util.List;
import java.util.Set;

/**
 * Message between nodes: a question, or the reply to one. The asking node assigns the {@code id}; 0
 * means that it wants no reply.
 */
public sealed interface PeerMessage {
  long id();

  /** Question or request of one node to another. */
  sealed interface Question extends PeerMessage
      permits OfReplica,
          OfHints,
          Forward,
          OfRaft,
          AskLeader,
          LeaderSuspected,
          FetchObjects,
          Greet,
          NodeReport,
          Unreadable,
          RangeMessage.OfRange,
          OwnerMessage.OfOwners,
          ListingMessage.ListRows,
          ChannelMessage.OfListeners,
          FeedMessage.OfFeeds,
          RelayMessage,
          ControlMessage.Ask {}

  /** Reply to the question with the same id. */
  sealed interface Reply extends PeerMessage
      permits DataReply,
          DigestReply,
          ContextReply,
          Stored,
          HintStored,
          Underway,
          GoOn,
          Forwarded,
          LeaderIs,
          Objects,
          Greeted,
          Refused,
          RangeMessage.Compared,
          RangeMessage.Leaves,
          RangeMessage.KeyList,
          RangeMessage.SiblingsPage,
          RangeMessage.LastCollection,
          RangeMessage.Approved,
          RangeMessage.Confirmed,
          RangeMessage.HeldHints,
          RangeMessage.Started,
          RangeMessage.Progress,
          RangeMessage.CaughtUp,
          RangeMessage.Changes,
          OwnerMessage.Voted,
          OwnerMessage.Stands,
          OwnerMessage.FillIs,
          OwnerMessage.ReplicaSetIs,
          ListingMessage.Rows,
          ChannelMessage.Delivered,
          ChannelMessage.Listeners,
          FeedMessage.Noticed,
          ControlMessage.Told {}

  /**
   * Question to the replica of the key's range. It is answered only if the replica is in the same
   * epoch of its replica set, see {@link aitta.core.ring}.
   */
  sealed interface OfReplica extends Question {
    /** Epoch of questions that need no quorum, and are answered in any epoch. */
    int ANY_EPOCH = 0;

    Key key();

    /** Epoch of the replica set; {@link #ANY_EPOCH} if it does not matter. */
    int epoch();
  }

  /** Question to the hint store of the node. */
  sealed interface OfHints extends Question {
    Key key();
  }

  /**
   * Asks an owner for what it has of a key.
   *
   * @param maxBytes values to send at most; where there are more, and at 0, the reply is a digest
   */
  record Fetch(long id, Key key, int maxBytes, int epoch) implements OfReplica {
    /**
     * @param full whether to send the values, however many, or only a digest
     */
    public Fetch(long id, Key key, boolean full, int epoch) {
      this(id, key, full ? Integer.MAX_VALUE : 0, epoch);
    }

    public Fetch(long id, Key key, boolean full) {
      this(id, key, full, ANY_EPOCH);
    }

    /**
     * Makes the reply from what is stored.
     *
     * @param caughtUp whether the replica has caught up
     */
    public Reply answer(Siblings stored, boolean caughtUp) {
      return maxBytes > 0 && stored.valueBytes() <= maxBytes
          ? new DataReply(id, stored, caughtUp)
          : new DigestReply(id, stored.digest(), caughtUp);
    }
  }

  /** Asks an owner what a plain overwrite of a key has to replace. */
  record FetchContext(long id, Key key, int epoch) implements OfReplica {
    /** Makes the reply from what is stored. */
    public ContextReply answer(Siblings stored, boolean caughtUp) {
      return new ContextReply(
          id, new ClientContext(stored.context(), stored.highestTimestamp()), caughtUp);
    }
  }

  /**
   * Asks an owner to merge these siblings into its replica.
   *
   * @param incarnation incarnation of the sender's own replica of the range; 0 if it has none or
   *     does not tell
   * @param seqNr last event of that replica that is on disk
   */
  record Store(long id, Key key, Siblings siblings, long incarnation, long seqNr, int epoch)
      implements OfReplica {
    public Store(long id, Key key, Siblings siblings, int epoch) {
      this(id, key, siblings, 0, 0, epoch);
    }

    public Store(long id, Key key, Siblings siblings) {
      this(id, key, siblings, ANY_EPOCH);
    }
  }

  /** Asks for hints about a key that are held for these owners. */
  record FetchHint(long id, Key key, List<NodeId> owners, boolean full) implements OfHints {
    public FetchHint {
      owners = List.copyOf(owners);
    }
  }

  /** Asks a fallback node to store a hint for owners that cannot be reached. */
  record StoreHint(long id, Key key, Set<NodeId> targets, Siblings siblings) implements OfHints {
    public StoreHint {
      targets = Set.copyOf(targets);
    }
  }

  /**
   * Asks an owner to coordinate a write that came to a node that is not an owner. The timeout of
   * the write is how long the client still waits.
   *
   * @param patienceMillis time that the asking node waits in addition once it knows that the write
   *     is under way; then it asks another owner
   * @param replaced versions of the same write that owners asked before may have made
   */
  record Forward(long id, Request.Write write, int patienceMillis, ClientContext replaced)
      implements Question {}

  /**
   * Tells what this node can read, and asks the same. Part of the {@link
   * aitta.server.cluster.peer.Handshake}.
   *
   * @param level number of the newest {@link aitta.core.codec.FeatureLevel} that it knows
   */
  record Greet(long id, int level) implements Question {}

  /**
   * Question that this node cannot read, of a newer version or damaged. Never sent.
   *
   * @param why for the refusal
   */
  record Unreadable(long id, String why) implements Question {}

  /**
   * Siblings that a node has of a key.
   *
   * @param caughtUp whether strict reads may count the reply
   */
  record DataReply(long id, Siblings siblings, boolean caughtUp) implements Reply {}

  /** Digest of the siblings that a node has of a key; otherwise as {@link DataReply}. */
  record DigestReply(long id, Digest digest, boolean caughtUp) implements Reply {}

  /** Context and highest timestamp that an owner has of a key; otherwise as {@link DataReply}. */
  record ContextReply(long id, ClientContext context, boolean caughtUp) implements Reply {}

  /**
   * Confirms that the siblings are on disk.
   *
   * @param newestTimestamp timestamp of the newest version in this replica, for buckets with the
   *     policy {@code latest}; 0 for none
   * @param caughtUp whether the replica had caught up; otherwise it may miss a newer version
   * @param concurrent whether the replica has several versions of the key now
   * @param incarnation replica incarnation; 0 in replies of hint stores
   * @param seqNr number of the event that made the write durable, or of a later one
   */
  record Stored(
      long id,
      long newestTimestamp,
      boolean caughtUp,
      boolean concurrent,
      long incarnation,
      long seqNr)
      implements Reply {
    public Stored(long id, long newestTimestamp) {
      this(id, newestTimestamp, true, false, 0, 0);
    }
  }

  /** Confirms that a hint for these owners is on disk. */
  record HintStored(long id, Set<NodeId> targets) implements Reply {
    public HintStored {
      targets = Set.copyOf(targets);
    }
  }

  /**
   * Tells that the forwarded write is being coordinated, or that a request takes its leader long;
   * {@link Forwarded} follows.
   *
   * @param back id for a {@link GoOn}, without which the write is not done; 0 if it needs none
   * @param made the version that is stored then, if there is one already
   */
  record Underway(long id, long back, ClientContext made) implements Reply {}

  /**
   * Lets an owner go on with a forwarded write: the client still waits, and no other owner has got
   * the write. Asked for once it is known what the write replaces.
   */
  record GoOn(long id) implements Reply {}

  /** Answer to {@link Greet}, with the same about the answering node. */
  record Greeted(long id, int level) implements Reply {}

  /** Outcome of a forwarded write. */
  record Forwarded(long id, Outcome outcome) implements Reply {}

  /**
   * Message between the logs of a range. Wants no reply.
   *
   * @param message as the logs encode it
   */
  record OfRaft(long id, int range, byte[] message) implements Question {}

  /** Asks the leader of a range for the outcome of a request, which is {@link Forwarded}. */
  record AskLeader(long id, int range, Request request) implements Question {}

  /** Tells that somebody waits in vain for the leader of a range. Wants no reply. */
  record LeaderSuspected(long id, int range, NodeId leader) implements Question {}

  /**
   * Asks the leader of a range for a part of its objects.
   *
   * @param from row with which the part begins; empty for the first one
   */
  record FetchObjects(long id, int range, byte[] from) implements Question {}

  /**
   * Reply with objects.
   *
   * @param part as the logs encode it
   */
  record Objects(long id, byte[] part) implements Reply {}

  /**
   * Reply of an owner that does not lead; nothing was done.
   *
   * @param leader empty if none is known
   */
  record LeaderIs(long id, List<NodeId> leader) implements Reply {}

  /** Refusal of a question, with its reason. */
  record Refused(long id, Reason reason, String detail) implements Reply {}

  /** Reason of a refusal. The order is part of the message format: add new ones at the end. */
  enum Reason {
    /** The node has no replica of the range. */
    NOT_OWNER,
    /** The replica is reading its data back after a start. */
    STARTING,
    /** Too many writes wait for the disk. */
    OVERLOADED,
    /** The disk is full, or failed. */
    DISK,
    /** The stored data is damaged. */
    DAMAGED,
    /** The deadline of the question has passed. */
    LATE,
    /** The replica has not caught up, and the question needs one that has. */
    NOT_CAUGHT_UP,
    /** The replica has applied fewer or more tombstone collections than the asking one. */
    OTHER_COLLECTIONS,
    /** The next replica set of the range is being decided; ask again in a moment. */
    SEALED,
    /** The replica does not know the epoch of the question yet. */
    UNAWARE,
    /** The node is leaving, and takes no new hints. */
    LEAVING,
    /**
     * The key has more than the question has room for, or would have more than fits into an event.
     */
    TOO_LARGE,
    /**
     * The node does not know this kind of message, or one of the nodes does not know the other's
     * reason or answer. Who has an older way to ask uses that; for all others it is one node less
     * that answers.
     */
    NOT_UNDERSTOOD,
    /** A reader of changes has missed deletes that are forgotten: it has to begin anew. */
    FORGOTTEN,
    /** A feed's position is from a history that was rolled back. No other owner may continue it. */
    ROLLED_BACK
  }
}
