package aitta.server.cluster.membership.join;

import aitta.server.cluster.membership.view.Addresses;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.support.config.HostPort;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.slf4j.Logger;

/** Tells Pekko Cluster what a {@link JoinPlan} decided. Confined to one actor. */
public final class Joiner {
  private final Cluster cluster;
  private final HostPort self;
  private final Logger log;
  private List<HostPort> through = List.of();
  private long sinceMillis = -1;
  private long quietSinceMillis;

  public Joiner(Cluster cluster, HostPort self, Logger log, long nowMillis) {
    this.cluster = cluster;
    this.self = self;
    this.log = log;
    this.quietSinceMillis = nowMillis;
  }

  /** Time in ms since the plan last chose somebody to join through, or since the start. */
  public long quietFor(long nowMillis) {
    return nowMillis - quietSinceMillis;
  }

  /** Does what the plan says. Returns why the actor system has to end for it; empty if not. */
  public Optional<ExitReason> follow(JoinPlan.Step step, long nowMillis) {
    if (step instanceof JoinPlan.Join join) {
      quietSinceMillis = nowMillis;
      join(join.through(), nowMillis);
    } else if (step == JoinPlan.FormAlone.INSTANCE) {
      formAlone();
    } else if (step == JoinPlan.Wait.INSTANCE) {
      rest();
    } else if (step instanceof JoinPlan.ChangePort change) {
      return Optional.of(new ExitReason.Restart(ExitReason.Port.OTHER, false, change.reason()));
    } else if (step instanceof JoinPlan.StartOver over) {
      return Optional.of(ExitReason.Restart.asNew(over.reason()));
    } else if (step instanceof JoinPlan.End over) {
      return Optional.of(ExitReason.failure(over.reason()));
    }
    return Optional.empty();
  }

  /** Age of the current join attempt in ms; -1 if there is none. */
  public long joiningFor(long nowMillis) {
    return sinceMillis < 0 ? -1 : nowMillis - sinceMillis;
  }

  /** Joins through {@code seeds}, unless a join through one of them is under way. */
  private void join(List<HostPort> seeds, long nowMillis) {
    if (!through.isEmpty() && seeds.contains(through.get(0))) {
      return;
    }
    log.info("Joining through {}", seeds);
    cluster.manager().tell(new JoinSeedNodes(seeds.stream().map(Addresses::toPekko).toList()));
    through = seeds;
    sinceMillis = nowMillis;
  }

  /** Forms a cluster of one. May be repeated. */
  private void formAlone() {
    if (!through.equals(List.of(self))) {
      log.info("Forming a new cluster at {}", self);
      through = List.of(self);
    }
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
  }

  /** Forgets the current join attempt, as no peer is left to join through. */
  private void rest() {
    through = List.of();
    sinceMillis = -1;
  }
}
