package aitta.simulation.scenario;

import aitta.core.model.Key;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.scenario.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Simulation plans in which most or all of a region fails. Region A has the first three owners of
 * each key, and region B has the next three.
 */
final class RegionScenarios {

  private static final int A1 = 0;
  private static final int A2 = 1;
  private static final int A3 = 2;
  private static final int B1 = 3;
  private static final long DETECTION_MILLIS = SimulatedCluster.DETECTION_NANOS / 1_000_000;

  private final SplittableRandom random;
  private final List<Key> keys;
  private final Script script;

  private RegionScenarios(SplittableRandom random, int keyCount) {
    String bucket = List.of("plain", "beside", "latest").get(random.nextInt(3));
    int range = random.nextInt(SimulatedCluster.RANGES);
    this.random = random;
    this.keys =
        IntStream.iterate(0, i -> i + 1)
            .mapToObj(i -> Key.of(bucket, "k" + i))
            .filter(key -> key.range(SimulatedCluster.RANGES) == range)
            .limit(keyCount)
            .toList();
    this.script = new Script(random, keys);
  }

  /** Returns a round-trip time of at most half the time after which a write uses fallback nodes. */
  static long roundTripMillis(SplittableRandom random) {
    return random.nextLong(2, SimulatedCluster.FALLBACK_AFTER.toMillis() / 2 + 1);
  }

  /** A2 and A3 freeze, or all of A restarts on empty disks. A1 must serve its clients through B. */
  static Plan lastNodeOfRegion(long seed, SplittableRandom random) {
    RegionScenarios story = new RegionScenarios(random, 2);
    Script script = story.script;
    script.add(Kind.WRITE_TO_ALL, 0, Plan.ANY, 0);
    story.requests(6, 200, Plan.ANY, Kind.STRONG);
    script.after(1_000);
    if (seed % 2 == 0) {
      script.add(Kind.FREEZE, 0, A2, 10_000);
      script.add(Kind.FREEZE, 0, A3, 10_000);
    } else {
      script.add(Kind.LOSE_REGION_DISKS, 0, A1, 100);
      script.after(150); // A real node is not ready before its replicas have started.
    }
    for (int i = 0; i < 16; i++) {
      script.add(Kind.REQUIRED_READ, 0, A1, 0);
      script.add(Kind.REQUIRED_WRITE, 1, A1, 0);
      script.after(random.nextLong(10 + 60L * i));
    }
    return story.plan(seed, story.layout(random.nextBoolean() ? "aaabbb" : "aaabbba", "a=3,b=3"));
  }

  /**
   * B is away while A takes more writes than its hint stores hold. Then two owners in A stop, so
   * that each write needs a hint on A's only fallback node.
   */
  static Plan longPartition(long seed, SplittableRandom random) {
    RegionScenarios story = new RegionScenarios(random, 24);
    Script script = story.script;
    int deleted = 1;
    script.add(Kind.WRITE_TO_ALL, deleted, Plan.ANY, 0);
    script.after(1_000);
    script.add(Kind.CUT_REGION, 0, B1, 60_000);
    script.after(random.nextLong(2 * DETECTION_MILLIS));
    for (int key = 2; key < story.keys.size(); key++) {
      script.add(Kind.REQUIRED_WRITE, key, random.nextBoolean() ? A1 : Plan.nodeAt(key % 4), 0);
      script.after(random.nextLong(300));
    }
    script.add(Kind.REQUIRED_DELETE, deleted, A1, 0); // No hint store has room for this one.
    story.requests(3, 200, B1, Kind.REQUIRED_WRITE);
    script.after(random.nextLong(1_000, 20_000));
    script.add(Kind.CRASH, 0, A2, 20_000);
    script.add(Kind.CRASH, 0, A3, 20_000);
    script.after(DETECTION_MILLIS);
    story.requests(2, 200, A1, Kind.REQUIRED_WRITE);
    script.after(3_500);
    script.add(Kind.STRICT_DELETE, 2, A1, 0);
    return story
        .plan(seed, story.layout("aaaabbb", "a=3,b=3"))
        .with(Option.SMALL_HINT_STORES)
        .with(Option.SMALL_SKEW);
  }

