package aitta.simulation.scenario;

import aitta.core.model.Key;
import aitta.simulation.scenario.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Plans with many requests and faults around one ownership change: writes in flight, owners that
 * learn of the change late or miss a write, and restarts during the vote.
 */
final class OwnerChangeScenarios {
  private final SplittableRandom random;
  private final Script script;

  private OwnerChangeScenarios(SplittableRandom random, List<Key> keys) {
    this.random = random;
    this.script = new Script(random, keys);
  }

  static Plan plan(long seed, SplittableRandom random) {
    int variant = random.nextInt(4);
    int founders = random.nextInt(4) == 0 ? 3 : 4;
    List<Key> keys = Plan.keys(random);
    OwnerChangeScenarios change = new OwnerChangeScenarios(random, keys);
    int key = change.script.key();
    change.script.strictWrites(key, 1 + random.nextInt(2));
    change.begin(key, founders);
    if (variant < 3) {
      change.late(key, variant);
    } else {
      change.votes(key, founders);
    }
    return new Plan(seed, founders, founders + 1, 3, keys, change.script.actions());
  }

  /**
   * Advances the script to shortly before the time at which a fault-free run usually decides the
   * new replica set.
   */
  private void untilItIsDecided() {
    script.after(300 + random.nextLong(500));
  }

  /**
   * Adds writes and reads while the replica set is being decided. Some owners learn the decision
   * late, and some miss a write.
   */
  private void late(int key, int variant) {
    untilItIsDecided();
    if (variant == 0) {
      script.add(Kind.DISTURB, key, Plan.ANY, 0);
    } else if (variant == 1) {
      script.add(Kind.SLOW_DISKS, key, Plan.ANY, 0);
    }
    for (int events = 16 + random.nextInt(17); events > 0; events--) {
      script.after(random.nextLong(50));
      int dice = random.nextInt(16);
      if (dice == 0 && variant > 0) {
        script.outage(key, random.nextInt(3), 20 + random.nextLong(180));
      } else {
        script.add(dice < 5 ? Kind.STRICT_READ : write(key), key, Plan.ANY, 0);
      }
    }
  }

  /** Adds crashes, partitions and possibly a competing membership change while the owners vote. */
  private void votes(int key, int founders) {
    untilItIsDecided();
    if (random.nextBoolean()) {
      script.add(Kind.SLOW_DISKS, key, Plan.ANY, 0);
    }
    boolean second = false;
    for (int events = 4 + random.nextInt(8); events > 0; events--) {
      script.after(random.nextLong(80));
      int owner = random.nextInt(3);
      int dice = random.nextInt(6);
      if (dice == 0 && !second) {
        begin(key, founders);
        second = true;
      } else if (dice < 3) {
        int target = dice == 1 ? owner : Plan.NEWCOMER;
        script.add(Kind.ISOLATE, key, target, 100 + random.nextLong(1_500));
      } else {
        script.add(Kind.CRASH, key, owner, 10 + random.nextLong(120));
      }
    }
    script.strictReads(key, 1);
  }

  private Kind write(int key) {
    return script.isRegister(key) ? Kind.OVERWRITE : Kind.STRICT_WRITE;
  }

  private void begin(int key, int founders) {
    boolean leave = founders > 3 && random.nextInt(3) > 0;
    Kind way = random.nextInt(3) == 0 ? Kind.EXPEL : Kind.LEAVE;
    script.add(leave ? way : Kind.JOIN, key, random.nextInt(3), 0);
  }
}
