package aitta.simulation.cluster;

import aitta.server.eventual.replica.SiblingLimits;
import aitta.server.node.EngineLimits;
import aitta.server.strong.replica.RaftDiskBudget;
import aitta.server.strong.table.SnapshotChunk;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.config.TimeLimits;
import aitta.server.support.config.TombstoneSettings;
import aitta.server.support.memory.Accounts;
import aitta.server.support.throttle.Pace;
import aitta.server.support.throttle.Rate;
import aitta.server.support.throttle.ResponseThrottle;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** The limits of a simulated node. They are scaled down, so that small runs reach them. */
public final class ScaledLimits {
  /** In runs with whole nodes, sizes and bandwidths are this many times smaller than real ones. */
  static final int SIZE_DIVISOR = 16;

  /** The disk budget for Raft logs in runs with whole nodes. */
  static final int RAFT_LOG_BYTES = 128 << 10;

  private static final long BUDGET = 64L << 20;
  private static final long SCARCE_BYTES = 64; // less than one entry
  private static final long ROW_CACHE_BYTES = 1 << 30; // large enough to avoid random eviction
  private static final long PIECE_BYTES = 1500; // one or two keys
  private static final Rate TRANSFERS = () -> 16 << 20;
  private static final Rate SLOW_HANDOFF = () -> 800;

  private ScaledLimits() {}

  static EngineLimits of(
      SiblingLimits siblings,
      long maxHintBytes,
      Duration hintMaxAge,
      EngineLimits.Raft raft,
      boolean isMemoryScarce,
      boolean isHandoffSlow) {
    TombstoneSettings tombstones =
        new TombstoneSettings(SimulatedCluster.GRACE, SimulatedCluster.SETTLE);
    long storing = isMemoryScarce ? SCARCE_BYTES : BUDGET;
    return new EngineLimits(
        new EngineLimits.Replicas(siblings, tombstones, ROW_CACHE_BYTES),
        new EngineLimits.Hints(maxHintBytes, hintMaxAge, () -> SimulatedCluster.HINT_RATE),
        new EngineLimits.Repair(
            SimulatedCluster.REPAIR_INTERVAL,
            TRANSFERS,
            () -> 2,
            isHandoffSlow ? SLOW_HANDOFF : TRANSFERS,
            () -> 2,
            () -> Pace.UNLIMITED,
            PIECE_BYTES,
            BUDGET,
            2),
        new EngineLimits.Requests(
            1000, 1, 1 << 20, SimulatedCluster.HEDGE_AFTER, SimulatedCluster.FALLBACK_AFTER),
        raft,
        Accounts.of(new Accounts.Shares(BUDGET, BUDGET, BUDGET, BUDGET, storing, BUDGET, BUDGET)));
  }

  /** Returns limits under which a few dozen values need a snapshot of several chunks. */
  static EngineLimits ofWholeNode() {
    return of(
        new SiblingLimits(100, 16L << 20),
        BUDGET,
        Duration.ofMinutes(10),
        raft(RAFT_LOG_BYTES, SIZE_DIVISOR, () -> false),
        false,
        false);
  }

  /**
   * Returns the limits of the Raft replicas.
   *
   * @param divisor how many times smaller than real ones the batches and snapshot chunks are
   */
  public static EngineLimits.Raft raft(long logBytes, int divisor, BooleanSupplier isDiskFull) {
    return new EngineLimits.Raft(
        new RaftDiskBudget(logBytes, 128, isDiskFull),
        EngineLimits.Raft.MIN_BATCH_BYTES / divisor,
        SnapshotChunk.DEFAULT_BYTES / divisor,
        TimeLimits.DEFAULT.requestRunTime());
  }

  /** Returns a throttle that never delays a response. */
  static ResponseThrottle unthrottled(NodeClock clock) {
    return new ResponseThrottle(() -> Long.MAX_VALUE, clock::nanos, (wait, answer) -> answer.run());
  }
}
