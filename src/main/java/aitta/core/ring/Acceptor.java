package aitta.core.ring;

import aitta.core.model.Invariant;
import aitta.core.ring.AcceptorState.AcceptedReplicaSet;
import org.jspecify.annotations.Nullable;

/**
 * The Paxos acceptor with which an owner votes on the next replica set of its range. Instances are
 * immutable. The state in {@link Transition} must be persisted before its reply is sent.
 *
 * @param replicaSet the newest decided replica set that this owner knows
 * @param promised the highest promised proposal, below which proposals are rejected, or null
 * @param accepted the most recently accepted successor of {@code replicaSet}, or null. An owner
 *     that has accepted a successor is {@linkplain #isSealed sealed}
 */
public record Acceptor(
    ReplicaSet replicaSet,
    @Nullable ProposalNumber promised,
    @Nullable AcceptedReplicaSet accepted) {

  /** An acceptor's reply to a proposer. */
  public sealed interface Reply {}

  /**
   * The acceptor promises to reject lower proposals (Paxos phase 1b).
   *
   * @param accepted the replica set that the acceptor accepted earlier, or null
   */
  public record Promised(@Nullable AcceptedReplicaSet accepted) implements Reply {}

  /**
   * The acceptor has accepted the proposed replica set (Paxos phase 2b), and stops serving its
   * range until it learns the decision.
   */
  public record Sealed() implements Reply {}

  /** The acceptor has already promised a higher proposal. */
  public record Rejected(ProposalNumber promised) implements Reply {}

  /**
   * The successor of the requested epoch has already been decided. The reply carries the newest
   * replica set that the acceptor knows.
   */
  public record Decided(ReplicaSet replicaSet) implements Reply {}

  /**
   * The node cannot vote, because it does not know the requested epoch, is not an owner in that
   * epoch, or has lost data.
   */
  public record Unaware(int epoch) implements Reply {}

  /** The acceptor's new state, and the reply to send once that state is persisted. */
  public record Transition(Acceptor state, Reply reply) {}

  public Acceptor {
    if (accepted != null
        && (promised == null
            || accepted.proposal().compareTo(promised) > 0
            || accepted.next().epoch() != replicaSet.epoch() + 1)) {
      throw new IllegalArgumentException(
          "inconsistent acceptor state: the accepted proposal must not exceed the promise and must be for the next epoch (accepted=%s, promised=%s, current=%s)"
              .formatted(accepted, promised, replicaSet));
    }
  }

  /**
   * Creates the state of an owner that has just learned of {@code replicaSet} and has not voted on
   * its successor.
   */
  public static Acceptor of(ReplicaSet replicaSet) {
    return new Acceptor(replicaSet, null, null);
  }

  /**
   * Returns whether this owner has accepted a successor, and so no longer serves reads and writes
   * under {@link #replicaSet}.
   */
  public boolean isSealed() {
    return accepted != null;
  }

  /** Handles a prepare request (Paxos phase 1) for the successor of {@code epoch}. */
  public Transition prepare(int epoch, ProposalNumber proposal) {
    if (epoch != replicaSet.epoch()) {
      return new Transition(this, elsewhere(epoch));
    }
    if (promised != null && promised.compareTo(proposal) > 0) {
      return new Transition(this, new Rejected(promised));
    }
    return new Transition(new Acceptor(replicaSet, proposal, accepted), new Promised(accepted));
  }

  /** Handles an accept request (Paxos phase 2). */
  public Transition accept(ProposalNumber proposal, ReplicaSet next) {
    if (next.epoch() != replicaSet.epoch() + 1) {
      return new Transition(this, elsewhere(next.epoch() - 1));
    }
    if (promised != null && promised.compareTo(proposal) > 0) {
      return new Transition(this, new Rejected(promised));
    }
    return new Transition(
        new Acceptor(replicaSet, proposal, new AcceptedReplicaSet(proposal, next)), new Sealed());
  }

  /**
   * Returns what this acceptor has promised and accepted for the successor of {@link #replicaSet}.
   */
  public AcceptorState state() {
    return new AcceptorState(promised, accepted);
  }

  /**
   * Merges the acceptor state of another owner into this one. A state from a different epoch is
   * ignored.
   */
  public Acceptor adopt(int epoch, AcceptorState state) {
    if (epoch != replicaSet.epoch() || state.equals(AcceptorState.NONE)) {
      return this;
    }
    AcceptorState both = state().join(state);
    return new Acceptor(replicaSet, both.promised(), both.accepted());
  }

  /**
   * Switches to a decided replica set if it is newer than the known one. The owner can then serve
   * reads and writes again.
   */
  public Acceptor learn(ReplicaSet decided) {
    Invariant.check(
        decided.range() == replicaSet.range(),
        "the acceptor of range %d would learn the owners of range %d",
        replicaSet.range(),
        decided.range());
    return decided.epoch() > replicaSet.epoch() ? of(decided) : this;
  }

  private Reply elsewhere(int epoch) {
    return epoch < replicaSet.epoch() ? new Decided(replicaSet) : new Unaware(replicaSet.epoch());
  }
}
