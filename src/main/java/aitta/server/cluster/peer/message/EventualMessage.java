package aitta.server.cluster.peer.message;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.Request;
import aitta.core.version.ClientContext;
import aitta.core.version.Digest;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.PeerMessage.InProgress;
import aitta.server.cluster.peer.message.PeerMessage.PeerRequest;
import aitta.server.cluster.peer.message.PeerMessage.PeerResponse;
import java.util.List;
import java.util.Set;

/**
 * The messages with which a coordinator reads and writes a key of an eventual bucket on owners and
 * fallback nodes. Dynamo, SOSP 2007, sections 4.5 and 4.6.
 */
public final class EventualMessage {
  private EventualMessage() {}

  /**
   * A request to the replica of the key's range. The replica executes it only if both nodes are in
   * the same replica set epoch; see {@link aitta.core.ring}.
   */
  public sealed interface ReplicaRequest extends PeerRequest {
    /**
     * The epoch value for requests that are not part of a quorum. A replica executes them in any
     * epoch.
     */
    int ANY_EPOCH = 0;

    Key key();

    /** Returns the replica set epoch that the sender assumes, or {@link #ANY_EPOCH}. */
    int epoch();
  }

  /**
   * Requests the versions of a key from an owner.
   *
   * @param maxBytes the size limit for the values; if they are larger, or if the limit is 0, the
   *     response contains only a digest
   */
  public record Fetch(long id, Key key, int maxBytes, int epoch) implements ReplicaRequest {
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
   * The versions of a key that a node stores.
   *
   * @param caughtUp whether this response counts towards a strict read quorum
   */
  public record DataReply(long id, Siblings siblings, boolean caughtUp) implements PeerResponse {}

  /**
   * The digest of the versions of a key that a node stores.
   *
   * @param caughtUp whether this response counts towards a strict read quorum
   */
  public record DigestReply(long id, Digest digest, boolean caughtUp) implements PeerResponse {}

  /**
   * Asks an owner to merge these siblings into its replica.
   *
   * @param incarnation the random id of the sender's own replica of the range (see {@link
   *     ReplicaStatus}); 0 if the sender has no replica or does not report it
   * @param seqNr the sequence number of the last durable event of the sender's replica
   */
  public record Store(long id, Key key, Siblings siblings, long incarnation, long seqNr, int epoch)
      implements ReplicaRequest {
    public Store(long id, Key key, Siblings siblings, int epoch) {
      this(id, key, siblings, 0, 0, epoch);
    }

    public Store(long id, Key key, Siblings siblings) {
      this(id, key, siblings, ANY_EPOCH);
    }
  }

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
  public record Stored(
      long id,
      long newestTimestamp,
      boolean caughtUp,
      boolean concurrent,
      long incarnation,
      long seqNr)
      implements PeerResponse {}

  /**
   * Requests a key's causal context from an owner, so that a write without a context can replace
   * all existing versions.
   */
  public record FetchContext(long id, Key key, int epoch) implements ReplicaRequest {
    /** Builds the response from the stored versions. */
    public ContextReply toResponse(Siblings stored, boolean caughtUp) {
      return new ContextReply(
          id, new ClientContext(stored.context(), stored.highestTimestamp()), caughtUp);
    }
  }

  /**
   * The causal context and highest timestamp of a key on one owner.
   *
   * @param caughtUp whether this response counts towards a strict read quorum
   */
  public record ContextReply(long id, ClientContext context, boolean caughtUp)
      implements PeerResponse {}

  /**
   * Asks an owner to coordinate a write that a client sent to a node that does not own the key. The
   * write's timeout is the client's remaining time.
   *
   * @param extraWaitMillis how long the sender keeps waiting after an {@link InProgress} response,
   *     before it tries another owner
   * @param replaced the versions that owners may have created in earlier attempts of this write;
   *     this attempt replaces them
   */
  public record Forward(long id, Request.Write write, int extraWaitMillis, ClientContext replaced)
      implements PeerRequest {}

  /** A request to the receiving node's hint store. */
  public sealed interface HintRequest extends PeerRequest {
    Key key();
  }

  /** Asks a fallback node to store a hint for owners that cannot be reached. */
  public record StoreHint(long id, Key key, Set<NodeId> targets, Siblings siblings)
      implements HintRequest {
    public StoreHint {
      targets = Set.copyOf(targets);
    }
  }

  /** Confirms that a hint for these owners is on disk. */
  public record HintStored(long id, Set<NodeId> targets) implements PeerResponse {
    public HintStored {
      targets = Set.copyOf(targets);
    }
  }

  /** Requests the hints for a key that the receiver holds on behalf of these owners. */
  public record FetchHint(long id, Key key, List<NodeId> owners, boolean full)
      implements HintRequest {
    public FetchHint {
      owners = List.copyOf(owners);
    }
  }
}
