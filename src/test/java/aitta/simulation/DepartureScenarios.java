package aitta.simulation;

import aitta.core.model.Key;
import aitta.simulation.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Plans in which clients write through a leaving node until it stops, while some owners are
 * unreachable.
 */
final class DepartureScenarios {
  private DepartureScenarios() {}

  static Plan plan(long seed, SplittableRandom random) {
    int nodes = 2 + random.nextInt(3);
    int leaving = Plan.nodeAt(random.nextInt(nodes));
    List<Key> keys = Plan.keys(random);
    Script script = new Script(random, keys);
    script.strictWrites(script.key(), 1 + random.nextInt(2));
    script.add(Kind.LEAVE_BY_FORCE, 0, leaving, 0);
    script.after(random.nextLong(5_000));
    for (int writes = 5 + random.nextInt(10); writes > 0; writes--) {
      int key = script.key();
      if (random.nextInt(4) == 0) {
        script.outage(key, random.nextInt(3), 200 + random.nextLong(3_000));
      }
      script.add(Kind.WRITE, key, leaving, 0);
      script.after(random.nextLong(600));
    }
    return new Plan(seed, nodes, nodes, Math.min(3, nodes), keys, script.actions());
  }
}
