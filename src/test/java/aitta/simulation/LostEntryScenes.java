package aitta.simulation;

import aitta.core.model.Key;
import aitta.simulation.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Plans in which owners of a strong bucket miss entries, and then the leader or the owners change.
 * A, B and C are the owners at the start, and A leads.
 */
final class LostEntryScenes {
  private static final int A = 0;
  private static final int B = 1;
  private static final int C = 2;

  private final SplittableRandom random;
  private final Scenes scenes;

  private LostEntryScenes(SplittableRandom random, List<Key> keys) {
    this.random = random;
    this.scenes = new Scenes(random, keys);
  }

  static boolean areOf(long seed) {
    return seed >= Plan.FIRST_SEED_WITH_LOST_ENTRIES && seed < Plan.FIRST_SEED_WITH_LOST_LOGS;
  }

  static Plan plan(long seed, SplittableRandom random) {
    List<Key> keys = Plan.keys(random, 0);
    LostEntryScenes story = new LostEntryScenes(random, keys);
    story.requests(A, 3, 100);
    story.scenes.after(500);
    int nodes = switch ((int) (seed % 5)) { // the lowest bits choose the clocks
          case 0 -> story.gap();
          case 1 -> story.ownersLeave(4);
          case 2 -> story.ownersLeave(5);
          case 3 -> story.lateLeader();
          default -> story.overwritten();
        };
    story.requests(Plan.ANY, 6, 600);
    return new Plan(seed, nodes, nodes, 3, keys, story.scenes.actions());
  }

  /** C misses entries. B leads after A, and is away in turn when A is back. */
  private int gap() {
    loseEntries(C, 300);
    requests(A, 4, 60);
    scenes.add(Kind.CRASH, 0, A, 3_000 + random.nextLong(1_000));
    requests(B, 12, 500);
    scenes.add(Kind.CRASH, 0, B, 8_000);
    scenes.after(2_000 + random.nextLong(3_000));
    return 3;
  }

  /** B misses entries. Then A leaves, and of five nodes C too, while nobody gets any. */
  private int ownersLeave(int nodes) {
    loseEntries(B, 10_000);
    requests(A, 4, 60);
    long lasts = 1_000 + random.nextLong(7_000);
    for (int node = 0; node < nodes; node++) {
      loseEntries(Plan.itself(node), lasts);
    }
    scenes.add(Kind.LEAVE, 0, A, 0);
    if (nodes == 5) {
      scenes.add(Kind.LEAVE, 0, C, 0);
    }
    scenes.after(lasts);
    return nodes;
  }

  /** B leads in place of A. It is busy, and cut off from A, while an owner is replaced. */
  private int lateLeader() {
    loseEntries(A, 3_000 + random.nextLong(2_000));
    scenes.add(Kind.CRASH, 0, A, 1_200);
    requests(B, 8, 500);
    scenes.add(Kind.LEAVE, 0, B, 0);
    scenes.after(random.nextLong(500));
    scenes.add(Kind.CUT, 0, A, 2_000 + random.nextLong(2_000));
    scenes.after(random.nextLong(1_000));
    requests(B, 50, 40);
    return 4;
  }

  /**
   * Raft, figure 3.7: A alone has an entry, then B alone has another in its place. A leads again
   * and is read, for a moment, before B does.
   */
  private int overwritten() {
    long withoutA = 3_200 + random.nextLong(500);
    loseEntries(B, withoutA);
    loseEntries(C, withoutA);
    requests(A, 3, 2);
    scenes.after(20);
    scenes.add(Kind.CRASH, 0, A, withoutA);
    requests(B, 3, 200);
    scenes.after(withoutA - 700);
    long withoutB = 900 + random.nextLong(1_200);
    scenes.add(Kind.CRASH, 0, B, withoutB);
    for (long millis = 0; millis < withoutB; millis += 50) {
      scenes.add(Kind.STRONG, 0, A, StrongScenes.READ);
      scenes.after(50);
    }
    scenes.add(Kind.CRASH, 0, A, 4_000);
    return 3;
  }

  private void loseEntries(int owner, long millis) {
    scenes.add(Kind.LOSE_ENTRIES, 0, owner, millis);
  }

  /** Requests at an owner, up to so many milliseconds apart. */
  private void requests(int owner, int count, int apart) {
    for (int i = 0; i < count; i++) {
      scenes.add(Kind.STRONG, 0, owner, 0);
      scenes.after(random.nextInt(apart));
    }
  }
}
