package aitta.server.eventual.hint;

import aitta.server.cluster.peer.Peers;
import aitta.server.eventual.replica.LocalDisk;
import aitta.server.eventual.replica.ReplicaState;
import aitta.server.support.clock.NodeClock;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Settings and collaborators of a node's hint store.
 *
 * @param throttling current speed of delivery
 */
public record HintSetup(
    LocalDisk disk,
    NodeClock clock,
    Peers peers,
    RandomGenerator random,
    Limits limits,
    Outdated outdated,
    Supplier<HintDelivery.Throttling> throttling,
    HintTargets targets,
    HintStatistics statistics) {

  /**
   * @param ofKey for the siblings in one hint
   * @param maxBytes of all hints
   * @param maxAge age past which a hint is dropped if enough owners have the version
   */
  public record Limits(ReplicaState.Limits ofKey, long maxBytes, Duration maxAge) {}

  /**
   * Says which hints are outdated, see {@link OutdatedHints}.
   *
   * @param isCopied whether the directory was copied or has lost data: then they are dropped at the
   *     start
   * @param beforeMillis wall clock, ms since 1970, read on each use; versions in older hints may
   *     have been deleted since, and their tombstones collected
   */
  public record Outdated(boolean isCopied, LongSupplier beforeMillis) {}
}
