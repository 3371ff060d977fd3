package aitta.simulation.scenario;

import aitta.core.model.Key;
import aitta.simulation.scenario.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Plans in which clients write through a leaving node until it stops, while some owners are
 * unreachable, or in which leaves are cancelled.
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

  static Plan cancelledInALoop(long seed, SplittableRandom random) {
    int nodes = 4 + random.nextInt(2);
    int leaving = Plan.nodeAt(random.nextInt(nodes));
    List<Key> keys = Plan.manyKeys(random);
    Script script = new Script(random, keys);
    Kind[] faults = {Kind.CRASH, Kind.FREEZE, Kind.ISOLATE, Kind.SLOW_DISKS, Kind.FILL_DISK};
    requests(script, random, 1_000);
    for (int rounds = 2 + random.nextInt(6); rounds > 0; rounds--) {
      for (Kind step : List.of(Kind.LEAVE, Kind.CANCEL_LEAVE)) {
        script.add(step, 0, leaving, 0);
        if (random.nextInt(5) == 0) {
          script.add(
              faults[random.nextInt(faults.length)],
              0,
              random.nextBoolean() ? leaving : Plan.ANY,
              random.nextLong(50, 3_000));
        }
        // After a long pause, the cancellation races with the end of the leave.
        requests(script, random, random.nextLong(random.nextInt(4) == 0 ? 9_000 : 2_000));
      }
    }
    return new Plan(seed, nodes, nodes, 3, keys, script.actions()).with(Option.STRONG_BUCKET);
  }

  static Plan twoCancelled(long seed, SplittableRandom random) {
    int first = random.nextInt(5);
    List<Key> keys = Plan.manyKeys(random);
    Script script = new Script(random, keys);
    requests(script, random, 1_000);
    for (Kind step : List.of(Kind.LEAVE, Kind.CANCEL_LEAVE)) {
      script.add(step, 0, Plan.nodeAt(first), 0);
      script.add(step, 0, Plan.nodeAt(first + 1), 0);
      requests(script, random, random.nextLong(1_000, 3_000));
    }
    script.add(Kind.LEAVE, 0, Plan.nodeAt(first + 2), 0);
    requests(script, random, 3_000);
    return new Plan(seed, 5, 5, 3, keys, script.actions()).with(Option.STRONG_BUCKET);
  }

  private static void requests(Script script, SplittableRandom random, long millis) {
    Kind[] kinds = {Kind.WRITE, Kind.STRICT_WRITE, Kind.STRICT_READ, Kind.STRONG, Kind.STRONG};
    for (int i = 0; i < 6; i++) {
      script.after(millis / 6);
      script.add(kinds[random.nextInt(kinds.length)], Plan.ANY, Plan.ANY, 0);
    }
  }
}
