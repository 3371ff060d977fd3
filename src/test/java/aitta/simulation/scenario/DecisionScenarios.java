package aitta.simulation.scenario;

import aitta.core.model.Key;
import aitta.simulation.scenario.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Plans with one ownership change, and faults at the moment when the new replica set is decided.
 * See {@link aitta.simulation.fault.DecisionTrigger}.
 */
final class DecisionScenarios {
  private DecisionScenarios() {}

  static Plan plan(long seed, SplittableRandom random) {
    String bucket =
        // writes to these buckets need no preliminary read
        random.nextInt(3) == 0 ? "plain" : "beside";
    List<Key> keys = List.of(Key.of(bucket, "k" + random.nextInt(24)));
    Script script = new Script(random, keys);
    int founders = random.nextInt(3) == 0 ? 3 : 4;
    script.strictWrites(0, 1 + random.nextInt(2));
    script.strictReads(0, random.nextInt(2));
    Kind[] kinds = {Kind.SPLIT, Kind.STRAGGLE, Kind.START_AGAIN};
    Kind kind = kinds[random.nextInt(kinds.length)];
    script.add(kind, 0, Plan.ANY, 0);
    script.add(founders == 3 ? Kind.JOIN : Kind.LEAVE, 0, random.nextInt(3), 0);
    script.after(random.nextLong(1_000));
    script.strictWrites(0, random.nextInt(3));
    script.after(3_000 + random.nextLong(2_000) + (kind == Kind.START_AGAIN ? 5_000 : 0));
    script.strictReads(0, 1);
    return new Plan(seed, founders, founders + 1, 3, keys, script.actions());
  }

  static Plan staleProposer(long seed, SplittableRandom random) {
    List<Key> keys = List.of(Key.of("plain", "k" + random.nextInt(24)));
    Script script = new Script(random, keys);
    script.add(Kind.SPLIT, 0, Plan.ANY, 0);
    script.add(Kind.LEAVE, 0, 2, 0);
    script.after(random.nextLong(400, 1_200));
    script.add(Kind.LOSE_VERSIONS, 0, 0, random.nextLong(20, 100));
    script.add(Kind.STRICT_WRITE, 0, 1, 0);
    script.after(5_000);
    script.strictReads(0, 1);
    return new Plan(seed, 4, 4, 3, keys, script.actions());
  }
}
