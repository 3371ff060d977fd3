package aitta.simulation.scenario;

import aitta.core.model.Key;
import aitta.simulation.fault.RaftFaults;
import aitta.simulation.scenario.Plan.Action;
import aitta.simulation.scenario.Plan.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Builds the list of actions for a plan. It offers sequences of requests and faults that are likely
 * to reveal bugs but rarely occur in random plans.
 */
final class Script {
  private static final long LONGEST_MILLIS = 30_000;
  private static final List<Kind> KINDS =
      Stream.of(Kind.values()).filter(kind -> kind.ordinal() < Kind.LIST.ordinal()).toList();

  private final SplittableRandom random;
  private final List<Key> keys;
  private final List<Action> actions = new ArrayList<>();
  private long at;

  Script(SplittableRandom random, List<Key> keys) {
    this.random = random;
    this.keys = keys;
    this.at = random.nextLong(300);
  }

  List<Action> actions() {
    return actions;
  }

  /**
   * Adds a sequence in which one owner misses writes. That owner comes back when the second owner
   * has lost its disk and the third is unreachable.
   */
  void amnesia() {
    for (int times = 1 + random.nextInt(2); times > 0; times--) {
      int key = key();
      int[] owners = someOrder();
      boolean restored = random.nextBoolean();
      strictWrites(key, 1 + random.nextInt(2));
      if (restored) {
        shortPause();
        add(Kind.BACK_UP, key, owners[0], 0);
        strictWrites(key, 4 + random.nextInt(3));
        at += 50;
      }
      long back = outage(key, owners[2], 400 + random.nextLong(800));
      strictWrites(key, 1 + random.nextInt(2));
      if (random.nextInt(4) == 0) {
        add(Kind.FLUSH, key, owners[0], 0);
      }
      at = Math.max(at + 20, back - random.nextLong(300));
      add(restored ? Kind.RESTORE : Kind.LOSE_DISK, key, owners[0], 50 + random.nextLong(300));
      outage(key, owners[1], 1_500 + random.nextLong(2_000));
      at = Math.max(at + 150, back + random.nextLong(200));
      strictReads(key, 4 + random.nextInt(5));
      randomRequests(random.nextInt(3));
      pause();
    }
  }

  /**
   * Adds a sequence in which an owner loses its disk. While it copies the range, clients write and
   * delete keys, and any owner may crash or return with an older disk.
   */
  void refill() {
    int[] owners = someOrder();
    for (int key = 0; key < keys.size(); key++) {
      strictWrites(key, 1);
    }
    add(Kind.BACK_UP, 0, owners[1], 0);
    add(Kind.STRICT_DELETE, key(), Plan.ANY, 0);
    at += random.nextLong(25_000); // The tombstone may be collected before or during the copy.
    add(Kind.SLOW_DISKS, Plan.ANY, Plan.ANY, 0);
    add(Kind.LOSE_DISK, 0, owners[0], 100);
    int faultAt = random.nextInt(16);
    for (int step = 0; step < 12; step++) {
      at += random.nextLong(80);
      add(random.nextInt(4) == 0 ? Kind.STRICT_DELETE : Kind.STRICT_WRITE, key(), Plan.ANY, 0);
      if (step == faultAt) {
        int owner = owners[random.nextInt(3)];
        boolean isRestored = owner == owners[1] && random.nextInt(4) == 0;
        add(isRestored ? Kind.RESTORE : Kind.CRASH, 0, owner, 20 + random.nextLong(300));
      }
    }
    pause();
    outage(0, owners[2], 3_000);
    for (int key = 0; key < keys.size(); key++) {
      strictReads(key, 1);
    }
  }

  /**
   * Adds a sequence in which three replicas of one range are damaged, while clients continue and
   * nodes crash. Either each loses another key, or they lose random spans while one of them is
   * stale.
   */
  void damagedReplicas() {
    int[] owners = someOrder();
    boolean overlaps = random.nextBoolean();
    for (int key = 0; key < keys.size(); key++) {
      strictWrites(key, 1);
    }
    add(Kind.STRICT_DELETE, key(), Plan.ANY, 0);
    at +=
        3_000 + random.nextLong(25_000); // The tombstone may be collected before or in the repair.
    if (overlaps) {
      add(Kind.LOSE_VERSIONS, 0, owners[2], 3_000);
      strictWrites(key(), 2);
      at += 100;
    }
    for (int owner : owners) {
      add(overlaps ? Kind.DAMAGE_ROWS : Kind.DAMAGE_KEY, overlaps ? key() : owner, owner, 0);
      at += random.nextLong(30);
      if (random.nextInt(3) == 0) {
        add(Kind.CRASH, 0, owner, 20 + random.nextLong(1_000));
      }
    }
    for (int key = 0; key < keys.size(); key++) {
      strictReads(key, 1);
      strictWrites(key(), random.nextInt(2));
    }
    if (!overlaps) {
      at += 30_000;
      for (int owner : owners) {
        add(Kind.DAMAGE_TABLE, 0, owner, 0);
      }
      strictReads(key(), 3);
    }
  }

