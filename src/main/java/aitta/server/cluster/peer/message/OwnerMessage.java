package aitta.server.cluster.peer.message;

import aitta.core.model.NodeId;
import aitta.core.ring.Acceptor;
import aitta.core.ring.ProposalNumber;
import aitta.core.ring.ReplicaSet;
import java.util.List;

/** Messages about the replica set of a range and its changes, see {@link aitta.core.ring}. */
public final class OwnerMessage {
  private OwnerMessage() {}

  /** Question about the replica set of one range. */
  public sealed interface OfOwners extends PeerMessage.Question {
    int range();
  }

  /** Paxos phase 1, for the successor of the replica set with this epoch. */
  public record Prepare(long id, int range, int epoch, ProposalNumber proposal)
      implements OfOwners {}

  /** Paxos phase 2. */
  public record Accept(long id, ProposalNumber proposal, ReplicaSet next) implements OfOwners {
    @Override
    public int range() {
      return next.range();
    }
  }

  /** Answer to {@link Prepare} and {@link Accept}, sent once it is on disk. */
  public record Voted(long id, Acceptor.Reply reply) implements PeerMessage.Reply {}

  /** Announces a decided replica set. Not answered. */
  public record Decided(long id, ReplicaSet replicaSet) implements OfOwners {
    @Override
    public int range() {
      return replicaSet.range();
    }
  }

  /** Asks an owner for the state of its replica. Answered by {@link Stands}. */
  public record AskStands(long id, int range) implements OfOwners {}

  /**
   * State of an owner's replica.
   *
   * @param replicaSet newest one that this owner knows
   * @param sealed whether it has accepted a successor
   * @param caughtUp whether strict reads may count it
   * @param bytes size of its replica
   * @param comparedWith owners with which it has completed an exchange in this epoch
   */
  public record Stands(
      long id,
      ReplicaSet replicaSet,
      boolean sealed,
      boolean caughtUp,
      long keys,
      long bytes,
      List<NodeId> comparedWith)
      implements PeerMessage.Reply {
    public Stands {
      comparedWith = List.copyOf(comparedWith);
    }
  }

  /**
   * Asks a future owner to build its replica. Answered at once by {@link FillIs}, and repeated
   * until the replica is filled.
   *
   * @param replicaSet current one, without the future owner
   * @param giver owner that it replaces; the asking node if the replica set grows
   * @param bytes size of the range
   */
  public record Fill(long id, ReplicaSet replicaSet, NodeId giver, long bytes) implements OfOwners {
    @Override
    public int range() {
      return replicaSet.range();
    }
  }

  /**
   * Answer to {@link Fill}.
   *
   * @param filled whether the replica has everything that the owners had when it asked them
   */
  public record FillIs(long id, boolean filled) implements PeerMessage.Reply {}

  /** Refusal, as the range has a newer replica set than the one in the question. */
  public record ReplicaSetIs(long id, ReplicaSet replicaSet) implements PeerMessage.Reply {}
}
