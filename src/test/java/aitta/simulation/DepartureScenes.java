package aitta.simulation;

import aitta.core.model.Key;
import aitta.simulation.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;

/** Plans in which clients write through a leaving node up to its end, while owners are away. */
final class DepartureScenes {
  private DepartureScenes() {}

  static boolean areOf(long seed) {
    return seed >= Plan.FIRST_SEED_WITH_DEPARTURES && seed < Plan.FIRST_SEED_WITH_STALE_OWNERS;
  }

  static Plan plan(long seed, SplittableRandom random) {
    int nodes = 2 + random.nextInt(3);
    int leaving = Plan.itself(random.nextInt(nodes));
    List<Key> keys = Plan.keys(random, 0);
    Scenes scenes = new Scenes(random, keys);
    scenes.strictWrites(scenes.key(), 1 + random.nextInt(2));
    scenes.add(Kind.LEAVE_BY_FORCE, 0, leaving, 0);
    scenes.after(random.nextLong(5_000));
    for (int writes = 5 + random.nextInt(10); writes > 0; writes--) {
      int key = scenes.key();
      if (random.nextInt(4) == 0) {
        scenes.outage(key, random.nextInt(3), 200 + random.nextLong(3_000));
      }
      scenes.add(Kind.WRITE, key, leaving, 0);
      scenes.after(random.nextLong(600));
    }
    return new Plan(seed, nodes, nodes, Math.min(3, nodes), keys, scenes.actions());
  }
}
