package aitta.simulation.scenario;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.model.Spread;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.scenario.Plan.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Simulation plans in which clients use a strong bucket. The bucket's objects hash to the same
 * range as the plan's first key, so that faults aimed at that key's owners also hit the Raft group.
 */
public final class StrongScenarios {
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

  /** A special value of {@link Plan.Action#lastsMillis} that makes a strong request a read. */
  public static final long READ = 1;

  /** Possible upper bounds, in ms, of the pause between two requests. */
  private static final int[] APART = {1, 2, 4, 12, 200, 1_000};

  private StrongScenarios() {}

  /** What a plan contains in addition to crashes, pauses and partitions. */
  private enum Extra {
    NOTHING,
    LOST_DISKS,
    JOBS,
    STORAGE_FAULTS
  }

  static Plan plain(long seed, SplittableRandom random) {
    return plan(seed, random, Extra.NOTHING);
  }

  static Plan lostDisks(long seed, SplittableRandom random) {
    return plan(seed, random, Extra.LOST_DISKS);
  }

  /**
   * Returns a plan with job queues. Clock skew is moderate, because the wall clocks determine how
   * long a leader remembers which job it gave to each worker.
   */
  static Plan jobs(long seed, SplittableRandom random) {
    return plan(seed, random, Extra.JOBS).with(Option.MODERATE_SKEW);
  }

  static Plan storageFaults(long seed, SplittableRandom random) {
    return plan(seed, random, Extra.STORAGE_FAULTS)
        .with(Option.MODERATE_SKEW)
        .with(Option.RAFT_STORAGE_FAULTS);
  }

  /**
   * Returns a plan with storage faults in which some strong requests are accompanied by an eventual
   * request, so that each fault affects both engines.
   */
  static Plan mixed(long seed, SplittableRandom random) {
    Plan strong = storageFaults(seed, random);
    int oneIn = 2 + random.nextInt(7);
    List<Plan.Action> all = new ArrayList<>();
    for (Plan.Action action : strong.actions()) {
      all.add(action);
      if (action.kind() == Kind.STRONG && random.nextInt(oneIn) == 0) {
        all.add(
            new Plan.Action(
                action.atMillis(),
                random.nextInt(3) == 0 ? Kind.READ : Kind.WRITE,
                random.nextLong()));
      }
    }
    return strong.with(all);
  }

  /**
   * Returns a plan with clients that stay connected to a change feed. One node is down at a time,
   * often for so long that the clients must catch up without that node.
   */
  static Plan feeds(long seed, SplittableRandom random) {
    List<Key> keys = Plan.keys(random);
    Script script = new Script(random, keys);
    for (int faults = 1 + random.nextInt(3); faults > 0; faults--) {
      requests(script, random, Plan.ANY, 200);
      long down = random.nextBoolean() ? 20 + random.nextLong(3_000) : 20_000;
      Kind fault = random.nextBoolean() ? Kind.CRASH : Kind.LOSE_DISK;
      script.add(fault, 0, random.nextBoolean() ? 0 : random.nextInt(3), down);
      requests(script, random, Plan.ANY, 1_500);
      script.after(down + 10_000);
    }
    requests(script, random, Plan.ANY, 200);
    int nodes = 3 + random.nextInt(2);
    return new Plan(seed, nodes, nodes, 3, keys, script.actions())
        .with(Option.STRONG_BUCKET)
        .with(Option.CONNECTED_READERS);
  }

  /**
   * Returns a plan in which the requests of an isolated node reach the leader when the link is
   * repaired, which is usually after their deadlines.
   */
  static Plan lateWrites(long seed, SplittableRandom random) {
    List<Key> keys = Plan.keys(random);
    Script script = new Script(random, keys);
    for (int times = 0; times < 3; times++) {
      int sender = random.nextInt(3);
      requests(script, random, sender, 200);
      script.after(500);
      long lasts = 2_500 + random.nextLong(4_000);
      script.add(Kind.ISOLATE, 0, sender, lasts);
      requests(script, random, sender, 4);
      script.after(lasts - 1_000);
      requests(script, random, (sender + 1) % 3, 200);
      script.after(3_000);
    }
    return new Plan(seed, 3, 3, 3, keys, script.actions())
        .with(Option.STRONG_BUCKET)
        .with(Option.HELD_MESSAGES);
  }

  static Plan httpWrites(long seed, SplittableRandom random) {
    return (random.nextBoolean() ? plain(seed, random) : storageFaults(seed, random))
        .with(Option.HTTP_WRITES);
  }

  static Plan timesToLive(long seed, SplittableRandom random) {
    return mixed(seed, random).with(Option.STRONG_TTLS);
  }