  /** The link between the regions fails when the owners in A have accepted a new replica set. */
  static Plan sealedRegion(long seed, SplittableRandom random) {
    RegionScenarios story = new RegionScenarios(random, 1);
    story.script.add(Kind.WRITE_TO_ALL, 0, Plan.ANY, 0);
    story.script.after(1_000);
    story.script.add(Kind.SEAL_REGION, 0, Plan.ANY, 0);
    story.script.add(Kind.SET_PLAN, 0, A1, 0);
    story.requests(40, 900, Plan.ANY, Kind.REQUIRED_WRITE, Kind.REQUIRED_READ);
    boolean grows = random.nextBoolean();
    Layout layout = story.layout(grows ? "aaabbba" : "aaabbb", "a=3,b=3");
    return story.plan(seed, layout.then(grows ? "a=4,b=3" : "a=3,b=2"));
  }

  /** A region fails for good. It is removed from 3+3+1 without force, or from 3+3 by force. */
  static Plan deadRegion(long seed, SplittableRandom random) {
    RegionScenarios story = new RegionScenarios(random, 1);
    Script script = story.script;
    Kind[] kinds = {Kind.STRICT_WRITE, Kind.STRICT_READ, Kind.STRONG, Kind.STRONG};
    boolean needsForce = seed % 2 == 0;
    int dead = random.nextBoolean() ? A1 : B1;
    int surviving = B1 - dead;
    story.requests(8, 400, Plan.ANY, kinds);
    // The last writes reach as few owners outside the failing region as possible.
    int first = random.nextInt(3);
    for (int i = 0; i < 2; i++) {
      script.add(Kind.LOSE_VERSIONS, 0, surviving + (first + i) % 3, 3_000);
      script.add(Kind.LOSE_ENTRIES, 0, surviving + (first + i) % 3, 3_000);
    }
    story.requests(8, 200, dead, kinds);
    script.add(needsForce ? Kind.EXPEL_REGION : Kind.REMOVE_REGION, 0, dead, 0);
    script.add(Kind.SET_PLAN, 0, surviving, 0);
    story.requests(24, 1_200, Plan.ANY, kinds);
    String third = needsForce ? "" : ",c=1";
    Layout layout = story.layout(needsForce ? "aaabbb" : "aaabbbc", "a=3,b=3" + third);
    return story.plan(seed, layout.then((dead == A1 ? "a=0,b=3" : "a=3,b=0") + third));
  }

  /**
   * Region A has four of seven owners and fails for good. Its last writes have reached one owner in
   * B, or with an even seed none, so that its backups have a longer Raft log than the survivors.
   */
  static Plan lostMajority(long seed, SplittableRandom random) {
    RegionScenarios story = new RegionScenarios(random, 1);
    Script script = story.script;
    Kind[] kinds = {Kind.STRICT_WRITE, Kind.STRICT_READ, Kind.STRONG, Kind.STRONG, Kind.STRONG};
    int surviving = 4;
    boolean isCut = seed % 2 == 0;
    story.requests(8, 400, Plan.ANY, kinds);
    if (isCut) {
      script.add(Kind.CUT_REGION, 0, A1, 25_000);
      story.requests(80, 200, A1, kinds);
      script.after(8_000);
    } else {
      int first = random.nextInt(3);
      for (int i = 0; i < 2; i++) {
        script.add(Kind.LOSE_VERSIONS, 0, surviving + (first + i) % 3, 3_000);
        script.add(Kind.LOSE_ENTRIES, 0, surviving + (first + i) % 3, 3_000);
      }
      story.requests(12, 200, A1, kinds);
    }
    script.add(Kind.EXPEL_REGION, 0, A1, 0);
    script.add(Kind.SET_PLAN, 0, surviving, 0);
    story.requests(32, 1_200, Plan.ANY, kinds);
    return story.plan(seed, story.layout("aaaabbb", "a=4,b=3").then("a=0,b=3")).with(Option.BACKUP);
  }

  private void requests(int count, int apartMillis, int owner, Kind... kinds) {
    for (int i = 0; i < count; i++) {
      script.add(kinds[random.nextInt(kinds.length)], 0, owner, 0);
      script.after(random.nextInt(apartMillis));
    }
  }

  private Layout layout(String regions, String plan) {
    return Layout.of(regions, roundTripMillis(random), plan);
  }

  private Plan plan(long seed, Layout layout) {
    int nodes = layout.regions().length();
    return new Plan(seed, nodes, nodes, layout, keys, script.actions())
        .with(
            Option.STRONG_BUCKET,
            script.actions().stream().anyMatch(action -> action.kind() == Kind.STRONG))
        .with(Option.NARROW_LIMITS, false)
        .with(Option.IMPATIENT_CLIENTS, false);
  }
}
