package aitta.simulation;

import aitta.core.model.Key;
import aitta.simulation.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;

/** Plans in which plain and conditional writes of one key often reach only some of its owners. */
final class CartScenes {
  private static final Key CART = Key.of(FieldScenes.BUCKET, "cart");
  private static final Kind[] FAULTS = {
    Kind.CRASH,
    Kind.CUT,
    Kind.DISTURB,
    Kind.SLOW_DISKS,
    Kind.DISK_FAILS,
    Kind.REPAIR,
    Kind.LOSE_DISK
  };

  private CartScenes() {}

  static boolean areOf(long seed) {
    return seed >= Plan.FIRST_SEED_WITH_CARTS && seed < Plan.FIRST_SEED_WITH_DEPARTURES;
  }

  static Plan plan(long seed, SplittableRandom random) {
    List<Key> keys = List.of(random.nextInt(3) == 0 ? CART.inMap("items") : CART);
    Scenes scenes = new Scenes(random, keys);
    int nodes = random.nextInt(4) == 0 ? 4 : 3;
    for (int rounds = 1 + random.nextInt(2); rounds > 0; rounds--) {
      if (random.nextInt(3) == 0) {
        scenes.add(FAULTS[random.nextInt(FAULTS.length)], 0, Plan.ANY, Plan.ANY);
      } else if (nodes == 4 && rounds == 1 && random.nextBoolean()) {
        scenes.add(Kind.LEAVE, 0, random.nextInt(3), 0);
      }
      int ahead = random.nextBoolean() ? 0 : random.nextInt(3); // the first one mostly leads
      int behind = (ahead + 1 + random.nextInt(2)) % 3;
      scenes.add(Kind.LOSE_VERSIONS, 0, behind, 500 + random.nextLong(3_000));
      fill(scenes, Plan.ANY, random);
      scenes.add(Kind.LOSE_VERSIONS, 0, 3 - ahead - behind, 200 + random.nextLong(1_500));
      fill(scenes, ahead, random);
      scenes.outage(0, ahead, 1_000 + random.nextLong(6_000));
      scenes.after(random.nextLong(4_000));
      fill(scenes, Plan.ANY, random);
      scenes.pause();
    }
    return new Plan(seed, nodes, nodes, 3, keys, scenes.actions());
  }

  private static void fill(Scenes scenes, int owner, SplittableRandom random) {
    for (int clients = 1 + random.nextInt(4); clients > 0; clients--) {
      scenes.add(Kind.FILL_CART, 0, owner, 0);
      scenes.brief();
    }
  }
}
