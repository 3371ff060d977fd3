package aitta.core.ring;

import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What an owner has promised and accepted in the Paxos vote on the next replica set.
 *
 * <p>An owner that has lost this state rebuilds it by merging the states of all other owners. That
 * is safe because any majority in which the owner took part also included another owner, which
 * still remembers the vote.
 *
 * @param promised the highest promised proposal, below which proposals are rejected, or null
 * @param accepted the most recently accepted next replica set, or null
 */
public record AcceptorState(
    @Nullable ProposalNumber promised, @Nullable AcceptedReplicaSet accepted) {
  public static final AcceptorState NONE = new AcceptorState(null, null);

  private static final Comparator<AcceptedReplicaSet> BY_PROPOSAL =
      Comparator.comparing(AcceptedReplicaSet::proposal);

  /**
   * Merges two states by taking the higher promise and the higher accepted proposal.
   *
   * <p>It is safe to take over a proposal P that another owner accepted. If a lower proposal was
   * decided, Paxos guarantees that P has the same value. If a higher proposal was decided, later
   * proposers find that proposal and prefer it to P.
   */
  AcceptorState join(AcceptorState other) {
    return new AcceptorState(
        higher(promised, other.promised, Comparator.naturalOrder()),
        higher(accepted, other.accepted, BY_PROPOSAL));
  }

  private static <T> @Nullable T higher(@Nullable T one, @Nullable T other, Comparator<T> order) {
    return Stream.of(one, other).filter(value -> value != null).max(order).orElse(null);
  }

  /** A proposed next replica set that an owner has accepted, with the number of the proposal. */
  public record AcceptedReplicaSet(ProposalNumber proposal, ReplicaSet next) {}
}
