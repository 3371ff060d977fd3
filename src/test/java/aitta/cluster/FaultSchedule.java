package aitta.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * A timeline of faults that is generated in advance, so the same seed always yields the same
 * schedule. Every fault ends before the schedule does.
 *
 * @param steps the start and the end of each fault, in chronological order
 */
public record FaultSchedule(List<Step> steps) {
  public FaultSchedule {
    steps = List.copyOf(steps);
  }

  /** A temporary process or network fault. Node indexes start at 0. */
  public sealed interface Fault {}

  /** The node is killed with SIGKILL, and restarted when the fault ends. */
  public record Killed(int node) implements Fault {}

  /** The node's process is suspended, and its sockets stay open. */
  public record Paused(int node) implements Fault {}

  /**
   * A network partition between two groups of nodes. A group may consist of a single, isolated
   * node.
   */
  public record Partition(Set<Integer> left, Set<Integer> right) implements Fault {
    public Partition {
      left = Set.copyOf(left);
      right = Set.copyOf(right);
    }
  }

  /** An asymmetric partition: packets from node {@code from} to node {@code to} are dropped. */
  public record OneWay(int from, int to) implements Fault {}

  /**
   * The start or the end of a fault.
   *
   * @param atMillis time since the start of the schedule
   * @param begins true if the fault starts, false if it ends
   */
  public record Step(long atMillis, Fault fault, boolean begins) {}

  /**
   * Determines how often faults occur and how long they last. Some faults are too short to be
   * detected, and others last long enough for all nodes to react.
   *
   * @param detectionTime the time that the failure detector needs to notice a fault
   */
  public record Pace(Duration detectionTime) {
    /**
     * The pace for the default failure detector. Its 4 s consist of the heartbeat interval (0.5 s),
     * the acceptable heartbeat pause (2.5 s), and time for the detector's periodic checks.
     */
    public static final Pace DEFAULT = new Pace(Duration.ofSeconds(4));

    long gap(RandomGenerator random) {
      return random.nextLong(detectionTime.toMillis() / 4, detectionTime.toMillis() * 3 / 2);
    }

    public long length(RandomGenerator random) {
      return random.nextLong(detectionTime.toMillis() / 8, detectionTime.toMillis() * 5 / 2);
    }
  }

  /**
   * Generates a random schedule with at most one network fault and at most {@code nodes - 1} nodes
   * down at any time.
   *
   * @param links whether to include network faults
   */
  public static FaultSchedule random(
      RandomGenerator random, int nodes, Duration length, Pace pace, boolean links) {
    List<Step> steps = new ArrayList<>();
    long[] busyUntil = new long[nodes];
    long linksBusyUntil = 0;
    for (long at = pace.gap(random); at < length.toMillis(); at += pace.gap(random)) {
      long end = Math.min(at + pace.length(random), length.toMillis());
      long now = at;
      List<Integer> healthy = new ArrayList<>();
      for (int node = 0; node < nodes; node++) {
        if (busyUntil[node] <= now) {
          healthy.add(node);
        }
      }
      Fault fault;
      if (links && linksBusyUntil <= now && (healthy.size() < 2 || random.nextBoolean())) {
        fault = linkFault(random, nodes);
        linksBusyUntil = end + 1;
      } else if (healthy.size() >= 2) {
        int node = healthy.get(random.nextInt(healthy.size()));
        fault = random.nextInt(3) > 0 ? new Killed(node) : new Paused(node);
        busyUntil[node] =
            end
                + pace.detectionTime()
                    .toMillis(); // The node gets time to recover before its next fault.
      } else {
        continue;
      }
      steps.add(new Step(at, fault, true));
      steps.add(new Step(end, fault, false));
    }
    steps.sort(Comparator.comparingLong(Step::atMillis));
    return new FaultSchedule(steps);
  }

  private static Fault linkFault(RandomGenerator random, int nodes) {
    int one = random.nextInt(nodes);
    if (random.nextInt(3) == 0) {
      return new OneWay(one, (one + 1 + random.nextInt(nodes - 1)) % nodes);
    }
    Set<Integer> left = new TreeSet<>(Set.of(one));
    if (random.nextBoolean()) {
      for (int node = 0; node < nodes && left.size() < nodes / 2; node++) {
        if (random.nextBoolean()) {
          left.add(node);
        }
      }
    }
    Set<Integer> right = new HashSet<>();
    for (int node = 0; node < nodes; node++) {
      if (!left.contains(node)) {
        right.add(node);
      }
    }
    return new Partition(left, right);
  }
}
