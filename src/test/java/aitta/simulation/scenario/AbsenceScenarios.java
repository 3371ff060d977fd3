package aitta.simulation.scenario;

import aitta.core.model.Key;
import aitta.simulation.scenario.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Plans in which some nodes are unavailable for a long time while clients keep using the other
 * nodes.
 */
final class AbsenceScenarios {
  private final SplittableRandom random;
  private final Script script;

  private AbsenceScenarios(SplittableRandom random, Script script) {
    this.random = random;
    this.script = script;
  }

  static Plan allIsolated(long seed, SplittableRandom random) {
    Scenario.skipDraws(random, 2);
    return plan(seed, random, "beside", AbsenceScenarios::isolateAllNodes);
  }

  static Plan suspendedWriter(long seed, SplittableRandom random) {
    Scenario.skipDraws(random, 2);
    return plan(
        seed,
        random,
        random.nextInt(4) == 0 ? "latest" : "plain",
        AbsenceScenarios::suspendWriters);
  }

  private static Plan plan(
      long seed,
      SplittableRandom random,
      String bucket,
      BiConsumer<AbsenceScenarios, Integer> story) {
    List<Key> keys = List.of(Key.of(bucket, "k" + random.nextInt(24)));
    Script script = new Script(random, keys);
    int nodes = 3 + random.nextInt(3);
    story.accept(new AbsenceScenarios(random, script), nodes);
    return new Plan(seed, nodes, nodes, 3, keys, script.actions());
  }

  /**
   * Returns a planner for whole-bucket requests that follow a long outage of one owner.
   *
   * @param kind the listing or deletion that clients send after the owner has returned
   */
  static Scenario.Planner afterAbsence(Kind kind) {
    return (seed, random) -> listings(seed, random, kind);
  }

  /**
   * Plans an outage of one owner that lasts longer than hints are kept. Soon after the owner
   * returns, clients list or delete the keys that were written during the outage.
   */
  private static Plan listings(long seed, SplittableRandom random, Kind kind) {
    Scenario.skipDraws(random, 1);
    int name = random.nextInt(24);
    List<Key> keys =
        IntStream.range(0, 3).mapToObj(i -> Key.of("plain", "k" + (name + i))).toList();
    Script script = new Script(random, keys);
    script.strictWrites(random.nextInt(3), 1);
    script.after(500);
    long away = 9_000 + random.nextLong(5_000);
    Kind[] ways = {Kind.CRASH, Kind.ISOLATE, Kind.FREEZE};
    script.add(ways[random.nextInt(ways.length)], 0, random.nextInt(3), away);
    script.after(4_100);
    for (int key = 0; key < keys.size(); key++) {
      script.strictWrites(key, 1);
    }
    script.after(away - 4_100);

    for (int times = 0; times < 12; times++) {
      script.after(random.nextLong(800));
      script.add(kind, Plan.ANY, Plan.ANY, 0);
    }
    int nodes = 3 + random.nextInt(2);
    return new Plan(seed, nodes, nodes, 3, keys, script.actions());
  }

  /** Adds writes through a node that is suspended just before or just after it receives them. */
  private void suspendWriters(int nodes) {
    for (int times = 1 + random.nextInt(3); times > 0; times--) {
      int node = Plan.nodeAt(random.nextInt(nodes));
      script.strictWrites(0, 1);
      script.after(random.nextLong(100));
      boolean stopped = random.nextBoolean();
      if (stopped) {
        script.add(Kind.FREEZE, 0, node, 300 + random.nextLong(4_000));
        script.after(random.nextLong(50));
      }
      script.add(Kind.STRICT_WRITE, 0, node, 0);
      script.after(random.nextLong(4));
      if (!stopped) {
        script.add(Kind.FREEZE, 0, random.nextBoolean() ? node : 0, 300 + random.nextLong(4_000));
      }
      script.after(random.nextLong(700));
      script.strictWrites(0, 1 + random.nextInt(2));
      script.after(random.nextLong(5_000));
      script.strictReads(0, 1 + random.nextInt(2));
    }
  }

  private void isolateAllNodes(int nodes) {
    script.strictWrites(0, 1);
    script.after(100);
    for (int node = 0; node < nodes; node++) {
      script.add(Kind.ISOLATE, 0, Plan.nodeAt(node), 8_000 + random.nextLong(4_000));
    }
    script.after(4_000);
    for (int writes = 0; writes < 5 * nodes; writes++) {
      script.add(Kind.WRITE, 0, Plan.nodeAt(writes % nodes), 0);
      script.after(random.nextLong(50));
    }
    script.after(random.nextLong(8_000));
    script.strictReads(0, 2);
  }
}
