package aitta.simulation.scenario;

import aitta.core.model.Key;
import aitta.simulation.scenario.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;

/** Plans in which nodes join and leave while clients write, with or without other faults. */
final class MembershipScenarios {
  private static final int MAX_NODES = 5;

  private final SplittableRandom random;
  private final Script script;
  private final int variant;
  private int joinersLeft;

  private MembershipScenarios(SplittableRandom random, List<Key> keys, int variant, int joiners) {
    this.random = random;
    this.script = new Script(random, keys);
    this.variant = variant;
    this.joinersLeft = joiners;
  }

  static Plan plan(long seed, SplittableRandom random) {
    int variant = random.nextInt(12);
    int shape = random.nextInt(12);
    int replicas = shape == 0 ? 2 : 3;
    int founders = shape == 0 ? 2 + random.nextInt(2) : shape < 8 ? 3 : shape < 11 ? 4 : 1;
    int nodes = Math.min(MAX_NODES, founders + 1 + random.nextInt(2));
    List<Key> keys = Plan.keys(random);
    MembershipScenarios moving = new MembershipScenarios(random, keys, variant, nodes - founders);
    for (int times = 1 + random.nextInt(2); times > 0; times--) {
      moving.move();
    }
    return new Plan(seed, founders, nodes, replicas, keys, moving.script.actions());
  }

  private void move() {
    int key = script.key();
    script.strictWrites(key, 1 + random.nextInt(3));
    script.randomRequests(random.nextInt(4));
    if (variant == 8) {
      script.shortPause();
      script.add(Kind.BACK_UP, key, random.nextInt(3), 0);
    }
    begin(key);
    if (random.nextInt(4) == 0) {
      script.after(random.nextLong(300));
      begin(key);
    }
    for (int events = 3 + random.nextInt(8); events > 0; events--) {
      script.after(random.nextInt(3) == 0 ? random.nextLong(1_200) : random.nextLong(150));
      if (variant > 2 && random.nextInt(3) == 0) {
        breakSomething(key);
      } else {
        useIt(key);
      }
    }
    script.strictReads(key, 1 + random.nextInt(3));
    script.after(random.nextInt(3) == 0 ? 4_000 + random.nextLong(12_000) : random.nextLong(1_500));
    script.strictReads(key, random.nextInt(3));
  }

  private void begin(int key) {
    int dice = random.nextInt(8);
    if (joinersLeft > 0 && dice < 5) {
      joinersLeft--;
      script.add(Kind.JOIN, key, Plan.ANY, 0);
    } else if (dice < 6) {
      script.add(Kind.LEAVE, key, random.nextInt(3), 0);
    } else {
      script.add(dice == 6 ? Kind.REMOVE : Kind.EXPEL, key, random.nextInt(3), 0);
    }
  }

  private void useIt(int key) {
    switch (random.nextInt(6)) {
      case 0, 1 -> script.strictWrites(key, 1);
      case 2 -> script.strictReads(key, 1);
      case 3 -> script.add(variant == 10 ? Kind.STRICT_DELETE : Kind.OVERWRITE, key, Plan.ANY, 0);
      default -> script.randomRequests(1 + random.nextInt(3));
    }
  }

  private void breakSomething(int key) {
    int target = random.nextInt(4) == 0 ? Plan.NEWCOMER : random.nextInt(3);
    switch (variant) {
      case 3, 4 -> script.add(Kind.CRASH, key, target, 30 + random.nextLong(2_500));
      case 5 -> script.outage(key, target, 200 + random.nextLong(5_000));
      case 6 -> script.add(random.nextBoolean() ? Kind.CUT : Kind.DISTURB, key, Plan.ANY, Plan.ANY);
      case 7 -> slowly(key, target);
      case 8 ->
          script.add(
              random.nextBoolean() ? Kind.LOSE_DISK : Kind.RESTORE,
              key,
              target,
              50 + random.nextLong(500));
      case 9 -> script.add(Kind.FREEZE, key, target, 100 + random.nextLong(4_000));
      case 10 -> script.add(Kind.STRICT_DELETE, key, Plan.ANY, 0);
      default -> {
        Kind[] kinds = {
          Kind.CRASH, Kind.CUT, Kind.FLUSH, Kind.SUSPECT, Kind.REPAIR, Kind.LOSE_DISK
        };
        script.add(kinds[random.nextInt(kinds.length)], key, target, Plan.ANY);
      }
    }
  }

  private void slowly(int key, int target) {
    if (random.nextBoolean()) {
      script.add(Kind.SLOW_DISKS, Plan.ANY, Plan.ANY, 0);
    } else {
      script.add(Kind.DISK_FAILS, key, target, 0);
    }
  }
}
