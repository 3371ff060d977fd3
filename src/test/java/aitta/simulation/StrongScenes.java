package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.model.Spread;
import aitta.simulation.Plan.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Plans in which clients use objects of a strong bucket, which lie in the range of the plan's first
 * key, beside that and other keys. From {@link Plan#FIRST_SEED_WITH_LOST_LOGS} on, disks are lost,
 * or restored to an earlier state. From {@link Plan#FIRST_SEED_WITH_LOG_FAULTS} on, tables of logs
 * are damaged and disks fill up as well. From {@link Plan#FIRST_SEED_WITH_BOTH} on, the other keys
 * are those of {@link FieldScenes}.
 */
final class StrongScenes {
  private static final String BUCKET = "strong";
  private static final Kind[] FAULTS = {
    Kind.CRASH,
    Kind.CRASH,
    Kind.FREEZE,
    Kind.FREEZE,
    Kind.CUT,
    Kind.CUT,
    Kind.ISOLATE,
    Kind.ISOLATE,
    Kind.DISTURB,
    Kind.SUSPECT,
    Kind.SLOW_DISKS,
    Kind.DISK_FAILS,
    Kind.FLUSH
  };

  private static final Kind[] FAULTS_OF_DISKS = {
    Kind.LOSE_DISK, Kind.LOSE_DISK, Kind.BACK_UP, Kind.BACK_UP, Kind.RESTORE, Kind.RESTORE
  };

  private static final Kind[] FAULTS_OF_LOGS = {
    Kind.DAMAGE_LOG, Kind.DAMAGE_LOG, Kind.DAMAGE_LOG, Kind.FILL_DISK, Kind.FILL_DISK
  };

  /** Duration of an action that only reads. */
  static final long READ = 1;

  /** Most milliseconds from one request to the next. */
  private static final int[] APART = {1, 2, 4, 12, 200, 1_000};

  private StrongScenes() {}

  static boolean areOf(long seed) {
    return seed >= Plan.FIRST_SEED_WITH_STRONG;
  }

  static Plan plan(long seed, SplittableRandom random) {
    boolean hasFields = FieldScenes.areOf(seed);
    List<Key> keys = hasFields ? FieldScenes.keys(seed) : Plan.keys(random, 0);
    Scenes scenes = new Scenes(random, keys);
    boolean isMoving = random.nextInt(4) == 0;
    boolean hasLogFaults = seed >= Plan.FIRST_SEED_WITH_LOG_FAULTS;
    boolean hasJobs = hasLogFaults ? random.nextInt(4) == 0 : seed >= Plan.FIRST_SEED_WITH_JOBS;
    int founders = 3 + (random.nextInt(3) == 0 ? 1 + random.nextInt(2) : 0);
    for (int bursts = 4 + random.nextInt(8); bursts > 0; bursts--) {
      if (random.nextInt(5) == 0) {
        deposed(scenes, random);
      } else {
        burst(scenes, random, FAULTS);
      }
      if (hasLogFaults && random.nextInt(5) == 0) {
        replaced(scenes, random);
      } else if (hasLogFaults) {
        burst(scenes, random, random.nextInt(6) == 0 ? FAULTS_OF_DISKS : FAULTS_OF_LOGS);
      } else if (seed >= Plan.FIRST_SEED_WITH_LOST_LOGS && !hasJobs) {
        burst(scenes, random, FAULTS_OF_DISKS);
      }
      if (!hasFields && random.nextInt(4) == 0) {
        scenes.some(1 + random.nextInt(3));
      }
      if (isMoving && random.nextInt(3) == 0) {
        boolean leaves = founders > 3 && random.nextBoolean();
        scenes.add(leaves ? Kind.LEAVE : Kind.JOIN, 0, random.nextInt(3), 0);
      }
      scenes.after(random.nextLong(random.nextInt(3) == 0 ? 4_000 : 600));
    }
    int replicas = founders == 5 && random.nextBoolean() ? 5 : 3;
    int nodes = isMoving ? founders + 1 : founders;
    List<Plan.Action> actions =
        hasFields ? withFields(seed, scenes.actions(), random) : scenes.actions();
    return new Plan(seed, founders, nodes, replicas, keys, hasJobs ? withJobs(actions) : actions);
  }

  /** Has some requests come together with one on eventual fields, so that both meet each fault. */
  private static List<Plan.Action> withFields(
      long seed, List<Plan.Action> actions, SplittableRandom random) {
    int oneIn = 2 + random.nextInt(7);
    List<Plan.Action> all = new ArrayList<>();
    for (Plan.Action action : actions) {
      all.add(action);
      if (action.kind() == Kind.STRONG && random.nextInt(oneIn) == 0) {
        all.add(FieldScenes.request(seed, action.atMillis(), random));
      }
    }
    return all;
  }

  /** Makes most requests such that are about jobs. */
  private static List<Plan.Action> withJobs(List<Plan.Action> actions) {
    return actions.stream()
        .map(one -> one.kind() == Kind.STRONG && (one.number() & 3) != 0 ? one.as(Kind.JOB) : one)
        .toList();
  }

  /** Requests at once, or with time for an election between them, and mostly a fault. */
  private static void burst(Scenes scenes, SplittableRandom random, Kind[] faults) {
    int apart = APART[random.nextInt(APART.length)];
    int requests = 3 + random.nextInt(8);
    int faultAfter = random.nextInt(3 * requests / 2);
    for (int i = 0; i < requests; i++) {
      scenes.add(Kind.STRONG, 0, Plan.ANY, 0);
      scenes.after(random.nextInt(apart));
      if (i == faultAfter) {
        Kind fault = faults[random.nextInt(faults.length)];
        int owner = random.nextBoolean() ? 0 : random.nextInt(4) - 1; // mostly the first one leads
        scenes.add(fault, 0, owner, 20 + random.nextLong(5_000));
      }
    }
  }

  /** The leader is cut off while it has requests, and is still asked while others have another. */
  private static void deposed(Scenes scenes, SplittableRandom random) {
    for (int requests = random.nextInt(9); requests > 0; requests--) {
      scenes.add(Kind.STRONG, 0, 0, 0);
    }
    scenes.after(random.nextInt(8));
    scenes.add(Kind.ISOLATE, 0, 0, 3_000 + random.nextLong(3_000));
    for (int requests = 20; requests > 0; requests--) {
      scenes.after(random.nextInt(250));
      boolean isOfOld = random.nextBoolean();
      scenes.add(Kind.STRONG, 0, isOfOld ? 0 : 1 + random.nextInt(2), isOfOld ? READ : 0);
    }
  }

  /**
   * The leader A replaces its table. With the new one it has entries decided that C misses, and
   * crashes before that table is flushed. Then B, which has them too, is away.
   */
  private static void replaced(Scenes scenes, SplittableRandom random) {
    scenes.add(Kind.DAMAGE_LOG, 0, 0, 0);
    requests(scenes, random, Plan.ANY, 120);
    scenes.add(Kind.ISOLATE, 0, 2, 700);
    requests(scenes, random, 0, 60);
    scenes.add(Kind.CRASH, 0, 0, 20 + random.nextLong(300));
    scenes.add(random.nextBoolean() ? Kind.CRASH : Kind.ISOLATE, 0, 1, 5_000);
    requests(scenes, random, 2, 1_200);
  }

  /** Some requests at an owner, up to so many milliseconds apart. */
  private static void requests(Scenes scenes, SplittableRandom random, int owner, int apart) {
    for (int i = 0; i < 8; i++) {
      scenes.add(Kind.STRONG, 0, owner, 0);
      scenes.after(random.nextInt(apart));
    }
  }

  /** Objects of a run, all in the range of this key. */
  static List<Key> objects(Key beside) {
    return List.of(
        object(beside, "a"),
        object(beside, "b"),
        object(beside, "number"),
        object(beside, "map").part(PartKind.MAP, new byte[] {'x'}),
        object(beside, "map").part(PartKind.MAP, new byte[] {'y'}),
        object(beside, "map"));
  }

  /** Object in which the leader notes all writes. */
  static Key history(Key beside) {
    return object(beside, "history");
  }

  /** List from which clients take jobs. */
  static Key jobs(Key beside) {
    return object(beside, "jobs");
  }

  static int rangeOf(Key object) {
    return Spread.BY_TAG.rangeOf(object, SimulatedCluster.RANGES);
  }

  private static Key object(Key beside, String name) {
    int range = beside.range(SimulatedCluster.RANGES);
    for (int tag = 0; ; tag++) {
      Key key = Key.of(BUCKET, "{" + tag + "}" + name);
      if (rangeOf(key) == range) {
        return key;
      }
    }
  }
}
