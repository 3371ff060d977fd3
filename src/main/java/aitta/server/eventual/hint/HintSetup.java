package aitta.server.eventual.hint;

import aitta.server.cluster.peer.Peers;
import aitta.server.eventual.replica.LocalDisk;
import aitta.server.eventual.replica.SiblingLimits;
import aitta.server.support.clock.NodeClock;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Settings and dependencies of a node's hint store.
 *
 * @param throttling supplies the current limits on delivery speed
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
   * Limits on the size and age of hints.
   *
   * @param ofKey the limits for the siblings in one hint
   * @param maxBytes the maximum total size of all hints
   * @param maxAge the age after which a hint is dropped, provided that enough owners have its
   *     versions
   */
  public record Limits(SiblingLimits ofKey, long maxBytes, Duration maxAge) {}

  /**
   * Identifies hints that tombstone collection did not see, because they were in a copied directory
   * or a damaged table. Suppose A is restored from a copy with a hint x = 1 for C, and x has been
   * deleted and its tombstone collected since. Delivering the hint would bring x back.
   *
   * @param isCopied whether the directory was copied or has lost data, so that outdated hints are
   *     dropped at the start
   * @param beforeMillis the start of the tombstones' grace period, in ms since 1970
   */
  public record Outdated(boolean isCopied, LongSupplier beforeMillis) {
    boolean includes(Hint hint) {
      return hint.sinceMillis() < beforeMillis.getAsLong();
    }
  }
}
