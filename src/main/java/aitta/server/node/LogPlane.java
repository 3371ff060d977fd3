package aitta.server.node;

import static aitta.server.support.concurrent.Supervision.STORAGE;
import static aitta.server.support.concurrent.Supervision.restarting;
import static aitta.server.support.concurrent.Supervision.restartingAlone;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.RequestJudge;
import aitta.core.strong.row.Notice;
import aitta.core.version.Dot;
import aitta.server.cluster.changes.ChangeSignals;
import aitta.server.cluster.changes.LogStarts;
import aitta.server.cluster.membership.Membership;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.peer.Inbox;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.frontend.redis.channel.Channels;
import aitta.server.frontend.redis.execution.CommandJudge;
import aitta.server.frontend.redis.script.LuaScripts;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.execution.Judge;
import aitta.server.strong.replica.LogReplica;
import aitta.server.strong.replica.LogRoom;
import aitta.server.strong.replica.LogSetup;
import aitta.server.strong.replica.LogStates;
import aitta.server.strong.replica.LogStatistics;
import aitta.server.strong.replica.LogSupervisor;
import aitta.server.strong.replica.RangeLogs;
import aitta.server.strong.table.LostLogs;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Creates the actors for the logs of ranges, in which strong buckets live. */
final class LogPlane {
  /** Part of the heap for entries that some owner lacks. */
  private static final long MAX_LOG_BYTES = Runtime.getRuntime().maxMemory() / 4;

  private LogPlane() {}

  /** Runs requests of all clients. */
  private record ForAll(CommandJudge commands, Channels channels) implements Judge {
    @Override
    public Outcome run(Request request, ObjectStore objects, int n) {
      return request instanceof Request.RunCommands run
          ? commands.runBriefly(run, objects)
          : new RequestJudge(objects, n).run(request);
    }

    @Override
    public Aside runAside(
        Request request,
        ObjectStore objects,
        Function<Supplier<Outcome>, Outcome> around,
        Consumer<Outcome> done) {
      return commands.runAside((Request.RunCommands) request, objects, around, done);
    }

    @Override
    public void tell(List<Notice> notices, Runnable then) {
      channels.tell(notices, then);
    }
  }

  static RangeLogs start(
      ActorContext<?> guardian,
      NodeContext node,
      SharedContext shared,
      NodeStorage storage,
      Channels channels,
      LostLogs lost,
      LogStatistics statistics,
      ChangeSignals signals) {
    LogStates states = new LogStates();
    CommandJudge commands = new CommandJudge(shared.random(), new LuaScripts(), Judge.LONGEST);
    LogSetup setup =
        new LogSetup(
            shared.self(),
            storage.store(),
            shared.clock(),
            shared.peers(),
            shared.random(),
            range -> LogSetup.membersOf(shared.owners(), range),
            new ForAll(commands, channels),
            lost,
            states,
            new LogRoom(
                MAX_LOG_BYTES, MAX_LOG_BYTES / 4 / shared.owners().ranges(), storage.disk()),
            node.settings().tombstone().grace(),
            new LogStarts(shared.self(), Dot.drawWriter(shared.random())),
            statistics,
            signals);
    ConcurrentHashMap<Integer, Inbox<LogReplica.Command>> running = new ConcurrentHashMap<>();
    ActorRef<LogSupervisor.Command> supervisor =
        guardian.spawn(
            restartingAlone(
                LogSupervisor.create(
                    running,
                    range ->
                        restarting(
                            Behaviors.<LogReplica.Command>setup(
                                again -> LogReplica.create(storage.logTable(range), setup))))),
            "logs",
            STORAGE);
    RangeLogs logs = new RangeLogs(running, states, supervisor);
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
    // What is lost has to be asked for while the other owners are there, not when one has died.
    Stream.of(storage.tables().ranges(TableId.LOG), storage.tables().droppedLogs(), lost.ranges())
        .flatMap(Collection::stream)
        .distinct()
        .forEach(range -> supervisor.tell(new LogSupervisor.Begin(range, null)));
    return logs;
  }

  private static Set<NodeId> reachable(ClusterView view) {
    return view.peers().keySet().stream().filter(view::isReachable).collect(Collectors.toSet());
  }
}
