package aitta.simulation;

import aitta.core.model.Key;
import aitta.server.eventual.replica.SiblingLimits;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * The nodes, requests and faults of a run. Any part of a plan is a valid plan too, so a failing
 * plan can be shrunk.
 *
 * @param seed determines the delays of messages and disks, and the clocks
 * @param founders number of nodes present from the beginning
 * @param keys keys that clients use; the bucket decides how a key is written
 */
record Plan(
    long seed,
    Set<Option> options,
    int founders,
    int nodes,
    int replicas,
    List<Key> keys,
    List<Action> actions) {
  /** Kinds of actions, with their weight in random plans. */
  enum Kind {
    WRITE(60),
    READ(30),
    /** Overwrites a register with a strict quorum; for other keys, the same as {@link #WRITE}. */
    OVERWRITE(25),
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
    /** A client writes with a sloppy quorum of all replicas. */
    WRITE_TO_ALL(0),
    /** The {@link LoneClient} sends its next request. */
    LONE_REQUEST(0),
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
    /** Links fail, but every node still reaches a majority of the owners. */
    CUT_LINKS(0),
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
    /** At the next decision, a sealed owner is cut off from the other owners. */
    ISOLATE_SEALED(0),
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
          || this == WRITE_TO_ALL
          || this == LONE_REQUEST
          || this == FILL_CART
          || this == STRONG
          || this == JOB;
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

  private static final long[] MAX_SKEW_MILLIS = {0, 50, 2_000, 7_200_000};
  private static final String[] BUCKETS = {"beside", "register", "plain", "latest"};

  Plan {
    options = Set.copyOf(options);
    keys = List.copyOf(keys);
    actions = List.copyOf(actions);
  }

  /** Creates a plan with the options that its seed selects. */
  Plan(long seed, int founders, int nodes, int replicas, List<Key> keys, List<Action> actions) {
    this(seed, Option.selectedBy(seed), founders, nodes, replicas, keys, actions);
  }

  /** Draws one or two keys. */
  static List<Key> keys(SplittableRandom random) {
    return keys(1 + random.nextInt(2), random.nextInt(BUCKETS.length), random.nextInt(24));
  }

  /** Draws up to four keys. */
  static List<Key> manyKeys(SplittableRandom random) {
    return keys(1 + random.nextInt(4), random.nextInt(BUCKETS.length), random.nextInt(24));
  }

  /** Draws one or two keys, of which the first is a register. */
  static List<Key> keysWithRegister(SplittableRandom random) {
    return keys(1 + random.nextInt(2), 1, random.nextInt(24));
  }

  private static List<Key> keys(int count, int firstBucket, int firstName) {
    return IntStream.range(0, count)
        .mapToObj(i -> Key.of(BUCKETS[(firstBucket + i) % BUCKETS.length], "k" + (firstName + i)))
        .toList();
  }

  boolean has(Option option) {
    return options.contains(option);
  }

  Plan with(Option option) {
    return with(option, true);
  }

  Plan with(Option option, boolean isOn) {
    Set<Option> changed = new HashSet<>(options);
    if (isOn) {
      changed.add(option);
    } else {
      changed.remove(option);
    }
    return new Plan(seed, changed, founders, nodes, replicas, keys, actions);
  }

  Plan with(List<Action> some) {
    return new Plan(seed, options, founders, nodes, replicas, keys, some);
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
        options,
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
    return has(Option.SMALL_SKEW)
        ? (seed & 4) == 0
        : (seed & 3) != 3
            && ((seed & 7) == 2
                || actions.stream().anyMatch(action -> action.kind() == Kind.STRICT_DELETE));
  }

  /** Returns the offset of a node's wall clock, which is hours in some runs. */
  long skewMillis(int node, long nowMillis) {
    long max = maxSkewMillis();
    long jumps = has(Option.CLOCK_JUMPS) && max > 2_000 ? nowMillis / (3_000 + 700L * node) : 0;
    return max == 0
        ? 0
        : new SplittableRandom(seed + 31L * node + 1009 * jumps).nextLong(-max, max);
  }

  private long maxSkewMillis() {
    int limit = has(Option.SMALL_SKEW) ? 1 : has(Option.MODERATE_SKEW) ? 2 : 3;
    return MAX_SKEW_MILLIS[(int) Math.min(seed & 3, limit)];
  }

  boolean clocksAgree() {
    return maxSkewMillis() <= 50;
  }

  boolean asBytes() {
    return (seed & 15) == 5;
  }

  SiblingLimits limits() {
    return has(Option.NARROW_LIMITS) ? new SiblingLimits(3, 8) : new SiblingLimits(100, 16L << 20);
  }

  long maxHintBytes() {
    // A full hint store refuses sloppy writes, which these plans expect to succeed.
    boolean needsHints = actions.stream().anyMatch(action -> action.kind() == Kind.ISOLATE_SEALED);
    return (seed & 31) == 9 && !needsHints ? 600 : 64L << 20;
  }
}
