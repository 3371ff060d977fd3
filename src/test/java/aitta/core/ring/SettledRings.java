package aitta.core.ring;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Creates rings for tests that start with a replication plan already in place. */
public final class SettledRings {

  private SettledRings() {}

  /** Returns a ring with this plan, in which each range has its target owners in epoch 1. */
  public static Ring withPlan(Ring ring, ReplicationPlan plan) {
    Ring planned = ring.withPlan(plan);
    List<ReplicaSet> sets =
        IntStream.range(0, ring.ranges())
            .mapToObj(range -> new ReplicaSet(range, 1, planned.target().get(range)))
            .toList();
    return new Ring(
        ring.id(),
        ring.ranges(),
        ring.initialReplicas(),
        planned.planEntry(),
        ring.entries(),
        new ReplicaSets(sets, Set.of()));
  }
}
