package aitta.simulation;

import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A property of a whole run. The seed selects the first six, and the scenario sets the others. */
enum Option {
  /** Messages on a cut link arrive when it is repaired. */
  HELD_MESSAGES,
  /** A frozen node is a suspended machine, whose monotonic clock stops. */
  STOPPED_CLOCKS,
  /** Some clients close their connection before the response, and write something newer. */
  IMPATIENT_CLIENTS,
  /** A key may have only three siblings, with eight bytes in all. */
  NARROW_LIMITS,
  /** Wall clocks that differ by hours also jump every few seconds. */
  CLOCK_JUMPS,
  /** Every second read returns an abbreviated context, as a key with many writers would. */
  ABBREVIATED_CONTEXTS,
  /** No wall clock is off by more than 50 ms. */
  SMALL_SKEW,
  /** No wall clock is off by more than 2 s. */
  MODERATE_SKEW,
  /**
   * Nodes hear each other's reports and use relays, see {@link SimulatedReachability}. Otherwise
   * each node follows only its own failure detector, so that a scenario controls who reaches whom.
   */
  RELAYS,
  /** All nodes save a continuous backup. */
  BACKUP,
  /** A {@link StaleOwner} comes and goes between the requests of the {@link LoneClient}. */
  STALE_OWNER,
  /**
   * The {@link LoneClient} replaces its value while the clocks disagree on whether it has expired.
   */
  WRITE_AT_EXPIRY,
  /** Clients write to a strong bucket. */
  STRONG_BUCKET,
  /** Raft logs have little memory, and restart when they meet a damaged table. */
  RAFT_STORAGE_FAULTS,
  /** Strong writes carry a time to live instead of an absolute expiry. */
  STRONG_TTLS,
  /** Clients push jobs in pipelines of up to 40 commands. */
  PIPELINES,
  /** Clients stay connected to the feed of the strong bucket, see {@link ConnectedReaders}. */
  CONNECTED_READERS;

  /** Returns the options that the ten lowest bits of a seed select. */
  static Set<Option> selectedBy(long seed) {
    Map<Option, Boolean> selected =
        Map.of(
            CLOCK_JUMPS, (seed & 3) == 3,
            HELD_MESSAGES, (seed >> 4 & 1) == 0,
            STOPPED_CLOCKS, (seed >> 5 & 1) == 0,
            IMPATIENT_CLIENTS, (seed >> 6 & 1) == 0,
            NARROW_LIMITS, (seed >> 7 & 3) == 0,
            ABBREVIATED_CONTEXTS, (seed >> 9 & 1) == 0);
    return selected.keySet().stream().filter(selected::get).collect(Collectors.toSet());
  }
}
