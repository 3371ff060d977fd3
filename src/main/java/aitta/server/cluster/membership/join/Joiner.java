package aitta.server.cluster.membership.join;

import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.cluster.membership.view.Gossip;
import aitta.server.support.config.HostPort;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Executes the decisions of a {@link JoinPlan} by sending commands to Pekko Cluster. Not
 * thread-safe.
 */
public final class Joiner {
  private final Gossip gossip;
  private final HostPort self;
  private final Logger log;
  private List<HostPort> through = List.of();
  private long sinceMillis = -1;
  private long quietSinceMillis;

  public Joiner(Gossip gossip, HostPort self, Logger log, long nowMillis) {
    this.gossip = gossip;
    this.self = self;
    this.log = log;
    this.quietSinceMillis = nowMillis;
  }

  /**
   * Returns the milliseconds since the plan last found a peer to join through, or since startup if
   * it never has.
   */
  public long quietFor(long nowMillis) {
    return nowMillis - quietSinceMillis;
  }

  /**
   * Executes a step of the plan. Returns an exit reason if the step requires the actor system to
   * terminate.
   */
  public Optional<ExitReason> follow(JoinPlan.Step step, long nowMillis) {
    if (step instanceof JoinPlan.Join join) {
      quietSinceMillis = nowMillis;
      join(join.through(), nowMillis);
    } else if (step == JoinPlan.FormAlone.INSTANCE) {
      formAlone();
    } else if (step == JoinPlan.Wait.INSTANCE) {
      abandonAttempt();
    } else if (step instanceof JoinPlan.ChangePort change) {
      return Optional.of(new ExitReason.Restart(ExitReason.Port.OTHER, false, change.reason()));
    } else if (step instanceof JoinPlan.Removed removed) {
      return Optional.of(ExitReason.removed(removed.knownBy().value()));
    } else if (step instanceof JoinPlan.End over) {
      return Optional.of(ExitReason.refusal(over.reason()));
    }
    return Optional.empty();
  }

  /** Returns the age of the current join attempt in milliseconds, or -1 if there is none. */
  public long joiningFor(long nowMillis) {
    return sinceMillis < 0 ? -1 : nowMillis - sinceMillis;
  }

  /** Joins through {@code seeds}, unless a join through one of them is already in progress. */
  private void join(List<HostPort> seeds, long nowMillis) {
    if (!through.isEmpty() && seeds.contains(through.get(0))) {
      return;
    }
    log.info("Joining through {}", seeds);
    gossip.join(seeds);
    through = seeds;
    sinceMillis = nowMillis;
  }

  /** Forms a single-node cluster. This method is idempotent. */
  private void formAlone() {
    if (!through.equals(List.of(self))) {
      log.info(
          "No running cluster to join; starting membership at {} so that other nodes can join",
          self);
      through = List.of(self);
    }
    gossip.formAlone();
  }

  /** Abandons the current join attempt, because no peer is left to join through. */
  private void abandonAttempt() {
    through = List.of();
    sinceMillis = -1;
  }
}
