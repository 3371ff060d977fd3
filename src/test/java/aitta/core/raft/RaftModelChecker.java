package aitta.core.raft;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A bounded model checker: a breadth-first search of all executions from an initial state. Messages
 * arrive in any order or never, and writes complete at any time. Faults, timeouts and client
 * requests are limited per kind.
 */
final class RaftModelChecker {
  /** The kinds of step that may occur any number of times in an execution. */
  private static final Set<Step.Kind> FREE =
      Set.of(Step.Kind.DELIVER, Step.Kind.WRITE, Step.Kind.START, Step.Kind.COPY);

  /** A reached state, with the predecessor and the step that led to it. */
  private record Found(RaftModel world, int[] used, Found before, Step step) {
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

    /** Returns a copy that keeps only the trace, to save memory. */
    private Found bare() {
      return new Found(null, null, before, step);
    }
  }

  /**
   * The result of a search.
   *
   * @param wrong the violation and its trace; empty if none was found
   */
  record Result(int states, int depth, boolean isComplete, String wrong) {}

  private final Map<Step.Kind, Integer> limits;
  private final Set<Long> seen = new HashSet<>();

  private RaftModelChecker(Map<Step.Kind, Integer> limits) {
    this.limits = limits;
  }

  static Result from(RaftModel scene, Map<Step.Kind, Integer> limits, int mostStates) {
    return new RaftModelChecker(limits).run(scene, mostStates);
  }

  private Result run(RaftModel scene, int mostStates) {
    List<Found> layer = List.of(new Found(scene, new int[Step.Kind.values().length], null, null));
    int depth = 0;
    while (!layer.isEmpty()) {
      List<Found> next = new ArrayList<>();
      for (Found found : layer) {
        Found bare = found.bare();
        for (Step step : steps(found)) {
          Found after = new Found(new RaftModel(found.world()), found.used().clone(), bare, step);
          try {
            after.world().play(step);
          } catch (RaftSafetyChecker.PropertyViolation | IllegalStateException e) {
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
    RaftModel world = found.world();
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < world.packets.size(); i++) {
      steps.add(new Step(Step.Kind.DELIVER, 0, i));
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
