package aitta.core.raft;

/** Deliberate mistake of an owner, its shell or a client. This base class makes none. */
class Flaw {
  static final Flaw NONE = new Flaw();

  /** Changes what an owner does. */
  Effects effects(World world, int node, Fact fact, Effects effects) {
    return effects;
  }

  /** Changes what an owner finds on its disk. */
  StoredLog found(World world, StoredLog disk) {
    return disk;
  }

  /** Changes what an owner knows of an epoch. */
  Members learnt(Members members) {
    return members;
  }

  /** Whether an owner votes for a next epoch. */
  boolean canReconfigure(RaftProtocol log) {
    return log.canReconfigure();
  }

  /** Changes what a write leaves on the disk. */
  StoredLog written(StoredLog before, StoredLog now) {
    return now;
  }

  /** Last entry that a read shows. */
  Position shown(RaftProtocol log) {
    return log.applied();
  }

  /** Whether a client sends a proposal again after this answer. */
  boolean isSentAgain(Effects.Answer answer) {
    return answer instanceof Effects.ProposalRejected;
  }
}
