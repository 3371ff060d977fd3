package aitta.server.node;

import static aitta.server.support.concurrent.Supervision.STORAGE;
import static aitta.server.support.concurrent.Supervision.restarting;

import aitta.core.model.NodeId;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.version.Dot;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.changes.ChangeSignals;
import aitta.server.cluster.changes.LogStarts;
import aitta.server.cluster.membership.Membership;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.frontend.redis.channel.Channels;
import aitta.server.frontend.redis.execution.CombinedExecutor;
import aitta.server.frontend.redis.execution.RedisCommandExecutor;
import aitta.server.frontend.redis.script.LuaScripts;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.replica.RaftCapacity;
import aitta.server.strong.replica.RaftRouter;
import aitta.server.strong.replica.RaftSetup;
import aitta.server.strong.replica.RaftStates;
import aitta.server.strong.replica.RaftStatistics;
import aitta.server.strong.table.LostRaftLogs;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Creates the actors for the Raft groups that store strong buckets, one group per range. */
final class StrongWiring {

  private StrongWiring() {}

  static RaftRouter start(
      ActorContext<?> guardian,
      NodeContext node,
      SharedContext shared,
      NodeStorage storage,
      Channels channels,
      LostRaftLogs lost,
      RaftStatistics statistics,
      ChangeSignals signals) {
    RaftStates states = new RaftStates();
    long maxLogBytes = node.settings().memory().raftLogBytes();
    RedisCommandExecutor commands =
        new RedisCommandExecutor(
            shared.random(),
            new LuaScripts(node.settings().memory().scriptBytes()),
            RequestExecutor.MAX_RUN_TIME);
    RaftSetup setup =
        new RaftSetup(
            shared.self(),
            storage.store(),
            shared.clock(),
            shared.peers(),
            shared.random(),
            range -> RaftSetup.membersOf(shared.owners(), range),
            new CombinedExecutor(commands, channels),
            lost,
            states,
            new RaftCapacity(
                maxLogBytes, maxLogBytes / 4 / shared.owners().ranges(), storage.disk()),
            node.settings().tombstone().grace(),
            new LogStarts(shared.self(), Dot.drawWriter(shared.random())),
            statistics,
            signals);
    RaftRouter logs =
        RaftRouter.start(
            setup,
            storage::logTable,
            failure -> {},
            supervisor -> guardian.spawn(restarting(supervisor), "raft", STORAGE),
            guardian.getSystem().scheduler());
    guardian.spawnAnonymous(
        Behaviors.<ClusterView>setup(
            context -> {
              node.membership().tell(new Membership.Watch(context.getSelf()));
              return Behaviors.receiveMessage(
                  view -> {
                    logs.viewChanged(shared.owners(), reachable(view));
                    return Behaviors.same();
                  });
            }));
    // Start the Raft replicas eagerly. A replica that has lost data must recover while the other
    // owners are still available, not after one of them has failed.
    Stream.of(
            storage.tables().ranges(TableId.RAFT_LOG),
            storage.tables().droppedLogs(),
            lost.ranges())
        .flatMap(Collection::stream)
        .distinct()
        .forEach(logs::begin);
    return logs;
  }

  private static Set<NodeId> reachable(ClusterView view) {
    return view.peers().keySet().stream().filter(view::isReachable).collect(Collectors.toSet());
  }
}
