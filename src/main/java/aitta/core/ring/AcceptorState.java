package aitta.core.ring;

import java.util.Comparator;
import java.util.stream.Stream;

/**
 * Promise and acceptance of an owner for the next replica set. An owner that lost its own state
 * takes over those of the others: of every majority that it was part of, one is among them.
 *
 * @param promised proposals below it are refused; null for none
 * @param accepted the next replica set accepted last; null for none
 */
public record AcceptorState(ProposalNumber promised, AcceptedReplicaSet accepted) {
  public static final AcceptorState NONE = new AcceptorState(null, null);

  private static final Comparator<AcceptedReplicaSet> BY_PROPOSAL =
      Comparator.comparing(AcceptedReplicaSet::proposal);

  /**
   * Combines both states: the higher promise and the higher acceptance. Accepting what another
   * owner accepted is safe: if a different replica set was decided by a lower proposal, this one
   * names the same, and if by a higher one, that one is found.
   */
  AcceptorState join(AcceptorState other) {
    return new AcceptorState(
        higher(promised, other.promised, Comparator.naturalOrder()),
        higher(accepted, other.accepted, BY_PROPOSAL));
  }

  private static <T> T higher(T one, T other, Comparator<T> order) {
    return Stream.of(one, other).filter(word -> word != null).max(order).orElse(null);
  }

  /** Next replica set that an owner has accepted, with the proposal it came in. */
  public record AcceptedReplicaSet(ProposalNumber proposal, ReplicaSet next) {}
}
