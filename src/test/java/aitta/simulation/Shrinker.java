package aitta.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Shrinks a failing plan: leaves out actions by halves, quarters and so on, then nodes and keys, as
 * long as it still fails. Limited to {@link #MAX_RUNS} runs.
 */
final class Shrinker {
  private static final int MAX_RUNS = 400;
  private static final int WORDS_COMPARED = 8;

  private final World world;
  private final Flaw flaw;
  private Simulation.Result smallest;
  private int runs;

  private Shrinker(World world, Flaw flaw, Simulation.Result wrong) {
    this.world = world;
    this.flaw = flaw;
    this.smallest = wrong;
  }

  /** Result of the smallest plan found that still fails in the same way. */
  static Simulation.Result shrink(World world, Flaw flaw, Simulation.Result wrong) {
    Shrinker shrinker = new Shrinker(world, flaw, wrong);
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
        at += isWrong(smallest.plan().with(fewer)) ? 0 : chunk;
      }
      chunk /= 2;
    }
  }

  private void leaveOutNodesAndKeys() {
    Plan plan = smallest.plan();
    if (plan.nodes() > 3) {
      isWrong(plan.withSize(plan.nodes() - 1, plan.keys().size()));
    }
    boolean hasFields = plan.actions().stream().anyMatch(one -> one.kind().isOfFields());
    if (smallest.plan().keys().size() > 1 && !hasFields) { // their clients use all keys
      isWrong(smallest.plan().withSize(smallest.plan().nodes(), plan.keys().size() - 1));
    }
  }

  private boolean isWrong(Plan plan) {
    runs++;
    Simulation.Result result = Simulation.run(world, plan, flaw);
    boolean isSame = result.isWrong() && kindOf(result).equals(kindOf(smallest));
    if (isSame) {
      smallest = result;
    }
    return isSame;
  }

  /** The first words of a finding, without numbers and names that a smaller plan changes. */
  private static List<String> kindOf(Simulation.Result result) {
    return Stream.of(result.wrong().get(0).split(" "))
        .filter(word -> word.matches("[a-z]+[:,]?"))
        .limit(WORDS_COMPARED)
        .toList();
  }
}
