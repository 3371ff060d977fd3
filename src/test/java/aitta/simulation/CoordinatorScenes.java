package aitta.simulation;

import aitta.core.model.Key;
import aitta.simulation.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Plans in which the coordinator of conditional writes fails in the middle of one, is replaced, and
 * returns, or two owners coordinate because the link between them is cut.
 */
final class CoordinatorScenes {
  private final SplittableRandom random;
  private final Scenes scenes;

  private CoordinatorScenes(SplittableRandom random, Scenes scenes) {
    this.random = random;
    this.scenes = scenes;
  }

  static boolean areOf(long seed) {
    return Math.floorMod(seed, 28) == 6;
  }

  static Plan plan(long seed, SplittableRandom random) {
    int name = random.nextInt(24);
    List<Key> keys = List.of(Key.of("register", "k" + name), Key.of("register", "k" + (name + 1)));
    Scenes scenes = new Scenes(random, keys);
    CoordinatorScenes all = new CoordinatorScenes(random, scenes);
    if (random.nextBoolean()) {
      all.lockReadBack(seed / 28 % 4 == 3);
    } else {
      all.replacements();
    }
    int nodes = random.nextInt(3) == 0 ? 4 : 3;
    return new Plan(seed, nodes, nodes, 3, keys, scenes.actions());
  }

  /**
   * The coordinator fails when it alone has the new version, returns, and fails again once the
   * version was read.
   *
   * @param byConditions whether writes find it that it makes fail, and no read repairs it
   */
  private void lockReadBack(boolean byConditions) {
    scenes.add(Kind.CONDITIONAL, 1, 0, 0); // prepares the range, if both keys are in one
    scenes.add(Kind.DISTURB, Plan.ANY, Plan.ANY, 0);
    scenes.after(100);
    scenes.add(Kind.CONDITIONAL, 0, 0, 0);
    scenes.after(random.nextLong(8));
    scenes.add(Kind.ISOLATE, 0, 0, 100 + random.nextLong(100));
    scenes.after(10 + random.nextLong(30));
    scenes.add(Kind.CRASH, 0, 0, 50 + random.nextLong(100));
    scenes.after(200 + random.nextLong(100));
    if (byConditions) {
      for (int writes = 0; writes < 3; writes++) {
        scenes.add(Kind.CONDITIONAL, 0, Plan.ANY, 0);
        scenes.after(random.nextLong(100));
      }
    } else {
      scenes.strictReads(0, 1 + random.nextInt(3));
    }
    scenes.after(random.nextLong(50));
    scenes.add(Kind.CRASH, 0, 0, 3_000 + random.nextLong(3_000));
    for (int writes = 0; writes < 8; writes++) {
      scenes.after(random.nextLong(300));
      scenes.add(Kind.CONDITIONAL, 0, Plan.ANY, 0);
    }
  }

  private void replacements() {
    for (int times = 1 + random.nextInt(4); times > 0; times--) {
      int key = random.nextInt(2);
      int owner = random.nextInt(3);
      writes(key);
      fault(key, owner);
      writes(key);
      scenes.strictReads(key, random.nextInt(3));
      if (random.nextBoolean()) {
        writes(key);
        fault(key, owner + 1 + random.nextInt(2));
      }
      scenes.pause();
      writes(key);
      scenes.strictReads(key, 1 + random.nextInt(2));
    }
  }

  private void writes(int key) {
    for (int writes = 1 + random.nextInt(4); writes > 0; writes--) {
      scenes.add(Kind.CONDITIONAL, random.nextInt(4) == 0 ? 1 - key : key, Plan.ANY, 0);
      scenes.after(random.nextInt(4) == 0 ? random.nextLong(400) : random.nextLong(6));
    }
  }

  private void fault(int key, int owner) {
    Kind[] kinds = {Kind.CRASH, Kind.FREEZE, Kind.CUT, Kind.ISOLATE};
    Kind kind = kinds[random.nextInt(kinds.length)];
    scenes.add(kind, key, owner, 100 + random.nextLong(random.nextBoolean() ? 500 : 5_000));
  }
}