  /**
   * Adds a sequence in which an owner dies and is removed. One survivor loses a value, a tombstone
   * and strong rows, and the other loses another value. That other survivor may also lag behind the
   * Raft log.
   */
  void damagedSurvivors(boolean overwrites, boolean mayLag) {
    int[] owners = someOrder();
    for (int key = 0; key < keys.size(); key++) {
      strictWrites(key, 1);
    }
    strongRequests(8);
    add(Kind.STRICT_DELETE, 0, Plan.ANY, 0);
    at += 3_000;
    boolean lags = random.nextBoolean() && mayLag;
    if (lags) {
      long back = at + 12_000;
      add(Kind.CRASH, 0, owners[1], back - at);
      strongRequests(40);
      at = back - 100;
    }
    add(Kind.REMOVE, 0, owners[2], 0);
    at += lags ? 0 : random.nextLong(7_000);
    add(Kind.DAMAGE_LOG, 0, owners[0], lags ? RaftFaults.ONLY_INDEXES : 0);
    for (int key = 0; key < 3; key++) {
      at += random.nextLong(1_000);
      add(Kind.DAMAGE_KEY, key, owners[key / 2], 0);
      if (overwrites && key == 1) {
        add(Kind.WRITE, key, owners[1], 0);
      }
    }
    for (int key = 0; key < keys.size(); key++) {
      strictReads(key, 1);
      strictWrites(3 + random.nextInt(3), 1);
      strongRequests(2);
    }
  }

  private void strongRequests(int count) {
    for (int i = 0; i < count; i++) {
      add(Kind.STRONG, 0, Plan.ANY, 0);
      at += random.nextLong(250);
    }
  }

  /** The deleted keys are newer than the backup, so not even an accepted loss may restore them. */
  void outdatedSurvivor() {
    int[] owners = someOrder();
    for (int key = 2; key < keys.size(); key++) {
      strictWrites(key, 1);
    }
    at += 3_000;
    add(Kind.BACK_UP, 0, owners[0], 0);
    for (int key = 0; key < 2; key++) {
      strictWrites(key, 1);
      at += 1_000;
      add(Kind.STRICT_DELETE, key, Plan.ANY, 0);
      at += 40_000; // The tombstone is collected, and its round is dropped.
    }
    add(Kind.RESTORE, 0, owners[0], 300);
    at += random.nextLong(1_000);
    int damaged = key();
    add(Kind.DAMAGE_ROWS, damaged, owners[1], 0);
    add(Kind.DAMAGE_ROWS, damaged, owners[2], 0);
  }

  /**
   * Adds a sequence in which an owner misses writes, returns, and then coordinates a write or
   * serves reads while another owner is unreachable.
   */
  void staleReplica() {
    for (int times = 1 + random.nextInt(3); times > 0; times--) {
      int key = key();
      int[] owners = someOrder();
      strictWrites(key, 1);
      long back = outage(key, owners[0], 300 + random.nextLong(1_000));
      strictWrites(key, 1 + random.nextInt(3));
      if (random.nextInt(3) == 0) {
        pause();
      } else {
        at = Math.max(at, back + random.nextLong(80));
      }
      if (random.nextInt(3) == 0) {
        at += 60;
        add(Kind.STRICT_WRITE, key, owners[0], 0);
      } else {
        outage(key, owners[1], 500 + random.nextLong(2_000));
      }
      strictReads(key, 2 + random.nextInt(3));
      randomRequests(random.nextInt(3));
      strictReads(key, random.nextInt(3));
    }
  }

  /**
   * Adds a sequence in which an owner misses a delete, or is restored from a backup after the
   * tombstone was garbage-collected.
   */
  void deletes() {
    int key = key();
    for (int times = 1 + random.nextInt(2); times > 0; times--) {
      int[] owners = someOrder();
      strictWrites(key, 1 + random.nextInt(2));
      if (random.nextInt(2) == 0) {
        shortPause();
        add(Kind.BACK_UP, key, owners[0], 0);
      }
      shortPause();
      if (random.nextInt(3) != 0) {
        outage(key, owners[0], 300 + random.nextLong(9_000));
      }
      shortPause();
      add(random.nextInt(3) == 0 ? Kind.WRITE : Kind.STRICT_DELETE, key, Plan.ANY, 0);
      shortPause();
      add(Kind.STRICT_DELETE, key, Plan.ANY, 0);
      if (random.nextInt(2) == 0) { // long enough for the tombstone to be collected
        at += 15_000 + random.nextLong(15_000);
      } else {
        pause();
      }
      randomRequests(random.nextInt(3));
      if (random.nextInt(2) == 0) {
        add(Kind.RESTORE, key, owners[0], 50 + random.nextLong(400));
        pause();
      }
      strictReads(key, random.nextInt(3));
    }
  }

