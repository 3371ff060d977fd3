package aitta.core.ring;

import aitta.core.ring.AcceptorState.AcceptedReplicaSet;

/**
 * Paxos acceptor of one owner, for the next replica set of its range. Immutable; the state in
 * {@link Answered} must be on disk before its reply is sent.
 *
 * @param replicaSet the newest decided replica set that this owner knows
 * @param promised proposals below it are refused; null for none
 * @param accepted the next replica set accepted last; null for none. With one, the owner is sealed
 */
public record Acceptor(
    ReplicaSet replicaSet, ProposalNumber promised, AcceptedReplicaSet accepted) {

  /** Reply to a proposer. */
  public sealed interface Reply {}

  /**
   * Promise to refuse lower proposals.
   *
   * @param accepted what was accepted before; null for none
   */
  public record Promised(AcceptedReplicaSet accepted) implements Reply {}

  /** The replica set is accepted; the owner is sealed. */
  public record Sealed() implements Reply {}

  /** A higher proposal was promised before. */
  public record Rejected(ProposalNumber promised) implements Reply {}

  /** The question is about an epoch that has a successor already. */
  public record Decided(ReplicaSet replicaSet) implements Reply {}

  /** This owner does not know the epoch in question, is no owner in it, or has lost data. */
  public record Unaware(int epoch) implements Reply {}

  /** New state, and the reply to send once it is on disk. */
  public record Answered(Acceptor state, Reply reply) {}

  public Acceptor {
    if (accepted != null
        && (promised == null
            || accepted.proposal().compareTo(promised) > 0
            || accepted.next().epoch() != replicaSet.epoch() + 1)) {
      throw new IllegalArgumentException(
          "accepted " + accepted + " under promise " + promised + " after " + replicaSet);
    }
  }

  /** Creates the state of an owner that has just learnt of {@code replicaSet}. */
  public static Acceptor of(ReplicaSet replicaSet) {
    return new Acceptor(replicaSet, null, null);
  }

  /** Whether reads and writes under {@link #replicaSet} have ended. */
  public boolean isSealed() {
    return accepted != null;
  }

  /** Answers phase 1 of Paxos for the successor of {@code epoch}. */
  public Answered prepare(int epoch, ProposalNumber proposal) {
    if (epoch != replicaSet.epoch()) {
      return new Answered(this, elsewhere(epoch));
    }
    if (promised != null && promised.compareTo(proposal) > 0) {
      return new Answered(this, new Rejected(promised));
    }
    return new Answered(new Acceptor(replicaSet, proposal, accepted), new Promised(accepted));
  }

  /** Answers phase 2 of Paxos. */
  public Answered accept(ProposalNumber proposal, ReplicaSet next) {
    if (next.epoch() != replicaSet.epoch() + 1) {
      return new Answered(this, elsewhere(next.epoch() - 1));
    }
    if (promised != null && promised.compareTo(proposal) > 0) {
      return new Answered(this, new Rejected(promised));
    }
    return new Answered(
        new Acceptor(replicaSet, proposal, new AcceptedReplicaSet(proposal, next)), new Sealed());
  }

  /** Promise and acceptance under {@link #replicaSet}. */
  public AcceptorState state() {
    return new AcceptorState(promised, accepted);
  }

  /** Takes over the promise and acceptance of another owner, if they are of the same epoch. */
  public Acceptor adopt(int epoch, AcceptorState state) {
    if (epoch != replicaSet.epoch() || state.equals(AcceptorState.NONE)) {
      return this;
    }
    AcceptorState both = state().join(state);
    return new Acceptor(replicaSet, both.promised(), both.accepted());
  }

  /** Adopts a decided replica set if it is newer. Ends a seal. */
  public Acceptor learn(ReplicaSet decided) {
    return decided.epoch() > replicaSet.epoch() ? of(decided) : this;
  }

  private Reply elsewhere(int epoch) {
    return epoch < replicaSet.epoch() ? new Decided(replicaSet) : new Unaware(replicaSet.epoch());
  }
}
