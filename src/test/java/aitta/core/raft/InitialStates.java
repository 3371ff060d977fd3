package aitta.core.raft;

import java.util.random.RandomGenerator;

/** Initial cluster states for the model checker and the random walks. */
final class InitialStates {
  private static final RandomGenerator FIXED_RANDOM = () -> 1L << 33;
  private static final int A = 0;
  private static final int B = 1;
  private static final int C = 2;
  private static final int D = 3;
  private static final int E = 4;

  private InitialStates() {}

  /** Returns a cluster whose replicas have just started and have no leader. */
  static RaftModel beginning(int owners, Flaw flaw) {
    return begin(owners, owners, flaw, FIXED_RANDOM);
  }

  private static RaftModel begin(int first, int owners, Flaw flaw, RandomGenerator random) {
    RaftModel world = new RaftModel(first, owners, flaw, random);
    settle(world, true);
    return world;
  }

  /** Returns a cluster in which A is the leader and has committed its first entry. */
  static RaftModel leader(int owners, Flaw flaw) {
    return lead(beginning(owners, flaw));
  }

  private static RaftModel lead(RaftModel world) {
    play(world, Step.Kind.WAKE, A, 0);
    settle(world, true);
    return world;
  }

  /** Returns a cluster in which A and C have both won the pre-vote for the same term. */
  static RaftModel twoCandidates(Flaw flaw) {
    RaftModel world = beginning(3, flaw);
    play(world, Step.Kind.WAKE, A, 0);
    play(world, Step.Kind.WAKE, C, 0);
    settle(world, false);
    return world;
  }

  /** Returns a cluster in which A is the leader, but B and C consider it unreachable. */
  static RaftModel lostLeader(Flaw flaw, RandomGenerator random) {
    RaftModel world = lead(begin(3, 3, flaw, random));
    play(world, Step.Kind.FIND_GONE, B, A);
    play(world, Step.Kind.FIND_GONE, C, A);
    return world;
  }

  /**
   * Returns a cluster in the middle of a reconfiguration. A leads {A,B,C}, B has missed an entry,
   * and D replaces C.
   *
   * @param isDecided if false, the entry is still in flight to C. If true, A and C have committed
   *     it, and E then also replaces A if the protocol allows that
   */
  static RaftModel newOwners(boolean isDecided, Flaw flaw, RandomGenerator random) {
    RaftModel world = lead(begin(3, 5, flaw, random));
    play(world, Step.Kind.PROPOSE, A, 0);
    world.packets.removeIf(packet -> packet.to() == B);
    if (isDecided) {
      settle(world, true);
    }
    play(world, Step.Kind.REPLACE, D, C);
    if (isDecided) {
      play(world, Step.Kind.REPLACE, E, A);
    }
    return world;
  }

  /**
   * Returns the cluster of Ongaro's figure 3.7. As the leader of term 3, A has copied its entry of
   * term 1 to B, and has restarted before it stored an entry of term 3. C has a conflicting entry
   * of term 2, and cannot reach B.
   */
  static RaftModel oldEntryOnAMajority(Flaw flaw) {
    RaftModel world = leader(3, flaw);
    play(world, Step.Kind.CUT, A, C);
    play(world, Step.Kind.PROPOSE, A, 0);
    world.packets.clear();
    play(world, Step.Kind.FIND_GONE, B, A);
    play(world, Step.Kind.FIND_GONE, C, A);
    elect(world, C);
    world.packets.clear();
    play(world, Step.Kind.CUT, C, B);
    elect(world, A);
    settle(world, false);
    play(world, Step.Kind.WRITE, B, 0);
    settle(world, false);
    play(world, Step.Kind.HEAL, A, C);
    play(world, Step.Kind.CRASH, A, 0);
    play(world, Step.Kind.START, A, 0);
    settle(world, true);
    return world;
  }

  /** Runs an election, and stops before the winner has stored its first entry. */
  private static void elect(RaftModel world, int winner) {
    play(world, Step.Kind.WAKE, winner, 0);
    for (int i = 0; i < 100 && !(world.logs[winner].role() instanceof Leader); i++) {
      for (int node = 0; node < world.logs.length; node++) {
        play(world, Step.Kind.WRITE, node, 0);
      }
      play(world, Step.Kind.DELIVER, 0, 0);
    }
  }

  /** Returns a cluster in which A leads, and one further node is not an owner yet. */
  static RaftModel leaderAndSpare(int owners, Flaw flaw) {
    return lead(begin(owners, owners + 1, flaw, FIXED_RANDOM));
  }

  /** Lets the leader A commit an entry that the {@code lagging} nodes do not receive. */
  static RaftModel commitWithout(RaftModel world, int... lagging) {
    play(world, Step.Kind.PROPOSE, A, 0);
    for (int node : lagging) {
      world.packets.removeIf(packet -> packet.to() == node);
    }
    settle(world, true);
    return world;
  }

  private static void play(RaftModel world, Step.Kind kind, int node, int other) {
    Step step = new Step(kind, node, other);
    if (world.allows(step)) {
      world.play(step);
    }
  }

  private static void settle(RaftModel world, boolean writes) {
    for (int i = 0; i < 100; i++) {
      play(world, Step.Kind.DELIVER, 0, 0);
      for (int node = 0; writes && node < world.logs.length; node++) {
        play(world, Step.Kind.WRITE, node, 0);
      }
    }
  }
}