  /**
   * Adds a sequence in which a value is deleted while a fallback node cannot deliver its hint of
   * that value.
   */
  void storedHint() {
    int key = key();
    int owner = 1 + random.nextInt(2);
    strictWrites(key, 1);
    shortPause();
    add(Kind.CUT_OFF_FALLBACKS, key, owner, 24_000 + random.nextLong(12_000));
    outage(key, owner, 500 + random.nextLong(1_500));
    for (int writes = 1 + random.nextInt(3); writes > 0; writes--) {
      at += 300;
      add(Kind.WRITE, key, Plan.ANY, 0);
    }
    at += 2_000;
    add(Kind.STRICT_DELETE, key, Plan.ANY, 0);
    shortPause();
    add(Kind.STRICT_DELETE, key, Plan.ANY, 0);
    at += 20_000 + random.nextLong(15_000);
    strictReads(key, 1);
  }

  /**
   * Adds a sequence in which most owners are unreachable, and fallback nodes store the writes and
   * then fail too.
   */
  void fallbacks() {
    for (int times = 1 + random.nextInt(2); times > 0; times--) {
      int key = key();
      int[] owners = someOrder();
      long lasts = 800 + random.nextLong(4_000);
      outage(key, owners[0], lasts);
      if (random.nextInt(3) != 0) {
        outage(key, owners[1], lasts + random.nextLong(1_000));
      }
      at += random.nextInt(2) == 0 ? 0 : random.nextLong(3_000);
      for (int writes = 1 + random.nextInt(4); writes > 0; writes--) {
        add(random.nextInt(4) == 0 ? Kind.STRICT_WRITE : Kind.WRITE, key, Plan.ANY, 0);
        shortPause();
      }
      if (random.nextBoolean()) {
        at += random.nextLong(250);
        add(Kind.CRASH, Plan.ANY, Plan.ANY, 100 + random.nextLong(2_000));
      }
      strictReads(key, 1 + random.nextInt(3));
      pause();
      randomRequests(random.nextInt(4));
    }
  }

  /** Adds concurrent overwrites of one key by many clients, while its owners fail and recover. */
  void contention() {
    for (int times = 2 + random.nextInt(3); times > 0; times--) {
      int key = key();
      for (int writes = 2 + random.nextInt(5); writes > 0; writes--) {
        add(Kind.OVERWRITE, key, Plan.ANY, 0);
        at += random.nextInt(3) == 0 ? random.nextLong(250) : random.nextLong(8);
      }
      switch (random.nextInt(6)) {
        case 0 -> add(Kind.CRASH, key, 0, 50 + random.nextLong(1_000));
        case 1 -> add(Kind.CRASH, key, 1 + random.nextInt(2), 50 + random.nextLong(500));
        case 2 -> outage(key, random.nextInt(3), 200 + random.nextLong(2_000));
        case 3 -> add(Kind.LOSE_DISK, key, 0, 50 + random.nextLong(300));
        case 4 -> add(Kind.DISTURB, Plan.ANY, Plan.ANY, 0);
        default -> add(Kind.FREEZE, key, random.nextInt(2), 100 + random.nextLong(2_500));
      }
      pause();
      if (random.nextBoolean()) {
        add(Kind.READ, key, Plan.ANY, 0);
        shortPause();
        add(Kind.STRICT_READ, key, Plan.ANY, 0);
      }
    }
  }

  /**
   * Adds a sequence in which an owner crashes after replicating a write, but before the write
   * reaches its own disk.
   */
  void lostDots() {
    for (int times = 2 + random.nextInt(3); times > 0; times--) {
      int key = key();
      add(Kind.SLOW_DISKS, Plan.ANY, Plan.ANY, 0);
      for (int writes = 1 + random.nextInt(4); writes > 0; writes--) {
        add(Kind.WRITE, key, Plan.ANY, 0);
        at += random.nextLong(8);
      }
      int dice = random.nextInt(4);
      if (dice == 0) {
        add(Kind.DISK_FAILS, key, random.nextInt(3), 0);
      } else if (dice == 1) {
        int[] owners = someOrder();
        outage(key, owners[0], 500 + random.nextLong(1_500));
        add(Kind.DISK_FAILS, key, owners[1], 0);
        strictWrites(key, 1 + random.nextInt(2));
      } else {
        add(Kind.CRASH, key, random.nextInt(3), 30 + random.nextLong(500));
      }
      pause();
      add(Kind.READ, key, Plan.ANY, 0);
      strictReads(key, random.nextInt(2));
    }
  }

