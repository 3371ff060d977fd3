package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.simulation.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;

/** Plans in which clients add to a number and change the fields of an object, under any faults. */
final class FieldScenes {
  static final String BUCKET = "fields";
  static final Key NUMBER = Key.of(BUCKET, "number");
  static final Key MEMBER = Key.of(BUCKET, "members").part(PartKind.SET, new byte[] {'m'});
  static final Key COUNT = Key.of(BUCKET, "counts").part(PartKind.RANKING, new byte[] {'n'});
  static final Key LIFE = Key.of(BUCKET, "life");
  static final Key COUNTER = Key.of(BUCKET, "counter");

  /** Nodes of plans whose owners are all cut off from the others, once. */
  static final int MOST_NODES = 5;

  private static final Key OBJECT = Key.of(BUCKET, "object");
  private static final Kind[] FAULTS = {
    Kind.CRASH, Kind.FREEZE, Kind.CUT, Kind.CUT, Kind.ISOLATE, Kind.DISTURB, Kind.SUSPECT
  };

  private static final List<Key> OF_FIELDS =
      List.of(
          OBJECT,
          OBJECT.part(PartKind.MAP, new byte[] {'a'}),
          OBJECT.part(PartKind.MAP, new byte[] {'b'}),
          NUMBER);
  private static final List<Key> OF_BURSTS =
      List.of(COUNT, MEMBER, COUNT.object(), MEMBER.object());
  private static final List<Key> OF_RESETS =
      List.of(NUMBER, COUNT, MEMBER, COUNT.object(), MEMBER.object());
  private static final long[] THEMES = {
    Plan.FIRST_SEED_WITH_FIELDS,
    Plan.FIRST_SEED_WITH_BURSTS,
    Plan.FIRST_SEED_WITH_LEASES,
    Plan.FIRST_SEED_WITH_LIVES,
    Plan.FIRST_SEED_WITH_RACES
  };

  private FieldScenes() {}

  /**
   * A seed whose clients do what those of this one do: beside strong buckets, themes take turns.
   */
  static long themeOf(long seed) {
    if (haveStaleOwners(seed)) {
      return Plan.FIRST_SEED_WITH_ONE_CLIENT;
    }
    return seed < Plan.FIRST_SEED_WITH_BOTH ? seed : THEMES[Math.floorMod(seed, THEMES.length)];
  }

  static List<Key> keys(long seed) {
    long theme = themeOf(seed);
    if (haveResets(seed)) {
      return OF_RESETS;
    }
    return theme >= Plan.FIRST_SEED_WITH_LEASES
        ? List.of(haveCounters(seed) ? COUNTER : LIFE)
        : theme >= Plan.FIRST_SEED_WITH_BURSTS ? OF_BURSTS : OF_FIELDS;
  }

  /** Any request of a client on one of the {@link #keys}. */
  static Plan.Action request(long seed, long atMillis, SplittableRandom random) {
    List<Key> keys = keys(seed);
    // Objects that end too often leave nothing to check.
    int index = random.nextInt(keys.size());
    index = kindFor(keys.get(index)) == Kind.DELETE_OBJECT ? random.nextInt(keys.size()) : index;
    return new Plan.Action(
        atMillis, kindFor(keys.get(index)), random.nextLong(), index, Plan.ANY, 0);
  }

  private static Kind kindFor(Key key) {
    if (key.equals(LIFE)) {
      return Kind.USE_LIFE;
    }
    if (key.equals(NUMBER) || key.equals(COUNT)) {
      return Kind.ADD;
    }
    return key.isPart() ? Kind.WRITE_FIELD : Kind.DELETE_OBJECT;
  }

  static boolean areOf(long seed) {
    return seed >= Plan.FIRST_SEED_WITH_BOTH
        || haveCloseEnds(seed)
        || seed >= Plan.FIRST_SEED_WITH_FIELDS
            && seed < Plan.FIRST_SEED_WITH_STRONG
            && !CartScenes.areOf(seed)
            && !DepartureScenes.areOf(seed)
            && (Math.floorMod(seed, 3) == 1
                || haveResets(seed)
                || haveLeases(seed)
                || haveCounters(seed)
                || haveOneClient(seed));
  }

  static boolean haveResets(long seed) {
    return seed >= Plan.FIRST_SEED_WITH_RESETS && seed < Plan.FIRST_SEED_WITH_LEASES;
  }

  /** Whether conditional writes of fields have times to live. */
  static boolean haveLeases(long seed) {
    long theme = themeOf(seed);
    return theme >= Plan.FIRST_SEED_WITH_LEASES && theme < Plan.FIRST_SEED_WITH_LIVES;
  }

  static boolean haveCounters(long seed) {
    return seed >= Plan.FIRST_SEED_WITH_COUNTERS && seed < Plan.FIRST_SEED_WITH_RACES;
  }

