package aitta.simulation.scenario;

import aitta.core.model.Key;
import aitta.simulation.scenario.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Plans with a forced reconfiguration soon after an ownership change. Of three owners, one leaves,
 * another is forcibly removed, and the third has missed writes that those two acknowledged. The
 * third owner must not serve strict reads until an operator accepts the loss.
 */
final class ForcedReconfigurationScenarios {
  private ForcedReconfigurationScenarios() {}

  static Plan plan(long seed, SplittableRandom random) {
    List<Key> keys =
        List.of(Key.of(random.nextBoolean() ? "plain" : "beside", "k" + random.nextInt(24)));
    Script script = new Script(random, keys);
    int missing = random.nextInt(3);
    int leaver = (missing + 1 + random.nextInt(2)) % 3;
    script.strictWrites(0, random.nextInt(2));
    script.after(300);
    script.add(Kind.FORCED_RECONFIGURATION, 0, Plan.nodeAt(missing), 0);
    script.add(Kind.ISOLATE, 0, Plan.nodeAt(missing), 500 + random.nextLong(700));
    script.after(100);
    script.strictWrites(0, 1 + random.nextInt(2));
    script.after(50);
    script.add(Kind.LEAVE_BY_FORCE, 0, Plan.nodeAt(leaver), 0);
    script.after(2_000 + random.nextLong(4_000));
    script.strictReads(0, 1);
    return new Plan(seed, 3, 3, 3, keys, script.actions());
  }
}
