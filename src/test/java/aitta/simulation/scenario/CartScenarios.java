package aitta.simulation.scenario;

import aitta.core.model.Key;
import aitta.simulation.scenario.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;

/** Plans in which writes to a shopping cart often reach only some of its owners. */
public final class CartScenarios {
  public static final Key CART = Key.of("carts", "cart");
  private static final Kind[] FAULTS = {
    Kind.CRASH,
    Kind.CUT,
    Kind.CUT_OFF_OWNERS,
    Kind.DISTURB,
    Kind.SLOW_DISKS,
    Kind.DISK_FAILS,
    Kind.REPAIR,
    Kind.LOSE_DISK
  };

  private CartScenarios() {}

  static Plan plan(long seed, SplittableRandom random) {
    List<Key> keys = List.of(CART);
    Script script = new Script(random, keys);
    int nodes = random.nextInt(4) == 0 ? 4 : 3;
    for (int rounds = 1 + random.nextInt(2); rounds > 0; rounds--) {
      if (random.nextInt(3) == 0) {
        script.add(FAULTS[random.nextInt(FAULTS.length)], 0, Plan.ANY, Plan.ANY);
      } else if (nodes == 4 && rounds == 1 && random.nextBoolean()) {
        script.add(Kind.LEAVE, 0, random.nextInt(3), 0);
      }
      int ahead = random.nextInt(3);
      int behind = (ahead + 1 + random.nextInt(2)) % 3;
      script.add(Kind.LOSE_VERSIONS, 0, behind, 500 + random.nextLong(3_000));
      fill(script, Plan.ANY, random);
      script.add(Kind.LOSE_VERSIONS, 0, 3 - ahead - behind, 200 + random.nextLong(1_500));
      fill(script, ahead, random);
      script.outage(0, ahead, 1_000 + random.nextLong(6_000));
      script.after(random.nextLong(4_000));
      fill(script, Plan.ANY, random);
      script.pause();
    }
    return new Plan(seed, nodes, nodes, 3, keys, script.actions())
        .with(Option.NARROW_LIMITS, false);
  }

  private static void fill(Script script, int owner, SplittableRandom random) {
    for (int clients = 1 + random.nextInt(4); clients > 0; clients--) {
      script.add(Kind.FILL_CART, 0, owner, 0);
      script.shortPause();
    }
  }
}
