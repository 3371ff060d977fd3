package aitta.simulation;

import aitta.server.eventual.replica.SiblingLimits;
import aitta.server.node.EngineLimits;
import aitta.server.strong.replica.RaftCapacity;
import aitta.server.strong.table.SnapshotChunk;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.config.TombstoneSettings;
import aitta.server.support.memory.Accounts;
import aitta.server.support.throttle.Rate;
import aitta.server.support.throttle.ResponseThrottle;
import java.time.Duration;

/** The limits of a simulated node. They are scaled down, so that small runs reach them. */
final class ScaledLimits {
  /** In runs with whole nodes, sizes and bandwidths are this many times smaller than real ones. */
  static final int SIZE_DIVISOR = 16;

  private static final long BUDGET = 64L << 20;
  private static final long ROW_CACHE_BYTES = 1 << 30; // large enough to avoid random eviction
  private static final Rate TRANSFERS = () -> 16 << 20;

  private ScaledLimits() {}

  static EngineLimits of(
      SiblingLimits siblings, long maxHintBytes, Duration hintMaxAge, RaftCapacity raft) {
    TombstoneSettings tombstones =
        new TombstoneSettings(SimulatedCluster.GRACE, SimulatedCluster.SETTLE);
    return new EngineLimits(
        new EngineLimits.Replicas(siblings, tombstones, BUDGET, ROW_CACHE_BYTES),
        new EngineLimits.Hints(maxHintBytes, hintMaxAge, () -> SimulatedCluster.HINT_RATE),
        new EngineLimits.Repair(
            SimulatedCluster.REPAIR_INTERVAL, TRANSFERS, () -> 2, TRANSFERS, () -> 2),
        new EngineLimits.Requests(
            1000,
            1,
            1 << 20,
            BUDGET,
            BUDGET,
            SimulatedCluster.HEDGE_AFTER,
            SimulatedCluster.FALLBACK_AFTER),
        raft,
        Accounts.of(new Accounts.Shares(BUDGET, BUDGET, BUDGET, BUDGET, BUDGET)));
  }

  /** Returns limits under which a few dozen values need a snapshot of several chunks. */
  static EngineLimits ofWholeNode() {
    return of(
        new SiblingLimits(100, 16L << 20),
        BUDGET,
        Duration.ofMinutes(10),
        new RaftCapacity(32 << 10, 0, SnapshotChunk.MAX_BYTES / SIZE_DIVISOR, () -> false));
  }

  /** Returns a throttle that never delays a response. */
  static ResponseThrottle unthrottled(NodeClock clock) {
    return new ResponseThrottle(() -> Long.MAX_VALUE, clock::nanos, (wait, answer) -> answer.run());
  }
}
