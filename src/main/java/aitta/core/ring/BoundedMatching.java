package aitta.core.ring;

import aitta.core.model.Invariant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Assigns owners to every range so that no node exceeds its maximum number of ranges.
 *
 * <p>Every range first claims its nearest candidate nodes. A node that exceeds its bound keeps its
 * nearest ranges and rejects the farthest one, which then tries its next candidate. This is a
 * stable matching (Gale and Shapley, 1962), extended to several owners and to zone constraints. It
 * does not depend on the order of the ranges, so adding or removing a node changes few assignments.
 * Ranges that still lack owners are completed along shortest augmenting paths.
 */
final class BoundedMatching {
  /** The assignment of a range to one of its candidate nodes. */
  private record Assignment(int range, int candidate, double distance) {}

  private final int wanted;
  private final int extras;
  private final int[] zones;
  private final int[] bounds;
  private final int[][] candidates;
  private final double[][] distances;
  private final boolean beyond;
  private final boolean[][] closed;
  private final int[][] owners;
  private final int[] owned;
  private final int[] load;
  private final List<PriorityQueue<Assignment>> held = new ArrayList<>();

  /**
   * Creates a matching problem.
   *
   * @param wanted the number of owners per range
   * @param extras the number of owners per range minus the number of zones that they must span
   * @param zones the zone of each node
   * @param bounds the maximum number of ranges of each node, which must suffice to place all ranges
   *     under the zone constraints
   * @param candidates the candidate nodes of each range, nearest first
   * @param distances the distance from each range to each of its candidates
   * @param beyond whether a range that runs out of candidates may be assigned to any other node
   */
  BoundedMatching(
      int wanted,
      int extras,
      int[] zones,
      int[] bounds,
      int[][] candidates,
      double[][] distances,
      boolean beyond) {
    this.wanted = wanted;
    this.extras = extras;
    this.zones = zones;
    this.bounds = bounds;
    this.candidates = candidates;
    this.distances = distances;
    this.beyond = beyond;
    this.closed = new boolean[candidates.length][];
    this.owners = new int[candidates.length][wanted];
    this.owned = new int[candidates.length];
    this.load = new int[bounds.length];
    for (int node = 0; node < bounds.length; node++) {
      held.add(new PriorityQueue<>(Comparator.comparingDouble(Assignment::distance).reversed()));
    }
  }

  /**
   * Computes the matching.
   *
   * @return the owners of each range, in no particular order
   * @throws IllegalStateException if the bounds are too low to place all ranges
   */
  int[][] solve() {
    ArrayDeque<Integer> pending = new ArrayDeque<>();
    for (int range = 0; range < owners.length; range++) {
      closed[range] = new boolean[candidates[range].length];
      pending.add(range);
    }
    while (!pending.isEmpty()) {
      walk(pending.remove(), pending);
    }
    for (int range = 0; range < owners.length; range++) {
      while (owned[range] < wanted) {
        augment(range);
      }
    }
    return owners;
  }

  /**
   * Assigns the range to its nearest candidates that have not rejected it, until it has enough
   * owners or runs out of candidates. Displaced ranges are added to {@code pending}.
   */
  private void walk(int range, ArrayDeque<Integer> pending) {
    for (int i = 0; i < candidates[range].length && owned[range] < wanted; i++) {
      int node = candidates[range][i];
      if (closed[range][i] || !fits(range, -1, node)) {
        continue;
      }
      owners[range][owned[range]++] = node;
      held.get(node).add(new Assignment(range, i, distances[range][i]));
      if (++load[node] > bounds[node]) {
        Assignment farthest = held.get(node).remove();
        load[node]--;
        closed[farthest.range()][farthest.candidate()] = true;
        replace(farthest.range(), node, -1);
        if (farthest.range() != range) {
          pending.add(farthest.range());
        }
      }
    }
  }

  /**
   * Returns whether node {@code in} can become an owner of {@code range} under the zone constraints
   * if owner {@code out} is removed. An {@code out} of -1 removes no owner.
   */
  private boolean fits(int range, int out, int in) {
    int[] mine = owners[range];
    int shared = 0;
    int kept = 0;
    boolean zoneTaken = false;
    for (int i = 0; i < owned[range]; i++) {
      if (mine[i] == in) {
        return false;
      }
      if (mine[i] == out) {
        continue;
      }
      kept++;
      zoneTaken |= zones[mine[i]] == zones[in];
      for (int j = 0; j < i; j++) {
        if (mine[j] != out && zones[mine[j]] == zones[mine[i]]) {
          shared++;
          break;
        }
      }
    }
    return kept < wanted && shared + (zoneTaken ? 1 : 0) <= extras;
  }

  /**
   * Replaces owner {@code out} of a range with node {@code in}, or only removes it if {@code in} is
   * -1.
   */
  private void replace(int range, int out, int in) {
    int[] mine = owners[range];
    for (int i = 0; i < owned[range]; i++) {
      if (mine[i] == out) {
        mine[i] = in >= 0 ? in : mine[--owned[range]];
        return;
      }
    }
    throw new Invariant.Violation("node " + out + " does not own range " + range);
  }

  /**
   * Finds one more owner for {@code range} along an augmenting path. If a candidate node is below
   * its load bound, it takes the range. Otherwise a full node takes the range and passes one of its
   * other ranges on, and so on until a node has room.
   *
   * <p>The search is breadth-first. A path may change the same range twice, and only a shortest
   * path is then guaranteed to respect that range's zone constraints.
   */
  private void augment(int range) {
    int nodes = bounds.length;
    int[] giver = new int[nodes];
    int[] via = new int[nodes];
    boolean[] seen = new boolean[nodes];
    ArrayDeque<Integer> queue = new ArrayDeque<>();
    reach(range, -1, giver, via, seen, queue);
    while (!queue.isEmpty()) {
      int node = queue.remove();
      if (load[node] < bounds[node]) {
        load[node]++;
        shift(node, giver, via);
        return;
      }
      for (int other = 0; other < owners.length; other++) {
        if (owns(other, node)) {
          reach(other, node, giver, via, seen, queue);
        }
      }
    }
    throw new IllegalStateException("no node has room for range " + range);
  }

  private void reach(
      int range, int out, int[] giver, int[] via, boolean[] seen, ArrayDeque<Integer> queue) {
    int choices = beyond ? bounds.length : candidates[range].length;
    for (int i = 0; i < choices; i++) {
      int in = beyond ? (range + i) % bounds.length : candidates[range][i];
      if (!seen[in] && fits(range, out, in)) {
        seen[in] = true;
        giver[in] = out;
        via[in] = range;
        queue.add(in);
      }
    }
  }

  private void shift(int last, int[] giver, int[] via) {
    int node = last;
    while (giver[node] >= 0) {
      replace(via[node], giver[node], node);
      node = giver[node];
    }
    owners[via[node]][owned[via[node]]++] = node;
  }

  private boolean owns(int range, int node) {
    for (int i = 0; i < owned[range]; i++) {
      if (owners[range][i] == node) {
        return true;
      }
    }
    return false;
  }
}
