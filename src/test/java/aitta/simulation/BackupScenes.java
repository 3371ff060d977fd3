package aitta.simulation;

import aitta.core.model.Key;
import aitta.simulation.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;

/** A key is deleted and collected several times, while owners can't always save that. */
final class BackupScenes {
  private BackupScenes() {}

  static boolean areOf(long seed) {
    return seed >= Plan.FIRST_SEED_WITH_BACKUPS
        && seed < Plan.FIRST_SEED_WITH_CLOSE_ENDS
        && Math.floorMod(seed, 4) == 0;
  }

  static Plan plan(long seed, SplittableRandom random) {
    List<Key> keys = List.of(Key.of("beside", "k" + random.nextInt(24)));
    Scenes scenes = new Scenes(random, keys);
    for (int times = 3 + random.nextInt(2); times > 0; times--) {
      scenes.strictWrites(0, 1);
      scenes.after(500);
      scenes.add(Kind.STRICT_DELETE, 0, Plan.ANY, 0);
      scenes.after(18_000 + random.nextLong(12_000)); // as long as a collection takes
    }
    return new Plan(seed, 3, 3, 3, keys, scenes.actions());
  }
}
