package aitta.server.cluster.engine;

import java.time.Duration;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;

/**
 * How long the replicas of a node remember deletions. The suppliers never block.
 *
 * @param grace the grace period of tombstones, for which change feeds report a deletion
 * @param backupInterval supplies the interval of the continuous backup, if one is scheduled and the
 *     disk is not full
 * @param backedUpRound returns, for a range, the round of tombstone garbage collection after which
 *     this node's continuous backup still needs all rounds
 */
public record Retention(
    Duration grace, Supplier<Optional<Duration>> backupInterval, IntToLongFunction backedUpRound) {
  /** Allows for a slow backup or a restart, even if the interval is short. */
  private static final Duration MIN_FOR_BACKUP = Duration.ofMinutes(10);

  private static final Duration MAX_FOR_PEERS = Duration.ofHours(1);

  /**
   * Returns the time within which every owner should have backed up a deletion in a strong bucket,
   * or 0 without a continuous backup. An owner that needs longer may have to save the whole range.
   */
  public long forBackupMillis() {
    return backupInterval
        .get()
        .map(every -> Math.max(2 * every.toMillis(), MIN_FOR_BACKUP.toMillis()))
        .orElse(0L);
  }

  /** Returns the least time for which a replica keeps a round of tombstone garbage collection. */
  public long ofRoundsMillis() {
    return Math.min(grace.toMillis(), MAX_FOR_PEERS.toMillis());
  }
}
