package aitta.server.node;

import static aitta.server.support.concurrent.Supervision.STORAGE;

import aitta.core.model.NodeId;
import aitta.core.version.Dot;
import aitta.server.cluster.changes.ChangeSignals;
import aitta.server.cluster.changes.LogStarts;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.node.Instrumentation.RandomUse;
import aitta.server.strong.execution.ExecutionResources;
import aitta.server.strong.replica.RaftRouter;
import aitta.server.strong.replica.RaftSetup;
import aitta.server.strong.replica.RaftStates;
import aitta.server.strong.replica.RaftStatistics;
import aitta.server.strong.replica.RaftTransfers;
import aitta.server.strong.table.LostRaftLogs;
import java.util.Set;
import java.util.stream.Collectors;

/** Creates the actors for the Raft groups that store strong buckets, one group per range. */
final class StrongWiring {

  private StrongWiring() {}

  static RaftRouter start(
      EngineSetup setup, LostRaftLogs lost, RaftStatistics statistics, ChangeSignals signals) {
    SharedContext shared = setup.shared();
    Instrumentation instrumentation = setup.instrumentation();
    EngineLimits.Raft limits = setup.limits().raft();
    RaftRouter logs =
        RaftRouter.start(
            new RaftSetup(
                shared.self(),
                setup.disk().raftStore(),
                shared.clock(),
                shared.peers(),
                setup.random(RandomUse.RAFT),
                range -> instrumentation.voters(RaftSetup.membersOf(shared.owners(), range)),
                setup.executor(),
                instrumentation.execution(
                    ExecutionResources.of(
                        setup.limits().accounts().execution(), limits.maxRunTime())),
                lost,
                new RaftStates(),
                limits.diskBudget(),
                new RaftTransfers(
                    setup.limits().accounts().storing(),
                    limits.minBatchBytes(),
                    limits.maxBatchBytes()),
                setup.retention(),
                new LogStarts(shared.self(), Dot.drawWriter(setup.random(RandomUse.RAFT_FEEDS))),
                statistics,
                signals),
            setup.disk()::logTable,
            instrumentation::raftReplicaFailed,
            supervisor -> setup.spawn(supervisor, "raft", STORAGE),
            setup.guardian().getSystem().scheduler());

    // Start the Raft replicas eagerly. A replica that has lost data must recover while the other
    // owners are still available, not after one of them has failed.
    setup.disk().raftRanges(lost).forEach(logs::begin);
    setup.metadata().watch(view -> logs.viewChanged(shared.owners(), reachable(view)));
    return logs;
  }

  private static Set<NodeId> reachable(ClusterView view) {
    return view.peers().keySet().stream().filter(view::isReachable).collect(Collectors.toSet());
  }
}
