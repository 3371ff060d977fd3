package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.HashMap;
import java.util.Map;

/** What an owner does when the range gets other owners, or one of those before has departed. */
final class Reconfiguration {
  private Reconfiguration() {}

  /** Begins an epoch. Its first leader needs votes of a majority of the epoch before. */
  static void learn(RaftProtocol log, Members next) {
    if (next.epoch() > log.state.epoch()) {
      log.promises = next.epoch() == log.state.epoch() + 1 ? ofVoters(log, next) : Map.of();
      log.members = next;
      log.formerOwnerHas = Map.of();
      log.forgetStrangers();
      log.state = log.state.epoch(next.epoch());
      if (log.phase instanceof Recovering) {
        log.wakeIn(0);
      } else if (next.all().contains(log.self)) {
        Election.begin(log);
      } else {
        log.become(Follower.OF_NOBODY);
        SnapshotTransfer.leave(log);
      }
    } else if (next.epoch() == log.state.epoch() && !next.equals(log.members)) {
      log.members = next;
      if (log.phase.equals(Follower.OF_NOBODY) && next.all().contains(log.self)) {
        Election.await(log);
      }
    }
  }

  /**
   * Promises of those who still vote. A node that has none of this log any more, and becomes an
   * owner again, has not forgotten anything that matters: it must count like a new one.
   */
  private static Map<NodeId, Promise> ofVoters(RaftProtocol log, Members next) {
    Map<NodeId, Promise> kept = new HashMap<>(log.promises);
    kept.keySet().retainAll(next.all());
    return Map.copyOf(kept);
  }
}
