package aitta.simulation.scenario;

import aitta.core.model.Key;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.scenario.Plan.Kind;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Plans for eventual buckets in a cluster with fixed membership. */
final class BasicScenarios {
  private BasicScenarios() {}

  static Scenario.Planner of(Consumer<Script> story) {
    return (seed, random) -> plan(seed, random, nodes(random), Plan::keys, story);
  }

  static Plan contention(long seed, SplittableRandom random) {
    return plan(seed, random, nodes(random), Plan::keysWithRegister, Script::contention);
  }

  static Plan undeliveredHint(long seed, SplittableRandom random) {
    nodes(random); // The result is unused, but recorded seeds depend on these random draws.
    return plan(seed, random, 4, Plan::keys, Script::storedHint);
  }

  static Plan randomFaults(long seed, SplittableRandom random) {
    return plan(seed, random, nodes(random), Plan::manyKeys, Script::randomActions);
  }

  /**
   * Returns the plan of another scenario, with one addition: halfway through, all nodes restart
   * from copies of their disks. No replica then counts as up to date, but none is known to have
   * lost data, so the cluster must recover without an operator.
   */
  static Plan copiedDisks(long seed, SplittableRandom random) {
    return anyOf(EnumSet.range(Scenario.AMNESIA, Scenario.RANDOM_FAULTS), seed, random)
        .withCopiedDisks();
  }

  /**
   * Plans writes while one owner is down and another is paused. There are two variants. A long
   * outage exceeds the maximum age of hints, so new writes are merged into old hints. In a short
   * outage, both owners stop responding before the failure detector suspects either.
   */
  static Plan slowOwner(long seed, SplittableRandom random) {
    List<Key> keys = List.of(Key.of("plain", "k" + random.nextInt(24)));
    Script script = new Script(random, keys);
    int away = random.nextInt(3);
    boolean isLongOutage = random.nextBoolean();
    if (isLongOutage) {
      script.add(Kind.CRASH, 0, away, 60_000);
    }
    for (int bursts = isLongOutage ? 10 : 3; bursts > 0; bursts--) {
      if (!isLongOutage) {
        script.add(Kind.CRASH, 0, away, 4_000);
      }
      if (random.nextInt(3) > 0) {
        script.add(Kind.FREEZE, 0, away + 1 + random.nextInt(2), 250 + random.nextLong(1_000));
      }
      for (int writes = 0; writes < 3; writes++) {
        script.add(random.nextBoolean() ? Kind.WRITE_TO_ALL : Kind.WRITE, 0, Plan.ANY, 0);
        script.shortPause();
      }
      script.after(3_000 + random.nextLong(5_000));
    }
    int nodes = 4 + random.nextInt(2);
    return new Plan(seed, nodes, nodes, 3, keys, script.actions());
  }

  /**
   * Plans writes to four keys in the same bucket and range, so that their change feed spans several
   * pages.
   */
  static Plan feedPages(long seed, SplittableRandom random) {
    List<Key> keys = keysOfOneRange(4, random);
    Script script = new Script(random, keys);
    for (int key = 0; key < keys.size(); key++) {
      script.strictWrites(key, 1);
    }
    script.randomRequests(random.nextInt(4));
    script.after(random.nextLong(20_000));
    int owner = random.nextInt(3);
    long lasts = 5_000 + random.nextLong(15_000);
    script.add(Kind.ISOLATE, 0, owner, lasts + 2_000);
    for (int writes = 1 + random.nextInt(3); writes > 0; writes--) {
      script.add(Kind.WRITE, script.key(), owner, 0);
      script.shortPause();
    }
    script.after(lasts);
    script.add(random.nextInt(4) == 0 ? Kind.CRASH : Kind.LOSE_DISK, 0, owner, 200);
    script.randomRequests(random.nextInt(3));
    return new Plan(seed, 3, 3, 3, keys, script.actions());
  }

  static Plan refill(long seed, SplittableRandom random) {
    return plan(seed, random, nodes(random), draws -> keysOfOneRange(8, draws), Script::refill);
  }

  static Plan damagedReplicas(long seed, SplittableRandom random) {
    return plan(
        seed, random, nodes(random), draws -> keysOfOneRange(8, draws), Script::damagedReplicas);
  }

  static Plan outdatedSurvivor(long seed, SplittableRandom random) {
    return plan(
        seed, random, nodes(random), draws -> keysOfOneRange(8, draws), Script::outdatedSurvivor);
  }

  static Plan damagedSurvivors(long seed, SplittableRandom random) {
    List<Key> keys = keysOfOneRange(6, random);
    Script script = new Script(random, keys);
    boolean overwrites = random.nextInt(3) == 0;
    // A follower that lags needs a snapshot with holes, which needs feature level 4.
    boolean mayLag = !Option.selectedBy(seed).contains(Option.UNFINALIZED);
    script.damagedSurvivors(overwrites, mayLag);
    int nodes = 4 + random.nextInt(2);
    return new Plan(seed, nodes, nodes, 3, keys, script.actions())
        .with(Option.STRONG_BUCKET)
        .with(Option.MODERATE_SKEW)
        .with(Option.RAFT_STORAGE_FAULTS)
        .with(Option.REMOVAL_MUST_END)
        .with(Option.OVERWRITTEN_DAMAGE, overwrites);
  }

  private static List<Key> keysOfOneRange(int count, SplittableRandom random) {
    int range = random.nextInt(SimulatedCluster.RANGES);
    return Stream.iterate(0, i -> i + 1)
        .map(i -> Key.of("plain", "k" + i))
        .filter(key -> key.range(SimulatedCluster.RANGES) == range)
        .limit(count)
        .toList();
  }

  /** Returns the plan of a randomly chosen scenario from the set. */
  static Plan anyOf(Set<Scenario> scenarios, long seed, SplittableRandom random) {
    return List.copyOf(scenarios).get(random.nextInt(scenarios.size())).plan(seed);
  }

  private static int nodes(SplittableRandom random) {
    Scenario.skipDraws(random, 1);
    return 3 + (random.nextInt(3) == 0 ? 1 + random.nextInt(2) : 0);
  }

  private static Plan plan(
      long seed,
      SplittableRandom random,
      int nodes,
      Function<SplittableRandom, List<Key>> drawKeys,
      Consumer<Script> story) {
    int replicas = random.nextInt(12) == 0 ? (nodes == 5 ? 5 : 2) : 3;
    List<Key> keys = drawKeys.apply(random);
    Script script = new Script(random, keys);
    story.accept(script);
    return new Plan(seed, nodes, nodes, replicas, keys, script.actions());
  }
}