  static boolean haveOneClient(long seed) {
    return themeOf(seed) >= Plan.FIRST_SEED_WITH_ONE_CLIENT && seed < Plan.FIRST_SEED_WITH_STRONG;
  }

  static boolean haveStaleOwners(long seed) {
    return seed >= Plan.FIRST_SEED_WITH_STALE_OWNERS && seed < Plan.FIRST_SEED_WITH_BURSTS
        || haveCloseEnds(seed);
  }

  static boolean haveCloseEnds(long seed) {
    return seed >= Plan.FIRST_SEED_WITH_CLOSE_ENDS && seed < Plan.FIRST_SEED_WITH_FIELDS;
  }

  static boolean havePages(long seed) {
    return seed >= Plan.FIRST_SEED_WITH_PAGES && seed < Plan.FIRST_SEED_WITH_LIVES;
  }

  static Plan plan(long seed, SplittableRandom random) {
    if (haveOneClient(seed)) {
      return haveStaleOwners(seed) ? requests(seed, random) : turns(seed, random);
    }
    if (havePages(seed) || haveCounters(seed) && random.nextBoolean()) {
      return absences(seed, random);
    }
    if (seed >= Plan.FIRST_SEED_WITH_LEASES) {
      return lives(seed, random);
    }
    if (haveResets(seed)) {
      return resets(seed, random);
    }
    if (seed >= Plan.FIRST_SEED_WITH_BURSTS) {
      return bursts(seed, random);
    }
    List<Key> keys = keys(seed);
    Scenes scenes = new Scenes(random, keys);
    for (int actions = 20 + random.nextInt(30); actions > 0; actions--) {
      int kind = random.nextInt(20);
      if (kind < 9) {
        scenes.add(Kind.ADD, 3, Plan.ANY, 0);
      } else if (kind < 16) {
        scenes.add(Kind.WRITE_FIELD, 1 + random.nextInt(2), Plan.ANY, 0);
      } else if (kind == 16) {
        scenes.add(Kind.DELETE_OBJECT, 0, Plan.ANY, 0);
      } else {
        Kind fault = FAULTS[random.nextInt(FAULTS.length)];
        scenes.add(fault, 3 * random.nextInt(2), random.nextInt(3), random.nextLong(4_000));
      }
      scenes.brief();
    }
    int nodes = 3 + random.nextInt(2);
    return new Plan(seed, nodes, nodes, 3, keys, scenes.actions());
  }

  /**
   * An object that begins and ends, often by its time to live, which is longer than most pauses.
   */
  private static Plan lives(long seed, SplittableRandom random) {
    Scenes scenes = new Scenes(random, keys(seed));
    boolean isCutOff = random.nextInt(4) == 0;
    for (int bursts = 3 + random.nextInt(8); bursts > 0; bursts--) {
      if (isCutOff && bursts == 2) {
        scenes.add(Kind.CUT_OFF_OWNERS, 0, 0, 2_000 + random.nextLong(3_000));
        scenes.after(500);
      }
      for (int writes = 1 + random.nextInt(4); writes > 0; writes--) {
        scenes.add(Kind.USE_LIFE, 0, Plan.ANY, 0);
        scenes.after(random.nextLong(random.nextBoolean() ? 10 : 400));
      }
      if (!isCutOff && random.nextInt(3) == 0) {
        Kind fault = FAULTS[random.nextInt(FAULTS.length)];
        scenes.add(fault, 0, random.nextInt(3), random.nextLong(4_000));
      }
      scenes.after(random.nextLong(random.nextInt(3) == 0 ? 20_000 : 3_000));
    }
    int nodes = isCutOff ? MOST_NODES : 3 + random.nextInt(2);
    return new Plan(seed, nodes, nodes, 3, keys(seed), scenes.actions());
  }

  /** One owner after the other is away while a {@link LoneClient} goes on. */
  private static Plan turns(long seed, SplittableRandom random) {
    Kind[] faults = {Kind.CRASH, Kind.FREEZE, Kind.ISOLATE, Kind.ISOLATE, Kind.CUT, Kind.SUSPECT};
    Scenes scenes = new Scenes(random, keys(seed));
    for (int absences = 2 + random.nextInt(5); absences > 0; absences--) {
      int apart = random.nextBoolean() ? 500 : 30;
      long away = 100 + random.nextLong(8L * apart);
      for (int i = 0; i < 16; i++) {
        scenes.add(Kind.USE_LIFE, 0, Plan.ANY, 0);
        scenes.after(random.nextLong(random.nextInt(12) == 0 ? 2_000 : apart));
        if (i == 3) {
          scenes.after(50);
          scenes.add(faults[random.nextInt(faults.length)], 0, random.nextInt(3), away);
        }
      }
      scenes.after(random.nextLong(random.nextInt(4) == 0 ? 20_000 : 3_000));
    }
    int nodes = 3 + random.nextInt(2);
    return new Plan(seed, nodes, nodes, 3, keys(seed), scenes.actions());
  }

