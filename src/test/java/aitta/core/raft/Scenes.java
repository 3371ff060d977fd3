package aitta.core.raft;

import java.util.random.RandomGenerator;

/** Worlds from which a search begins. */
final class Scenes {
  private static final RandomGenerator NO_CHANCE = () -> 1L << 33;
  private static final int A = 0;
  private static final int B = 1;
  private static final int C = 2;
  private static final int D = 3;
  private static final int E = 4;

  private Scenes() {}

  /** Owners that have just started. */
  static World beginning(int owners, Flaw flaw) {
    return begin(owners, owners, flaw, NO_CHANCE);
  }

  private static World begin(int first, int owners, Flaw flaw, RandomGenerator random) {
    World world = new World(first, owners, flaw, random);
    settle(world, true);
    return world;
  }

  /** A leads, and its first entry is decided. */
  static World leader(int owners, Flaw flaw) {
    return lead(beginning(owners, flaw));
  }

  private static World lead(World world) {
    play(world, Step.Kind.WAKE, A, 0);
    settle(world, true);
    return world;
  }

  /** A and C have the pre-votes for the same term. */
  static World twoCandidates(Flaw flaw) {
    World world = beginning(3, flaw);
    play(world, Step.Kind.WAKE, A, 0);
    play(world, Step.Kind.WAKE, C, 0);
    settle(world, false);
    return world;
  }

  /** A leads, but B and C cannot reach it. */
  static World lostLeader(Flaw flaw, RandomGenerator random) {
    World world = lead(begin(3, 3, flaw, random));
    play(world, Step.Kind.FIND_GONE, B, A);
    play(world, Step.Kind.FIND_GONE, C, A);
    return world;
  }

  /**
   * A leads {A,B,C}, and D replaces C, when B has missed an entry. The entry is on its way to C, or
   * decided by A and C. Then E replaces A, if that is allowed so soon.
   */
  static World newOwners(boolean isDecided, Flaw flaw, RandomGenerator random) {
    World world = lead(begin(3, 5, flaw, random));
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

  private static void play(World world, Step.Kind kind, int node, int other) {
    Step step = new Step(kind, node, other);
    if (world.allows(step)) {
      world.play(step);
    }
  }

  private static void settle(World world, boolean writes) {
    for (int i = 0; i < 100; i++) {
      play(world, Step.Kind.HEAR, 0, 0);
      for (int node = 0; writes && node < world.logs.length; node++) {
        play(world, Step.Kind.WRITE, node, 0);
      }
    }
  }
}
