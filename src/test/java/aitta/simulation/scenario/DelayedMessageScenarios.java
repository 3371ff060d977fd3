package aitta.simulation.scenario;

import aitta.core.model.Key;
import aitta.simulation.scenario.Plan.Action;
import aitta.simulation.scenario.Plan.Kind;
import java.util.List;
import java.util.SplittableRandom;

/** Plans in which messages to or from an isolated node arrive late. */
final class DelayedMessageScenarios {
  private static final int NODES = 5;

  private DelayedMessageScenarios() {}

  /**
   * Plans writes through an isolated node that is reconnected before the write times out. If the
   * node is not an owner, it coordinates the write as a fallback node.
   */
  static Plan throughAnyNode(long seed, SplittableRandom random) {
    List<Key> keys = List.of(Key.of("plain", "k" + random.nextInt(24)));
    Script script = new Script(random, keys);
    int node = Plan.nodeAt(random.nextInt(NODES));
    for (int times = 1 + random.nextInt(3); times > 0; times--) {
      script.strictWrites(0, 1);
      script.after(200);
      script.add(Kind.ISOLATE, 0, node, 500 + random.nextLong(2_000));
      script.shortPause();
      script.add(Kind.STRICT_WRITE, 0, node, 0);
      script.after(3_000);
      script.strictReads(0, 1);
    }
    return new Plan(seed, NODES, NODES, 3, keys, script.actions()).with(Option.HELD_MESSAGES);
  }

  /**
   * Plans writes that reach an isolated owner long after the other owners have applied them. The
   * sending node has just restarted, so these writes are the first messages that the owner receives
   * from the sender's new process.
   */
  static Plan toAnOwner(long seed, SplittableRandom random) {
    String bucket = random.nextInt(4) == 0 ? "latest" : random.nextBoolean() ? "plain" : "beside";
    List<Key> keys = List.of(Key.of(bucket, "k" + random.nextInt(24)));
    Script script = new Script(random, keys);
    script.strictWrites(0, 1);
    for (int times = 1 + random.nextInt(2); times > 0; times--) {
      script.shortPause();
      long lasts = 800 + random.nextLong(3_000);
      int owner = random.nextInt(3);
      script.add(Kind.ISOLATE, 0, owner, lasts);
      for (int crashes = 1 + random.nextInt(4); crashes > 0; crashes--) {
        script.add(Kind.CRASH, Plan.ANY, Plan.ANY, 20 + random.nextLong(100));
      }
      script.after(150);
      script.strictWrites(0, 3 + random.nextInt(10));
      script.after(random.nextLong(lasts));
      script.strictWrites(0, 2);
      script.strictReads(0, 4 + random.nextInt(8));
      script.pause();
    }
    List<Action> actions = script.actions();
    return new Plan(seed, NODES, NODES, 3, keys, actions).with(Option.HELD_MESSAGES);
  }
}