  /**
   * Adds a sequence in which an owner restarts so quickly that it still receives responses to
   * requests that it sent before the restart.
   */
  void lateReplies() {
    int key = key();
    add(Kind.DISTURB, Plan.ANY, Plan.ANY, 0);
    int[] owners = someOrder();
    for (int times = 2 + random.nextInt(4); times > 0; times--) {
      add(Kind.CRASH, key, owners[0], 20 + random.nextLong(60));
      at += 100 + random.nextLong(200);
      if (random.nextInt(3) == 0) {
        outage(key, owners[1], 200 + random.nextLong(600));
      }
      for (int writes = 1 + random.nextInt(3); writes > 0; writes--) {
        add(Kind.STRICT_WRITE, key, owners[0], 0);
        at += random.nextLong(4);
      }
    }
  }

  /** Adds random client requests and no faults. */
  void quiet() {
    randomRequests(10 + random.nextInt(40));
  }

  /**
   * Adds random requests and faults, often in bursts. The frequency of each kind depends on the
   * seed.
   */
  void randomActions() {
    int count = 20 + random.nextInt(50);
    int[] weights = new int[KINDS.size()];
    for (Kind kind : KINDS) {
      int times = kind.isOfClient() ? 1 + 2 * random.nextInt(2) : 3 * random.nextInt(4);
      weights[kind.ordinal()] = kind.weight * times;
    }
    int total = IntStream.of(weights).sum();
    long most = random.nextInt(3) == 0 ? LONGEST_MILLIS : LONGEST_MILLIS / 3;
    for (int i = 0; i < count && at < LONGEST_MILLIS; i++) {
      actions.add(new Action(at, kind(weights, random.nextInt(total)), random.nextLong()));
      int gap = random.nextInt(10);
      at += gap < 5 ? random.nextLong(12) : random.nextLong(gap < 8 ? 400 : 2 * most / 10);
    }
  }

  // Building blocks

  private static Kind kind(int[] weights, int dice) {
    int left = dice;
    for (Kind kind : KINDS) {
      left -= weights[kind.ordinal()];
      if (left < 0) {
        return kind;
      }
    }
    throw new IllegalStateException(
        "the draw " + dice + " exceeds the total weight of all actions");
  }

  int key() {
    return random.nextInt(keys.size());
  }

  private int[] someOrder() {
    int[][] orders = {{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}};
    return orders[random.nextInt(orders.length)];
  }

  void add(Kind kind, int key, int owner, long lastsMillis) {
    actions.add(new Action(at, kind, random.nextLong(), key, owner, lastsMillis));
  }

  /**
   * Makes an owner unreachable by a crash, a pause or a partition, chosen at random.
   *
   * @return the time at which the outage ends, in ms
   */
  long outage(int key, int owner, long lastsMillis) {
    Kind[] ways = {Kind.CRASH, Kind.FREEZE, Kind.ISOLATE, Kind.ISOLATE};
    add(ways[random.nextInt(ways.length)], key, owner, lastsMillis);
    return at + lastsMillis;
  }

  /** Whether the key is written only by strict overwrites. */
  boolean isRegister(int key) {
    return keys.get(key).bucket().equals("register");
  }

  void strictWrites(int key, int count) {
    for (int i = 0; i < count; i++) {
      shortPause();
      add(isRegister(key) ? Kind.OVERWRITE : Kind.STRICT_WRITE, key, Plan.ANY, 0);
    }
  }

  void strictReads(int key, int count) {
    for (int i = 0; i < count; i++) {
      shortPause();
      add(Kind.STRICT_READ, key, Plan.ANY, 0);
    }
  }

  /** Adds {@code count} random client requests. */
  void randomRequests(int count) {
    for (int i = 0; i < count; i++) {
      int dice = random.nextInt(5);
      add(dice < 3 ? Kind.WRITE : dice == 3 ? Kind.READ : Kind.OVERWRITE, Plan.ANY, Plan.ANY, 0);
      at += random.nextInt(3) == 0 ? random.nextLong(600) : random.nextLong(12);
    }
  }

  void after(long millis) {
    at += millis;
  }

  void shortPause() {
    at += random.nextInt(3) == 0 ? random.nextLong(10) : random.nextLong(200);
  }

  void pause() {
    at += 200 + random.nextLong(1_300);
  }
}
