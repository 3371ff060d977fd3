package aitta.simulation.scenario;

import aitta.core.model.Key;
import aitta.simulation.scenario.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.ToIntFunction;

/**
 * Plans in which followers miss Raft entries, and then the leader or the owners change. A, B and C
 * are the initial owners, and A is the initial leader.
 */
final class LostEntryScenarios {
  private static final int A = 0;
  private static final int B = 1;
  private static final int C = 2;

  private final SplittableRandom random;
  private final Script script;

  private LostEntryScenarios(SplittableRandom random, List<Key> keys) {
    this.random = random;
    this.script = new Script(random, keys);
  }

  /**
   * Returns a planner that surrounds a fault sequence with strong requests.
   *
   * @param story adds the faults to the plan, and returns the number of nodes that the plan needs
   */
  static Scenario.Planner of(ToIntFunction<LostEntryScenarios> story) {
    return (seed, random) -> {
      List<Key> keys = Plan.keys(random);
      LostEntryScenarios builder = new LostEntryScenarios(random, keys);
      builder.requests(A, 3, 100);
      builder.script.after(500);
      int nodes = story.applyAsInt(builder);
      builder.requests(Plan.ANY, 6, 600);
      return new Plan(seed, nodes, nodes, 3, keys, builder.script.actions())
          .with(Option.STRONG_BUCKET);
    };
  }

  /**
   * C misses entries. A crashes and B becomes leader; when A is back, B crashes. Returns the number
   * of nodes.
   */
  int gap() {
    loseEntries(C, 300);
    requests(A, 4, 60);
    script.add(Kind.CRASH, 0, A, 3_000 + random.nextLong(1_000));
    requests(B, 12, 500);
    script.add(Kind.CRASH, 0, B, 8_000);
    script.after(2_000 + random.nextLong(3_000));
    return 3;
  }

  /**
   * B misses entries. Then A leaves (with five nodes, C leaves too) while all messages that carry
   * entries are lost. Returns the number of nodes.
   */
  int ownersLeave(int nodes) {
    loseEntries(B, 10_000);
    requests(A, 4, 60);
    long lasts = 1_000 + random.nextLong(7_000);
    for (int node = 0; node < nodes; node++) {
      loseEntries(Plan.nodeAt(node), lasts);
    }
    script.add(Kind.LEAVE, 0, A, 0);
    if (nodes == 5) {
      script.add(Kind.LEAVE, 0, C, 0);
    }
    script.after(lasts);
    return nodes;
  }

  /**
   * B takes over from A as leader. While an owner is being replaced, B is busy with requests and
   * cut off from A. Returns the number of nodes.
   */
  int lateLeader() {
    loseEntries(A, 3_000 + random.nextLong(2_000));
    script.add(Kind.CRASH, 0, A, 1_200);
    requests(B, 8, 500);
    script.add(Kind.LEAVE, 0, B, 0);
    script.after(random.nextLong(500));
    script.add(Kind.CUT, 0, A, 2_000 + random.nextLong(2_000));
    script.after(random.nextLong(1_000));
    requests(B, 50, 40);
    return 4;
  }

  /**
   * Reproduces figure 3.7 of Ongaro, 2014. First only node A has an entry. Then only node B has a
   * different entry at the same index. A briefly leads again and serves reads before B is
   * re-elected. Returns the number of nodes.
   */
  int overwritten() {
    long withoutA = 3_200 + random.nextLong(500);
    loseEntries(B, withoutA);
    loseEntries(C, withoutA);
    requests(A, 3, 2);
    script.after(20);
    script.add(Kind.CRASH, 0, A, withoutA);
    requests(B, 3, 200);
    script.after(withoutA - 700);
    long withoutB = 900 + random.nextLong(1_200);
    script.add(Kind.CRASH, 0, B, withoutB);
    for (long millis = 0; millis < withoutB; millis += 50) {
      script.add(Kind.STRONG, 0, A, StrongScenarios.READ);
      script.after(50);
    }
    script.add(Kind.CRASH, 0, A, 4_000);
    return 3;
  }

  private void loseEntries(int owner, long millis) {
    script.add(Kind.LOSE_ENTRIES, 0, owner, millis);
  }

  /** Adds {@code count} strong requests to an owner, at most {@code apart} ms apart. */
  private void requests(int owner, int count, int apart) {
    for (int i = 0; i < count; i++) {
      script.add(Kind.STRONG, 0, owner, 0);
      script.after(random.nextInt(apart));
    }
  }
}
