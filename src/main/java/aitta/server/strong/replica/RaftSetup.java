package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import aitta.core.raft.Members;
import aitta.core.ring.Owners;
import aitta.core.ring.ReplicaSet;
import aitta.core.strong.request.RequestExecutor;
import aitta.server.cluster.changes.ChangeSignals;
import aitta.server.cluster.changes.LogStarts;
import aitta.server.cluster.peer.Peers;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.strong.table.LostRaftLogs;
import aitta.server.support.clock.NodeClock;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/**
 * Settings and collaborators that the logs of a node share.
 *
 * @param members owners of a range in its newest epoch that this node knows
 * @param judge runs requests where this node leads
 * @param lost logs that may have forgotten something
 * @param states told by each log how it is
 * @param room for entries, and on the disk
 * @param grace time for which deleted objects are remembered for readers of changes
 * @param starts names each term in which this node leads a range, for readers of changes
 * @param statistics told what the logs do
 * @param signals told of each change
 */
public record RaftSetup(
    NodeId self,
    RowStore store,
    NodeClock clock,
    Peers peers,
    RandomGenerator random,
    IntFunction<Members> members,
    RequestExecutor judge,
    LostRaftLogs lost,
    RaftStates states,
    RaftCapacity room,
    Duration grace,
    LogStarts starts,
    RaftStatistics statistics,
    ChangeSignals signals) {

  /** Who votes in the newest epoch of a range that this node knows. */
  public static Members membersOf(Owners owners, int range) {
    ReplicaSet set = owners.replicaSet(range);
    Set<NodeId> departed = new HashSet<>(set.before());
    departed.removeAll(owners.members());
    return new Members(set.epoch(), set.owners(), set.before(), departed);
  }
}
