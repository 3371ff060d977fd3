package aitta.server.cluster.peer.message;

import aitta.core.model.NodeId;
import aitta.core.ring.Acceptor;
import aitta.core.ring.ProposalNumber;
import aitta.core.ring.ReplicaSet;
import java.util.List;

/** Messages that query and change the replica set of a range. See {@link aitta.core.ring}. */
public final class OwnerMessage {
  private OwnerMessage() {}

  /** A request that concerns the replica set of one range. */
  public sealed interface OwnershipRequest extends PeerMessage.PeerRequest {
    int range();
  }

  /**
   * The Paxos prepare request (phase 1) for choosing the replica set that follows {@code epoch}.
   */
  public record Prepare(long id, int range, int epoch, ProposalNumber proposal)
      implements OwnershipRequest {}

  /**
   * The Paxos accept request (phase 2), which proposes {@code next} as the range's next replica
   * set.
   */
  public record Accept(long id, ProposalNumber proposal, ReplicaSet next)
      implements OwnershipRequest {
    @Override
    public int range() {
      return next.range();
    }
  }

  /**
   * The response to {@link Prepare} and {@link Accept}. It is sent only after the vote is on disk.
   */
  public record Voted(long id, Acceptor.Reply reply) implements PeerMessage.PeerResponse {}

  /** Announces a decided replica set. There is no response. */
  public record Decided(long id, ReplicaSet replicaSet) implements OwnershipRequest {
    @Override
    public int range() {
      return replicaSet.range();
    }
  }

  /** Requests the state of an owner's replica. The response is {@link OwnerState}. */
  public record FetchOwnerState(long id, int range) implements OwnershipRequest {}

  /**
   * The state of an owner's replica.
   *
   * @param replicaSet the newest replica set that the owner knows
   * @param sealed whether the owner has accepted a proposal for the next replica set
   * @param caughtUp whether the replica is complete enough for the next change of owners
   * @param bytes the size of the replica in both engines
   * @param comparedWith the owners with which the replica has completed anti-entropy in this epoch
   * @param hasRaftLog whether the owner has a Raft replica of the range; false before release 2.1.0
   */
  public record OwnerState(
      long id,
      ReplicaSet replicaSet,
      boolean sealed,
      boolean caughtUp,
      long keys,
      long bytes,
      List<NodeId> comparedWith,
      boolean hasRaftLog)
      implements PeerMessage.PeerResponse {
    public OwnerState {
      comparedWith = List.copyOf(comparedWith);
    }
  }

  /**
   * Asks a future owner to copy a range's data before it takes over the range. The receiver
   * responds immediately with {@link FillStatus}, and the sender repeats the request until the copy
   * is complete.
   *
   * @param replicaSet the current replica set, which does not include the future owner
   * @param giver the owner that is being replaced, or the sender if the replica set grows
   * @param bytes the size of the range in both engines
   * @param hasRaftLog whether the future owner must also catch up with the Raft log
   */
  public record Fill(long id, ReplicaSet replicaSet, NodeId giver, long bytes, boolean hasRaftLog)
      implements OwnershipRequest {
    @Override
    public int range() {
      return replicaSet.range();
    }
  }

  /**
   * The response to {@link Fill}.
   *
   * @param filled whether the future owner has copied all data that the current owners had when it
   *     last synchronized with them
   */
  public record FillStatus(long id, boolean filled) implements PeerMessage.PeerResponse {}

  /**
   * Rejects a request because the range has a newer replica set than the request assumed, and
   * returns that replica set.
   */
  public record NewerReplicaSet(long id, ReplicaSet replicaSet)
      implements PeerMessage.PeerResponse {}
}
