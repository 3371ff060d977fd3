package aitta.simulation.scenario;

import aitta.core.model.Key;
import aitta.simulation.scenario.Plan.Kind;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** Simulation plans in which every node saves a continuous backup. */
final class BackupScenarios {
  private BackupScenarios() {}

  static Plan underFaults(long seed, SplittableRandom random) {
    Set<Scenario> others = EnumSet.range(Scenario.AMNESIA, Scenario.DEPARTURE);
    others.remove(Scenario.COPIED_DISKS);
    return BasicScenarios.anyOf(others, seed, random).with(Option.BACKUP);
  }

  /**
   * Plans repeated deletes of one key while the owners' backups sometimes fail. After each delete,
   * the plan waits until the tombstone has been garbage-collected.
   */
  static Plan deletes(long seed, SplittableRandom random) {
    List<Key> keys = List.of(Key.of("beside", "k" + random.nextInt(24)));
    Script script = new Script(random, keys);
    for (int times = 3 + random.nextInt(2); times > 0; times--) {
      script.strictWrites(0, 1);
      script.after(500);
      script.add(Kind.STRICT_DELETE, 0, Plan.ANY, 0);
      // long enough for the tombstone to be collected
      script.after(18_000 + random.nextLong(12_000));
    }
    return new Plan(seed, 3, 3, 3, keys, script.actions()).with(Option.BACKUP);
  }
}