  private static Plan plan(long seed, SplittableRandom random, Extra extra) {
    List<Key> keys = Plan.keys(random);
    Script script = new Script(random, keys);
    boolean isMoving = random.nextInt(4) == 0;
    boolean hasLogFaults = extra == Extra.STORAGE_FAULTS;
    boolean hasJobs = hasLogFaults ? random.nextInt(4) == 0 : extra == Extra.JOBS;
    int founders = 3 + (random.nextInt(3) == 0 ? 1 + random.nextInt(2) : 0);
    for (int bursts = 4 + random.nextInt(8); bursts > 0; bursts--) {
      if (random.nextInt(5) == 0) {
        deposed(script, random);
      } else {
        burst(script, random, FAULTS);
      }
      if (hasLogFaults && random.nextInt(5) == 0) {
        replaced(script, random);
      } else if (hasLogFaults) {
        burst(script, random, random.nextInt(6) == 0 ? FAULTS_OF_DISKS : FAULTS_OF_LOGS);
      } else if (extra == Extra.LOST_DISKS) {
        burst(script, random, FAULTS_OF_DISKS);
      }
      if (random.nextInt(4) == 0) {
        script.randomRequests(1 + random.nextInt(3));
      }
      if (isMoving && random.nextInt(3) == 0) {
        boolean leaves = founders > 3 && random.nextBoolean();
        script.add(leaves ? Kind.LEAVE : Kind.JOIN, 0, random.nextInt(3), 0);
      }
      script.after(random.nextLong(random.nextInt(3) == 0 ? 4_000 : 600));
    }
    int replicas = founders == 5 && random.nextBoolean() ? 5 : 3;
    int nodes = isMoving ? founders + 1 : founders;
    List<Plan.Action> actions = hasJobs ? withJobs(script.actions()) : script.actions();
    return new Plan(seed, founders, nodes, replicas, keys, actions).with(Option.STRONG_BUCKET);
  }

  /** Turns about three quarters of the strong requests into job pushes and pops. */
  private static List<Plan.Action> withJobs(List<Plan.Action> actions) {
    return actions.stream()
        .map(one -> one.kind() == Kind.STRONG && (one.number() & 3) != 0 ? one.as(Kind.JOB) : one)
        .toList();
  }

  /**
   * Adds a burst of requests, usually with one fault among them. The requests are nearly
   * simultaneous, or far enough apart for an election in between.
   */
  private static void burst(Script script, SplittableRandom random, Kind[] faults) {
    int apart = APART[random.nextInt(APART.length)];
    int requests = 3 + random.nextInt(8);
    int faultAfter = random.nextInt(3 * requests / 2);
    for (int i = 0; i < requests; i++) {
      script.add(Kind.STRONG, 0, Plan.ANY, 0);
      script.after(random.nextInt(apart));
      if (i == faultAfter) {
        Kind fault = faults[random.nextInt(faults.length)];
        // Prefer owner 0, which is usually the Raft leader.
        int owner = random.nextBoolean() ? 0 : random.nextInt(4) - 1;
        script.add(fault, 0, owner, 20 + random.nextLong(5_000));
      }
    }
  }

  /**
   * Adds a sequence in which the leader is isolated with requests in flight, and keeps receiving
   * reads while the other owners elect a new leader.
   */
  private static void deposed(Script script, SplittableRandom random) {
    for (int requests = random.nextInt(9); requests > 0; requests--) {
      script.add(Kind.STRONG, 0, 0, 0);
    }
    script.after(random.nextInt(8));
    script.add(Kind.ISOLATE, 0, 0, 3_000 + random.nextLong(3_000));
    for (int requests = 20; requests > 0; requests--) {
      script.after(random.nextInt(250));
      boolean isOfOld = random.nextBoolean();
      script.add(Kind.STRONG, 0, isOfOld ? 0 : 1 + random.nextInt(2), isOfOld ? READ : 0);
    }
  }

  /**
   * Adds a sequence for owners A, B and C. The leader A repairs its damaged table, commits entries
   * that C misses, and crashes before the repair is flushed. Then B, the only other owner with
   * those entries, becomes unreachable.
   */
  private static void replaced(Script script, SplittableRandom random) {
    script.add(Kind.DAMAGE_LOG, 0, 0, 0);
    requests(script, random, Plan.ANY, 120);
    script.add(Kind.ISOLATE, 0, 2, 700);
    requests(script, random, 0, 60);
    script.add(Kind.CRASH, 0, 0, 20 + random.nextLong(300));
    script.add(random.nextBoolean() ? Kind.CRASH : Kind.ISOLATE, 0, 1, 5_000);
    requests(script, random, 2, 1_200);
  }

  /** Adds eight strong requests to an owner, at most {@code apart} ms apart. */
  private static void requests(Script script, SplittableRandom random, int owner, int apart) {
    for (int i = 0; i < 8; i++) {
      script.add(Kind.STRONG, 0, owner, 0);
      script.after(random.nextInt(apart));
    }
  }

  /**
   * Returns the strong objects and fields that clients use. They all hash to the same range as the
   * given key.
   */
  public static List<Key> objects(Key sameRangeKey) {
    return List.of(
        object(sameRangeKey, "a"),
        object(sameRangeKey, "b"),
        object(sameRangeKey, "number"),
        object(sameRangeKey, "map").part(PartKind.MAP, new byte[] {'x'}),
        object(sameRangeKey, "map").part(PartKind.MAP, new byte[] {'y'}),
        object(sameRangeKey, "map"));
  }

  /** Returns the key of the object in which the leader records the order of all writes. */
  public static Key history(Key sameRangeKey) {
    return object(sameRangeKey, "history");
  }

  /** Returns the key of the list from which workers take jobs. */
  public static Key jobs(Key sameRangeKey) {
    return object(sameRangeKey, "jobs");
  }

  public static int rangeOf(Key object) {
    return Spread.BY_TAG.rangeOf(object, SimulatedCluster.RANGES);
  }

  private static Key object(Key sameRangeKey, String name) {
    int range = sameRangeKey.range(SimulatedCluster.RANGES);
    for (int tag = 0; ; tag++) {
      Key key = Key.of(BUCKET, "{" + tag + "}" + name);
      if (rangeOf(key) == range) {
        return key;
      }
    }
  }
}
