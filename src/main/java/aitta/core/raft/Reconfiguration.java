package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.HashMap;
import java.util.Map;

/** Handles a change of the range's owners, and the departure of a former owner from the cluster. */
final class Reconfiguration {
  private Reconfiguration() {}

  /**
   * Switches to a new configuration. A new epoch triggers an election, in which the voters must
   * also intersect every majority of the previous owners; see {@link Members}.
   */
  static void learn(RaftProtocol raft, Members next) {
    if (next.epoch() > raft.state.epoch()) {
      raft.promises = next.epoch() == raft.state.epoch() + 1 ? ofVoters(raft, next) : Map.of();
      raft.members = next;
      raft.forgetNonVoters();
      raft.state = raft.state.epoch(next.epoch());
      if (raft.role instanceof Recovering) {
        raft.wakeIn(0);
      } else if (next.all().contains(raft.self)) {
        Election.begin(raft);
      } else {
        raft.become(Follower.WITHOUT_LEADER);
        SnapshotTransfer.leave(raft);
      }
    } else if (next.epoch() == raft.state.epoch() && !next.equals(raft.members)) {
      raft.members = next;
      if (raft.role.equals(Follower.WITHOUT_LEADER) && next.all().contains(raft.self)) {
        Election.startElectionTimer(raft);
      }
    }
  }

  /**
   * Returns the recorded votes and acknowledgements of the nodes that are still voters. The records
   * of other nodes are dropped. Otherwise a node that deletes its replica and later becomes an
   * owner again would seem to have lost data.
   */
  private static Map<NodeId, Promise> ofVoters(RaftProtocol raft, Members next) {
    Map<NodeId, Promise> kept = new HashMap<>(raft.promises);
    kept.keySet().retainAll(next.all());
    return Map.copyOf(kept);
  }
}