  /** Requests of a {@link LoneClient}, between which a {@link StaleOwner} comes and goes. */
  private static Plan requests(long seed, SplittableRandom random) {
    Scenes scenes = new Scenes(random, keys(seed));
    for (int requests = 8 + random.nextInt(30); requests > 0; requests--) {
      scenes.add(Kind.USE_LIFE, 0, Plan.ANY, 0);
      scenes.after(random.nextInt(3) == 0 ? random.nextLong(1_100, 1_800) : random.nextLong(200));
    }
    int nodes = seed % 4 == 1 ? 4 : 3;
    return new Plan(seed, nodes, nodes, 3, keys(seed), scenes.actions());
  }

  /** Owners take turns at missing how an object begins and ends, and come back in the middle. */
  private static Plan absences(long seed, SplittableRandom random) {
    Scenes scenes = new Scenes(random, keys(seed));
    for (int bursts = 2 + random.nextInt(5); bursts > 0; bursts--) {
      int writes = 3 + random.nextInt(5);
      int leavesAfter = random.nextInt(2);
      int apart = random.nextBoolean() ? 900 : 300;
      for (int i = 0; i < writes; i++) {
        scenes.add(Kind.USE_LIFE, 0, Plan.ANY, 0);
        scenes.after(random.nextLong(apart));
        if (i == leavesAfter) {
          Kind fault = random.nextBoolean() ? Kind.CRASH : Kind.ISOLATE;
          scenes.add(fault, 0, random.nextInt(3), 100 + random.nextLong(apart * writes / 2));
        }
      }
      scenes.after(random.nextLong(4_000));
    }
    int nodes = 3 + random.nextInt(2);
    return new Plan(seed, nodes, nodes, 3, keys(seed), scenes.actions());
  }

  /**
   * Numbers are set back, and fields replaced, by owners that have missed some writes or have just
   * started, while others go on adding.
   */
  private static Plan resets(long seed, SplittableRandom random) {
    int replicas = random.nextInt(4) == 0 ? 5 : 3;
    int founders = replicas == 5 ? 5 : 3 + random.nextInt(2);
    boolean grows = replicas == 3 && random.nextInt(4) == 0;
    Scenes scenes = new Scenes(random, OF_RESETS);
    for (int bursts = 3 + random.nextInt(5); bursts > 0; bursts--) {
      int key = random.nextInt(3);
      int apart = random.nextBoolean() ? 10 : 400;
      for (int faults = random.nextInt(replicas); faults > 0; faults--) {
        Kind fault = FAULTS[random.nextInt(FAULTS.length)];
        scenes.add(fault, key, random.nextInt(replicas), 20 + random.nextLong(300 + 3 * apart));
      }
      if (grows && bursts == 2) {
        scenes.add(Kind.JOIN, key, Plan.NEWCOMER, 0);
      }
      for (int writes = 3 + random.nextInt(6); writes > 0; writes--) {
        int dice = random.nextInt(8);
        if (key > 0 && dice < (key == 1 ? 1 : 4)) {
          scenes.add(Kind.DELETE_OBJECT, key + 2, Plan.ANY, 0);
        } else {
          scenes.add(key == 2 || dice < 3 ? Kind.WRITE_FIELD : Kind.ADD, key, Plan.ANY, 0);
        }
        scenes.after(random.nextLong(random.nextInt(4) == 0 ? 400 : apart));
      }
      scenes.after(random.nextLong(random.nextBoolean() ? 3_000 : 300));
    }
    return new Plan(
        seed, founders, founders + (grows ? 1 : 0), replicas, OF_RESETS, scenes.actions());
  }

  /** Bursts of writes to fields whose objects end meanwhile, while owners come and go. */
  private static Plan bursts(long seed, SplittableRandom random) {
    List<Key> keys = keys(seed);
    Scenes scenes = new Scenes(random, keys);
    for (int bursts = 5 + random.nextInt(10); bursts > 0; bursts--) {
      for (int writes = 1 + random.nextInt(6); writes > 0; writes--) {
        int key = random.nextInt(2);
        boolean endsObject = random.nextInt(3) == 0;
        Kind change = key == 1 ? Kind.WRITE_FIELD : Kind.ADD;
        scenes.add(
            endsObject ? Kind.DELETE_OBJECT : change, endsObject ? key + 2 : key, Plan.ANY, 0);
        scenes.after(random.nextInt(4));
      }
      if (random.nextInt(3) == 0) {
        Kind fault = random.nextInt(3) == 0 ? Kind.FREEZE : Kind.CRASH;
        scenes.add(fault, random.nextInt(2), random.nextInt(3), random.nextLong(6_000));
      }
      scenes.after(random.nextLong(random.nextInt(3) == 0 ? 3_000 : 300));
    }
    int nodes = 3 + random.nextInt(2);
    return new Plan(seed, nodes, nodes, 3, keys, scenes.actions());
  }
}
