package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * Handles a change of the range's owners or future owners, and the departure of a former owner from
 * the cluster.
 */
final class Reconfiguration {
  private Reconfiguration() {}

  /**
   * Switches to a new configuration. A new epoch triggers an election, in which the voters must
   * also intersect every majority of the previous owners; see {@link Members}.
   */
  static void learn(RaftProtocol raft, Members next) {
    boolean wasVoter = raft.members.all().contains(raft.self);
    boolean wasFutureOwner = raft.members.futureOwners().contains(raft.self);
    boolean isVoter = next.all().contains(raft.self);
    if (next.epoch() > raft.state.epoch()) {
      // A learner's handoff began after its start, so it cannot have voted in the next epoch yet.
      boolean isPromoted = raft.isLearner() && next.epoch() == raft.state.epoch() + 1;
      if (raft.isOnCopiedDisk && isVoter && !wasVoter && !isPromoted) {
        raft.state = raft.state.lost(HardState.Loss.COPIED);
      }
      raft.promises = next.epoch() == raft.state.epoch() + 1 ? ofVoters(raft, next) : Map.of();
      adopt(raft, next);
      raft.state = raft.state.epoch(next.epoch());
      if (raft.role instanceof Recovering) {
        raft.wakeIn(0);
      } else if (isVoter && !wasVoter) {
        // The disk may be a copy from before this node first voted, which only its peers can know.
        raft.become(Recovering.begin(raft, false));
        raft.wakeIn(0);
      } else if (isVoter) {
        Election.begin(raft);
      } else {
        becomeNonVoter(raft);
      }
    } else if (next.epoch() == raft.state.epoch() && !next.equals(raft.members)) {
      adopt(raft, next);
      boolean isCancelled = wasFutureOwner && !next.futureOwners().contains(raft.self);
      if (isCancelled && !isVoter) {
        becomeNonVoter(raft);
      } else if (isVoter
          && raft.role instanceof Follower
          && (isCancelled || raft.leader().isEmpty())) {
        Election.begin(raft);
      }
    }
  }

  private static void adopt(RaftProtocol raft, Members next) {
    boolean isNewEpoch = next.epoch() > raft.members.epoch();
    raft.members = next;
    Learners.forget(raft, node -> isNewEpoch || node.equals(raft.self) || raft.isUnreachable(node));
  }

  /** A replica without a vote keeps its data only if it is a future owner. */
  static void becomeNonVoter(RaftProtocol raft) {
    raft.become(Follower.WITHOUT_LEADER);
    if (!raft.members.futureOwners().contains(raft.self)) {
      SnapshotTransfer.leave(raft);
    } else if (raft.state.isLost() || raft.entries.last().equals(Position.START)) {
      SnapshotTransfer.begin(raft);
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
