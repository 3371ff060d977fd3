package aitta.simulation;

import aitta.simulation.bug.BugHooks;
import aitta.simulation.check.Check;
import aitta.simulation.runtime.World;
import aitta.simulation.scenario.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Shrinks a failing plan. It removes halves, quarters and ever smaller chunks of the actions, then
 * nodes and keys, as long as the plan still fails. It stops after about {@link #MAX_RUNS} runs.
 */
final class Shrinker {
  private static final int MAX_RUNS = 400;

  private final World world;
  private final Supplier<BugHooks> bug;
  private final Check check;
  private Simulation.Result smallest;
  private int runs;

  private Shrinker(World world, Supplier<BugHooks> bug, Simulation.Result failed) {
    this.world = world;
    this.bug = bug;
    this.smallest = failed;
    this.check = failed.findings().get(0).check();
  }

  /** Returns the result of the smallest plan found that still fails the same check. */
  static Simulation.Result shrink(World world, Supplier<BugHooks> bug, Simulation.Result failed) {
    Shrinker shrinker = new Shrinker(world, bug, failed);
    int before;
    do {
      before = shrinker.smallest.plan().size();
      shrinker.leaveOutActions();
      shrinker.leaveOutNodesAndKeys();
    } while (shrinker.smallest.plan().size() < before && shrinker.runs < MAX_RUNS);
    return shrinker.smallest;
  }

  private void leaveOutActions() {
    int chunk = Math.max(1, smallest.plan().actions().size() / 2);
    while (chunk > 0 && runs < MAX_RUNS) {
      for (int at = 0; at < smallest.plan().actions().size(); ) {
        List<Plan.Action> fewer = new ArrayList<>(smallest.plan().actions());
        fewer.subList(at, Math.min(fewer.size(), at + chunk)).clear();
        at += stillFails(smallest.plan().with(fewer)) ? 0 : chunk;
      }
      chunk /= 2;
    }
  }

  private void leaveOutNodesAndKeys() {
    Plan plan = smallest.plan();
    if (plan.nodes() > 3) {
      stillFails(plan.withSize(plan.nodes() - 1, plan.keys().size()));
    }
    if (smallest.plan().keys().size() > 1) {
      stillFails(smallest.plan().withSize(smallest.plan().nodes(), plan.keys().size() - 1));
    }
  }

  private boolean stillFails(Plan plan) {
    runs++;
    Simulation.Result result = Simulation.run(world, plan, bug);
    boolean isSame = result.hasFailed(check);
    if (isSame) {
      smallest = result;
    }
    return isSame;
  }
}
