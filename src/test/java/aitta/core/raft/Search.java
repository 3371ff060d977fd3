package aitta.core.raft;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Breadth-first search through everything that can happen after a scene. Messages arrive in any
 * order or never, and writes end at any time; all other steps have a limit each.
 */
final class Search {
  /** Steps without a limit. */
  private static final Set<Step.Kind> FREE =
      Set.of(Step.Kind.HEAR, Step.Kind.WRITE, Step.Kind.START, Step.Kind.COPY);

  /** A world and how it came about. */
  private record Found(World world, int[] used, Found before, Step step) {
    private long fingerprint() {
      return world.fingerprint() * 31 + Arrays.hashCode(used);
    }

    private List<Step> story() {
      List<Step> steps = before == null ? new ArrayList<>() : before.story();
      if (step != null) {
        steps.add(step);
      }
      return steps;
    }

    /** The same without the world, which takes much room. */
    private Found bare() {
      return new Found(null, null, before, step);
    }
  }

  /**
   * What a search came to.
   *
   * @param wrong empty if nothing was wrong
   */
  record Result(int states, int depth, boolean isComplete, String wrong) {}

  private final Map<Step.Kind, Integer> limits;
  private final Set<Long> seen = new HashSet<>();

  private Search(Map<Step.Kind, Integer> limits) {
    this.limits = limits;
  }

  static Result from(World scene, Map<Step.Kind, Integer> limits, int mostStates) {
    return new Search(limits).run(scene, mostStates);
  }

  private Result run(World scene, int mostStates) {
    List<Found> layer = List.of(new Found(scene, new int[Step.Kind.values().length], null, null));
    int depth = 0;
    while (!layer.isEmpty()) {
      List<Found> next = new ArrayList<>();
      for (Found found : layer) {
        Found bare = found.bare();
        for (Step step : steps(found)) {
          Found after = new Found(new World(found.world()), found.used().clone(), bare, step);
          try {
            after.world().play(step);
          } catch (Promises.Broken | IllegalStateException e) {
            return new Result(seen.size(), depth, false, e + "\n" + after.story());
          }
          after.used()[step.kind().ordinal()]++;
          if (seen.add(after.fingerprint())) {
            next.add(after);
          }
          if (seen.size() >= mostStates) {
            return new Result(seen.size(), depth, false, "");
          }
        }
      }
      layer = next;
      depth++;
    }
    return new Result(seen.size(), depth, true, "");
  }

  private List<Step> steps(Found found) {
    World world = found.world();
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < world.packets.size(); i++) {
      steps.add(new Step(Step.Kind.HEAR, 0, i));
    }
    for (Step.Kind kind : Step.Kind.values()) {
      boolean isLeft =
          FREE.contains(kind) || found.used()[kind.ordinal()] < limits.getOrDefault(kind, 0);
      if (isLeft && !kind.isOfPacket()) {
        for (int node = 0; node < world.logs.length; node++) {
          steps.add(new Step(kind, node, 0));
        }
      }
    }
    steps.removeIf(step -> !world.allows(step));
    return steps;
  }
}
