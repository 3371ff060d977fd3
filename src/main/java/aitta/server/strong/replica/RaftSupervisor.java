package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.Inbox;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * Starts the logs of this node's ranges, each when somebody needs it, and tells all of them which
 * nodes can be reached. Ranges without strong objects have no log, and cost nothing.
 */
public final class RaftSupervisor extends AbstractBehavior<RaftSupervisor.Command> {
  public sealed interface Command {}

  /**
   * Starts the log of a range, unless it runs, and passes a message on.
   *
   * @param message null for none
   */
  public record Begin(int range, RaftReplica.Command message) implements Command {}

  /** Reports that the view of the cluster has changed, and which nodes can be reached now. */
  public record Reach(Set<NodeId> nodes) implements Command {}

  private record Ended(int range) implements Command {}

  private final Map<Integer, Inbox<RaftReplica.Command>> logs;
  private final IntFunction<Behavior<RaftReplica.Command>> replica;

  private RaftSupervisor(
      ActorContext<Command> context,
      Map<Integer, Inbox<RaftReplica.Command>> logs,
      IntFunction<Behavior<RaftReplica.Command>> replica) {
    super(context);
    this.logs = logs;
    this.replica = replica;
  }

  /**
   * @param logs running logs by range; only this actor changes the map
   * @param replica behavior of a range's log
   */
  public static Behavior<Command> create(
      ConcurrentHashMap<Integer, Inbox<RaftReplica.Command>> logs,
      IntFunction<Behavior<RaftReplica.Command>> replica) {
    return Behaviors.setup(context -> new RaftSupervisor(context, logs, replica));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Begin.class, this::onBegin)
        .onMessage(Reach.class, this::onReach)
        .onMessage(Ended.class, this::onEnded)
        .build();
  }

  private Behavior<Command> onBegin(Begin message) {
    Inbox<RaftReplica.Command> log = logs.get(message.range());
    if (log == null) {
      log =
          new Inbox<>(
              getContext()
                  .spawn(
                      replica.apply(message.range()),
                      "log-" + message.range(),
                      DispatcherSelector.sameAsParent()),
              RaftReplica.Arrived::new);
      getContext().watchWith(log.actor(), new Ended(message.range()));
      logs.put(message.range(), log);
    }
    if (message.message() != null) {
      log.tell(message.message());
    }
    return this;
  }

  /** Forgets a log that a defect has ended: the next message starts it from its disk. */
  private Behavior<Command> onEnded(Ended message) {
    logs.remove(message.range());
    return this;
  }

  private Behavior<Command> onReach(Reach message) {
    logs.values().forEach(log -> log.tell(new RaftReplica.Reach(message.nodes())));
    return this;
  }
}
