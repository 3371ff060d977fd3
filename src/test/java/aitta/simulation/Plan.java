package aitta.simulation;

import aitta.core.model.Key;
import aitta.server.replica.ReplicaState;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Plan of a run: nodes, requests of clients, faults. Made from a seed. A part of a plan is a valid
 * plan too, so that a failing one can be shrunk.
 *
 * @param founders number of nodes present from the beginning
 * @param keys used by clients; the bucket decides how a key is written
 */
record Plan(
    long seed, int founders, int nodes, int replicas, List<Key> keys, List<Action> actions) {
  /** Kinds of actions, with their weight in random plans. */
  enum Kind {
    WRITE(60),
    READ(30),
    CONDITIONAL(25),
    /** Strict requests count owners only. */
    STRICT_WRITE(0),
    STRICT_DELETE(0),
    STRICT_READ(0),
    CRASH(5),
    FREEZE(3),
    /** Cuts the link between an owner and the next one; for any node, between two random parts. */
    CUT(5),
    /** Cuts one node off from all others. */
    ISOLATE(1),
    /** Cuts one owner off from all nodes that are not owners. */
    CUT_OFF_FALLBACKS(1),
    /** Cuts all owners of a key off from the other nodes. */
    CUT_OFF_OWNERS(0),
    DISTURB(3),
    SUSPECT(1),
    DISK_FAILS(2),
    SLOW_DISKS(1),
    FLUSH(3),
    BACK_UP(2),
    RESTORE(1),
    LOSE_DISK(1),
    REPAIR(1),
    /** All nodes stop, and each starts from a copy of its data directory. */
    COPY_DISKS(0),
    /** A client lists all keys of a bucket. */
    LIST(0),
    /** A client lists them as quorums have them. */
    LIST_STRICTLY(0),
    /** A client deletes all keys of a bucket. */
    DELETE_ALL(0),
    /** A client adds to a number. */
    ADD(0),
    /** A client writes or deletes a field. */
    WRITE_FIELD(0),
    /** A client deletes an object with its fields. */
    DELETE_OBJECT(0),
    /** A client changes an object that often has a time to live. */
    USE_LIFE(0),
    /** A client puts an item into a cart. */
    FILL_CART(0),
    /** A client uses an object of a strong bucket. */
    STRONG(0),
    /** A client pushes a job to a list of a strong bucket, or waits for one. */
    JOB(0),
    /** A block of the table of a log cannot be read any more. */
    DAMAGE_LOG(0),
    /** The logs of a node, or of all, find the disk full. */
    FILL_DISK(0),
    /** Messages that bring entries of logs to a node are lost; all others arrive. */
    LOSE_ENTRIES(0),
    /** The same for messages that bring it versions of eventual buckets. */
    LOSE_VERSIONS(0),
    /** An absent node joins. */
    JOIN(0),
    /** A member hands off its data and leaves. */
    LEAVE(0),
    /** A member leaves, however few are left. */
    LEAVE_BY_FORCE(0),
    /** A member is lost for good, and an operator removes it. */
    REMOVE(0),
    /** An operator removes a member that is not lost. */
    EXPEL(0),
    /**
     * At the next decision, the node that decides and the new owners are cut off from all others.
     */
    SPLIT(0),
    /** At the next decision, one of the voting owners is late, and its messages too. */
    STRAGGLE(0),
    /** After the next decision, all nodes that voted restart without the one that decided. */
    START_AGAIN(0),
    /**
     * After the next decision, one of two remaining owners is removed by force while the other is
     * isolated.
     */
    FORCED_RECONFIGURATION(0);

    final int weight;

    Kind(int weight) {
      this.weight = weight;
    }

    boolean isOfClient() {
      return ordinal() <= STRICT_READ.ordinal()
          || isOfBucket()
          || isOfFields()
          || this == FILL_CART
          || this == STRONG
          || this == JOB;
    }

    boolean isOfFields() {
      return this == ADD || this == WRITE_FIELD || this == DELETE_OBJECT || this == USE_LIFE;
    }

    /** Whether the action is for all keys of a bucket. */
    boolean isOfBucket() {
      return this == LIST || this == LIST_STRICTLY || this == DELETE_ALL;
    }

    /** Whether the action changes the members. */
    boolean isMove() {
      return ordinal() >= JOIN.ordinal() && !waitsForDecision();
    }

    /** Whether the action waits for the next decision of owners. */
    boolean waitsForDecision() {
      return ordinal() >= SPLIT.ordinal();
    }
  }

  /** Leaves key, node or duration open. */
  static final int ANY = -1;

  /** Owner that stands for the last node. */
  static final int NEWCOMER = -2;

  /**
   * First seed whose runs may hold back messages on a cut link. Lower seeds never do, so that they
   * replay as before.
   */
  static final long FIRST_SEED_THAT_HOLDS = 100_000_000;

  /**
   * First seed whose runs may have clocks that stop and leap, clients that give up, and narrow
   * limits for siblings.
   */
  static final long FIRST_SEED_WITH_ALL = 1_000_000_000;

  /** First seed whose runs have a continuous backup; those with fields have none. */
  static final long FIRST_SEED_WITH_BACKUPS = 1_500_000_000;

  /** First seed whose runs have one client, who replaces its object just as that expires. */
  static final long FIRST_SEED_WITH_CLOSE_ENDS = 1_750_000_000;

  /** First seed whose runs may have objects with fields. */
  static final long FIRST_SEED_WITH_FIELDS = 2_000_000_000;

  /** First seed of those whose clients write one key both with contexts and on conditions. */
  static final long FIRST_SEED_WITH_CARTS = 2_250_000_000L;

  /** First seed of those whose clients write through a node that leaves. */
  static final long FIRST_SEED_WITH_DEPARTURES = 2_500_000_000L;

  /** First seed of those with one client, and owners that miss whole lives of its object. */
  static final long FIRST_SEED_WITH_STALE_OWNERS = 2_750_000_000L;

  /** First seed whose runs may have bursts of writes to fields, and end their objects. */
  static final long FIRST_SEED_WITH_BURSTS = 3_000_000_000L;

  /** First seed of those whose clients also set numbers and objects, half of them with "latest". */
  static final long FIRST_SEED_WITH_RESETS = 3_250_000_000L;

  /** First seed of those whose runs all have conditional writes of fields with times to live. */
  static final long FIRST_SEED_WITH_LEASES = 3_500_000_000L;

  /** First seed of those whose clients also read all fields, while some owner is mostly away. */
  static final long FIRST_SEED_WITH_PAGES = 3_750_000_000L;

  /** First seed whose runs may have times to live of objects with fields. */
  static final long FIRST_SEED_WITH_LIVES = 4_000_000_000L;

  /** First seed of those whose clients count under a key that has times to live. */
  static final long FIRST_SEED_WITH_COUNTERS = 4_250_000_000L;

  /** First seed whose runs often write an object and its field at once, each if it is not there. */
  static final long FIRST_SEED_WITH_RACES = 4_500_000_000L;

  /** First seed of those with one client, whose answers are all known beforehand. */
  static final long FIRST_SEED_WITH_ONE_CLIENT = 4_750_000_000L;

  /** First seed whose runs have strong buckets. */
  static final long FIRST_SEED_WITH_STRONG = 5_000_000_000L;

  /** First seed whose runs have owners that miss entries while leaders or owners change. */
  static final long FIRST_SEED_WITH_LOST_ENTRIES = 5_500_000_000L;

  /** First seed whose runs lose and restore disks with strong buckets. */
  static final long FIRST_SEED_WITH_LOST_LOGS = 6_000_000_000L;

  /** First seed whose runs have clients that wait for jobs. */
  static final long FIRST_SEED_WITH_JOBS = 7_000_000_000L;

  /** First seed whose runs have logs with damaged tables, full disks and little memory. */
  static final long FIRST_SEED_WITH_LOG_FAULTS = 8_000_000_000L;

  /** First seed whose runs have fields, additions and times to live beside strong buckets. */
  static final long FIRST_SEED_WITH_BOTH = 9_000_000_000L;

  /** First seed whose runs have times to live of strong objects, counted by the log's time. */
  static final long FIRST_SEED_WITH_STRONG_TTLS = 9_500_000_000L;

  /** First seeds of all themes; each has 250 million seeds or more. */
  static final List<Long> FIRST_SEEDS =
      List.of(
          FIRST_SEED_WITH_ALL,
          FIRST_SEED_WITH_BACKUPS,
          FIRST_SEED_WITH_CLOSE_ENDS,
          FIRST_SEED_WITH_FIELDS,
          FIRST_SEED_WITH_CARTS,
          FIRST_SEED_WITH_DEPARTURES,
          FIRST_SEED_WITH_STALE_OWNERS,
          FIRST_SEED_WITH_BURSTS,
          FIRST_SEED_WITH_RESETS,
          FIRST_SEED_WITH_LEASES,
          FIRST_SEED_WITH_PAGES,
          FIRST_SEED_WITH_LIVES,
          FIRST_SEED_WITH_COUNTERS,
          FIRST_SEED_WITH_RACES,
          FIRST_SEED_WITH_ONE_CLIENT,
          FIRST_SEED_WITH_STRONG,
          FIRST_SEED_WITH_LOST_ENTRIES,
          FIRST_SEED_WITH_LOST_LOGS,
          FIRST_SEED_WITH_JOBS,
          FIRST_SEED_WITH_LOG_FAULTS,
          FIRST_SEED_WITH_BOTH,
          FIRST_SEED_WITH_STRONG_TTLS);

  /** Base for naming a certain node, see {@link #itself}. */
  static final int NODES = -10;

  static int itself(int node) {
    return NODES - node;
  }

  /**
   * Action of a plan.
   *
   * @param number seed for everything left open
   * @param key index of the key, or {@link #ANY}
   * @param owner index among the key's owners; any node for {@link #ANY}
   * @param lastsMillis duration of faults that end by themselves, or {@link #ANY}
   */
  record Action(long atMillis, Kind kind, long number, int key, int owner, long lastsMillis) {
    Action(long atMillis, Kind kind, long number) {
      this(atMillis, kind, number, ANY, ANY, ANY);
    }

    Action as(Kind other) {
      return new Action(atMillis, other, number, key, owner, lastsMillis);
    }

    Action at(long millis) {
      return new Action(millis, kind, number, key, owner, lastsMillis);
    }

    /** The same, with all that is left open drawn from another number. */
    Action drawn(long other) {
      return new Action(atMillis, kind, other, key, owner, lastsMillis);
    }
  }

  private static final String[] BUCKETS = {"beside", "register", "plain", "latest"};

  Plan {
    keys = List.copyOf(keys);
    actions = List.copyOf(actions);
  }

  /**
   * Makes the plan of a seed. Each has one theme, see {@link Scenes}, and mostly as few nodes as
   * the theme allows.
   */
  static Plan of(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    if (LostEntryScenes.areOf(seed)) {
      return LostEntryScenes.plan(seed, random);
    }
    if (StrongScenes.areOf(seed)) {
      return StrongScenes.plan(seed, random);
    }
    if (CartScenes.areOf(seed)) {
      return CartScenes.plan(seed, random);
    }
    if (DepartureScenes.areOf(seed)) {
      return DepartureScenes.plan(seed, random);
    }
    if (FieldScenes.areOf(seed)) {
      return FieldScenes.plan(seed, random);
    }
    if (BackupScenes.areOf(seed)) {
      return BackupScenes.plan(seed, random);
    }
    if (MembershipScenes.areOf(seed)) {
      return MembershipScenes.plan(seed, random);
    }
    if (ForcedReconfigurationScenes.areOf(seed)) {
      return ForcedReconfigurationScenes.plan(seed, random);
    }
    if (DecisionScenes.areOf(seed)) {
      return DecisionScenes.plan(seed, random);
    }
    if (OwnerChangeScenes.areOf(seed)) {
      return OwnerChangeScenes.plan(seed, random);
    }
    if (DelayedMessageScenes.areOf(seed)) {
      return DelayedMessageScenes.plan(seed, random);
    }
    if (CoordinatorScenes.areOf(seed)) {
      return CoordinatorScenes.plan(seed, random);
    }
    if (AbsenceScenes.areOf(seed)) {
      return AbsenceScenes.plan(seed, random);
    }
    int theme = random.nextInt(16);
    int nodes = 3 + (random.nextInt(3) == 0 ? 1 + random.nextInt(2) : 0);
    nodes = theme == 12 ? 4 : nodes;
    int replicas = random.nextInt(12) == 0 ? (nodes == 5 ? 5 : 2) : 3;
    List<Key> keys = keys(random, theme);
    Scenes scenes = new Scenes(random, keys);
    switch (theme) {
      case 0, 1 -> scenes.amnesia();
      case 2, 3 -> scenes.staleReplica();
      case 4, 5 -> scenes.deletes();
      case 6, 7 -> scenes.fallbacks();
      case 8, 9 -> scenes.conditions();
      case 10 -> scenes.lostDots();
      case 12 -> scenes.storedHint();
      case 13 -> scenes.lateReplies();
      case 11 -> scenes.quiet();
      default -> scenes.anything();
    }
    return new Plan(seed, nodes, nodes, replicas, keys, scenes.actions());
  }

  static List<Key> keys(SplittableRandom random, int theme) {
    List<Key> keys = new ArrayList<>();
    int count = 1 + random.nextInt(theme < 14 ? 2 : 4);
    int first = theme == 8 || theme == 9 ? 1 : random.nextInt(BUCKETS.length);
    int name = random.nextInt(24);
    for (int i = 0; i < count; i++) {
      keys.add(Key.of(BUCKETS[first + i & 3], "k" + (name + i)));
    }
    return keys;
  }

  Plan with(List<Action> some) {
    return new Plan(seed, founders, nodes, replicas, keys, some);
  }

  /** Copies all disks halfway; no disk is lost or restored to an earlier state. */
  Plan withCopiedDisks() {
    List<Action> more = new ArrayList<>(actions);
    more.removeIf(each -> each.kind() == Kind.LOSE_DISK || each.kind() == Kind.RESTORE);
    int half = more.size() / 2;
    long at = more.isEmpty() ? 0 : more.get(half).atMillis();
    more.add(half, new Action(at, Kind.COPY_DISKS, seed));
    return with(more);
  }

  Plan withSize(int fewerNodes, int fewerKeys) {
    return new Plan(
        seed,
        Math.min(founders, fewerNodes),
        fewerNodes,
        Math.min(replicas, fewerNodes),
        keys.subList(0, fewerKeys),
        actions);
  }

  /** Number of parts that can be left out. */
  int size() {
    return actions.size() + nodes + keys.size();
  }

  /**
   * Whether a log may have to be told that nothing more will come of what it misses: members were
   * removed with what they knew, or all disks are copies, some from before the log began.
   */
  boolean mayNeedOperator() {
    Set<Kind> kinds =
        EnumSet.of(
            Kind.COPY_DISKS,
            Kind.LEAVE_BY_FORCE,
            Kind.REMOVE,
            Kind.EXPEL,
            Kind.FORCED_RECONFIGURATION);
    return actions.stream().map(Action::kind).anyMatch(kinds::contains);
  }

  boolean savesBackups() {
    return seed >= FIRST_SEED_WITH_BACKUPS && seed < FIRST_SEED_WITH_CLOSE_ENDS;
  }

  /** Whether members join or leave. */
  boolean isMoving() {
    return actions.stream().anyMatch(action -> action.kind().isMove());
  }

  boolean lists() {
    return actions.stream().anyMatch(action -> action.kind().isOfBucket());
  }

  /** Whether there are only actions of clients. */
  boolean isQuiet() {
    return actions.stream().allMatch(action -> action.kind().isOfClient());
  }

  /** Time when everything begins to heal: soon after the last action, sometimes much later. */
  long endMillis() {
    long last = actions.isEmpty() ? 0 : actions.get(actions.size() - 1).atMillis();
    return last + 300 + (seed & 7) * (seed & 7) * 100;
  }

  /**
   * Whether the run continues until all tombstones are collected. Not with clocks that differ by
   * hours.
   */
  boolean waitsForCollections() {
    return hasLives()
        ? (seed & 4) == 0
        : (seed & 3) != 3
            && ((seed & 7) == 2
                || actions.stream().anyMatch(action -> action.kind() == Kind.STRICT_DELETE));
  }

  private boolean hasLives() {
    return FieldScenes.themeOf(seed) >= FIRST_SEED_WITH_LEASES && FieldScenes.areOf(seed);
  }

  /** Difference of a node's wall clock; in some runs hours, which change every few seconds. */
  long skewMillis(int node, long nowMillis) {
    if (hasLives()) { // clocks say when they end
      return (seed & 1) * new SplittableRandom(seed + 31L * node).nextLong(-50, 50);
    }
    if (seed >= FIRST_SEED_WITH_JOBS && (seed & 3) == 3) { // clocks say how long answers are kept
      return new SplittableRandom(seed + 31L * node).nextLong(-2_000, 2_000);
    }
    long leaps =
        seed >= FIRST_SEED_WITH_ALL && (seed & 3) == 3 ? nowMillis / (3_000 + 700L * node) : 0;
    SplittableRandom random = new SplittableRandom(seed + 31L * node + 1009 * leaps);
    return switch ((int) (seed & 3)) {
      case 0 -> 0;
      case 1 -> random.nextLong(-50, 50);
      case 2 -> random.nextLong(-2_000, 2_000);
      default -> random.nextLong(-7_200_000, 7_200_000);
    };
  }

  boolean clocksAgree() {
    return (seed & 3) < 2;
  }

  boolean asBytes() {
    return (seed & 15) == 5;
  }

  /** Whether messages on a cut link wait until it is repaired. */
  boolean holdsMessages() {
    return DelayedMessageScenes.areOf(seed)
        || seed >= FIRST_SEED_THAT_HOLDS
            && (seed >> 4 & 1) == 0
            && !FieldScenes.haveStaleOwners(seed);
  }

  /** Whether a frozen node is a suspended machine, whose monotonic clock stands still. */
  boolean clocksStop() {
    return seed >= FIRST_SEED_WITH_ALL && (seed >> 5 & 1) == 0;
  }

  /** Whether some clients close their connection before the answer. */
  boolean clientsGiveUp() {
    return seed >= FIRST_SEED_WITH_ALL && (seed >> 6 & 1) == 0;
  }

  ReplicaState.Limits limits() {
    boolean narrow =
        seed >= FIRST_SEED_WITH_ALL
            && (seed >> 7 & 3) == 0
            && !FieldScenes.areOf(seed)
            && !CartScenes.areOf(seed);
    return narrow ? new ReplicaState.Limits(3, 8) : new ReplicaState.Limits(100, 16L << 20);
  }

  long maxHintBytes() {
    return (seed & 31) == 9 ? 600 : 64L << 20;
  }
}
