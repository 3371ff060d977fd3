package aitta.server.node;

import aitta.core.codec.FeatureLevel;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.membership.Membership;
import aitta.server.cluster.membership.MembershipSerializer;
import aitta.server.cluster.membership.OutsiderReplicator;
import aitta.server.cluster.membership.RingBootstrap;
import aitta.server.cluster.membership.RingKeeper;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.cluster.membership.view.Gossip;
import aitta.server.cluster.membership.view.LocalNode;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.Readiness;
import aitta.server.cluster.membership.view.RingRegistry;
import aitta.server.cluster.settings.BucketRegistry;
import aitta.server.cluster.settings.BucketSnapshot;
import aitta.server.cluster.settings.LogLevels;
import aitta.server.cluster.settings.RuntimeSettings;
import aitta.server.cluster.settings.SettingsFile;
import aitta.server.cluster.settings.SettingsKeeper;
import aitta.server.cluster.settings.SettingsSerializer;
import aitta.server.cluster.settings.SettingsTable;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.config.Settings;
import aitta.server.support.config.TimeLimits;
import aitta.server.support.memory.Accounts;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The guardian actor of a node's actor system, in production and in the simulation. It starts
 * cluster membership and the front ends immediately, so that the node can report why it is not
 * ready. It starts the data plane once the node has a ring and the settings. The node is ready when
 * the front ends and the data plane have started, so a ready node listens on all of its ports.
 */
public final class Node extends AbstractBehavior<Node.Command> {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);
  private static final Duration FRONT_END_STOP_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration DATA_PLANE_STOP_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration GOODBYE_TIMEOUT = Duration.ofSeconds(1);

  public sealed interface Command {}

  /**
   * Stops the front ends and then the data plane. The guardian actor responds within eight seconds.
   */
  public record Stop(ActorRef<Done> replyTo) implements Command {}

  private record ReadinessChanged(Readiness readiness) implements Command {}

  private enum PartsStarted implements Command {
    INSTANCE
  }

  private record PartFailed(String part, Throwable cause) implements Command {}

  /**
   * The dependencies of the guardian actor.
   *
   * @param end a callback that requests the termination of the actor system; it may be called more
   *     than once
   * @param made a callback that receives the node's context before the front ends and the data
   *     plane start
   */
  public record Wiring(
      Lifecycle process,
      Part front,
      Part dataPlane,
      Consumer<ExitReason> end,
      Consumer<NodeContext> made) {}

  private final ActorSystem<?> system;
  private final Wiring wiring;
  private final NodeContext node;
  private final CompletionStage<Done> frontEndsStarted;
  private volatile Readiness readiness = Readiness.not("starting");
  private boolean dataPlaneStarted;
  private boolean partsServe;
  private boolean stopping;

  /**
   * Returns the guardian's behavior.
   *
   * @param gossip is called after the actor system has bound its port
   */
  public static Behavior<Command> create(
      Wiring wiring, MemberRoles roles, Function<ActorSystem<?>, Gossip> gossip) {
    return Behaviors.setup(
        context -> new Node(context, wiring, roles, gossip.apply(context.getSystem())));
  }

  private Node(ActorContext<Command> context, Wiring wiring, MemberRoles roles, Gossip gossip)
      throws IOException {
    super(context);
    context.setLoggerName(Node.class);
    this.system = context.getSystem();
    this.wiring = wiring;
    Lifecycle process = wiring.process();
    Settings settings = process.settings();
    DataDirectory directory = process.directory();
    LocalNode self =
        new LocalNode(roles, Lifecycle.compatibility(settings), gossip.address(), gossip.uid());
    AtomicReference<ClusterView> board =
        new AtomicReference<>(
            new ClusterView(
                self.node(),
                self.roles().start(),
                Optional.empty(),
                List.of(),
                Map.of(),
                FeatureLevel.SECOND,
                MemberDirectory.EMPTY));
    ActorRef<Object> replicator =
        context.spawn(
            OutsiderReplicator.create(gossip, board::get, replicatedItems()),
            OutsiderReplicator.NAME);
    DispatcherSelector blocking = DispatcherSelector.blocking();
    SettingsFile settingsFile =
        roles.ring().isEmpty() ? SettingsFile.beforeJoin(directory) : SettingsFile.read(directory);
    BucketSnapshot snapshot = new BucketSnapshot();
    RuntimeSettings runtimeSettings = new RuntimeSettings(settings, new LogLevels()::set);
    ActorRef<SettingsKeeper.Command> settingsKeeper =
        context.spawn(
            SettingsKeeper.create(
                new SettingsKeeper.Setup(
                    settingsFile,
                    replicator.narrow(),
                    (scope, values) -> {
                      if (scope.equals(SettingsTable.NODES)) {
                        runtimeSettings.publish(values);
                      } else {
                        snapshot.publish(scope, values);
                      }
                    },
                    () -> Instant.ofEpochMilli(process.clock().ownMillis()),
                    settings.maxClockSkew(),
                    () -> pushTimeout(Objects.requireNonNull(board.get())))),
            "settings-keeper",
            blocking);
    Membership.Setup setup =
        new Membership.Setup(
            self,
            gossip,
            process.clock(),
            process.random(),
            settings.cluster(),
            process.times(),
            replicator,
            directory,
            settingsFile,
            settingsKeeper,
            board,
            context.messageAdapter(Readiness.class, ReadinessChanged::new),
            wiring.end());
    ActorRef<Membership.Command> membership =
        context.spawn(Membership.create(setup), Membership.NAME);
    ActorRef<RingKeeper.Command> keeper =
        context.spawn(RingKeeper.create(setup, membership), "ring-keeper", blocking);
    ActorRef<RingBootstrap.Command> bootstrap =
        context.spawn(
            RingBootstrap.create(setup, membership, keeper), RingBootstrap.NAME, blocking);
    List.of(replicator, membership, keeper, bootstrap, settingsKeeper).forEach(context::watch);
    node =
        new NodeContext(
            settings,
            Accounts.of(settings.memory().shares()),
            directory,
            board::get,
            () -> readiness,
            new BucketRegistry(
                system, settingsKeeper, snapshot, settings.request().timeLimits().bucketChange()),
            runtimeSettings,
            settingsKeeper,
            membership,
            keeper);
    wiring.dataPlane().prepare(context, node);
    wiring.made().accept(node);
    frontEndsStarted = start(wiring.front(), "front end");
  }

  private static List<OutsiderReplicator.Item<?>> replicatedItems() {
    List<OutsiderReplicator.Item<?>> items = new ArrayList<>();
    items.add(
        new OutsiderReplicator.Item<>(
            RingRegistry.KEY, RingRegistry.EMPTY, new MembershipSerializer()));
    for (var key : SettingsKeeper.keys()) {
      items.add(new OutsiderReplicator.Item<>(key, SettingsTable.EMPTY, new SettingsSerializer()));
    }
    return items;
  }

  /** A change of settings gives extra time to slow nodes, but not to unreachable ones. */
  private Duration pushTimeout(ClusterView view) {
    return view.peers().keySet().stream().allMatch(view::isDirect)
        ? wiring.process().settings().request().timeLimits().settingsPush()
        : TimeLimits.DEFAULT.settingsPush();
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(ReadinessChanged.class, this::onReadinessChanged)
        .onMessageEquals(PartsStarted.INSTANCE, this::onPartsStarted)
        .onMessage(PartFailed.class, this::onPartFailed)
        .onMessage(Stop.class, this::onStop)
        .onSignal(Terminated.class, this::onChildTerminated)
        .build();
  }

  private CompletionStage<Done> start(Part part, String name) {
    CompletionStage<Done> stage = Stages.start(() -> part.start(getContext(), node));
    ActorRef<Command> self = getContext().getSelf();
    return stage.whenComplete((done, failure) -> {
      if (failure != null) {
        self.tell(new PartFailed(name, failure));
      }
    });
  }

  private Behavior<Command> onReadinessChanged(ReadinessChanged message) {
    if (stopping) {
      return this;
    }
    if (!message.readiness().ready()) {
      become(message.readiness());
    } else if (!dataPlaneStarted) {
      dataPlaneStarted = true;
      become(Readiness.not("opening the data"));
      ActorRef<Command> self = getContext().getSelf();
      start(wiring.dataPlane(), "data plane")
          .runAfterBoth(frontEndsStarted, () -> self.tell(PartsStarted.INSTANCE));
    } else if (partsServe) {
      become(Readiness.READY);
    }
    return this;
  }

  private Behavior<Command> onPartsStarted() {
    partsServe = true;
    if (!stopping) {
      become(Readiness.READY);
    }
    return this;
  }

  private Behavior<Command> onPartFailed(PartFailed message) {
    getContext().getLog().error("The {} failed to start", message.part(), message.cause());
    wiring
        .end()
        .accept(
            new ExitReason.Exit(
                NodeProcess.exitCode(message.cause()),
                "the " + message.part() + " failed to start: " + message.cause().getMessage()));
    return this;
  }

  private Behavior<Command> onChildTerminated(Terminated signal) {
    if (!stopping) {
      wiring.end().accept(ExitReason.restart(signal.getRef().path().name() + " has failed"));
    }
    return this;
  }

  private Behavior<Command> onStop(Stop message) {
    if (stopping) {
      return this;
    }
    stopping = true;
    become(Readiness.STOPPING);
    node.membership().tell(Membership.Stopping.INSTANCE);
    CompletionStage<Done> dataPlaneStopped =
        bounded(wiring.front().stop(), FRONT_END_STOP_TIMEOUT, "front end")
            .thenCompose(done ->
                dataPlaneStarted
                    ? bounded(wiring.dataPlane().stop(), DATA_PLANE_STOP_TIMEOUT, "data plane")
                    : CompletableFuture.completedFuture(Done.getInstance()));
    dataPlaneStopped
        .thenCompose(done -> bounded(goodbye(), GOODBYE_TIMEOUT, "announcement to the peers"))
        .whenComplete((done, failure) -> message.replyTo().tell(Done.getInstance()));
    return this;
  }

  private CompletionStage<Done> goodbye() {
    return Stages.direct(
        AskPattern.<Membership.Command, Done>ask(
            node.membership(),
            Membership.AnnounceShutdown::new,
            GOODBYE_TIMEOUT.multipliedBy(2),
            system.scheduler()));
  }

  /**
   * Applies a timeout to a shutdown step and logs any failure instead of propagating it, so that
   * the shutdown continues.
   */
  private CompletionStage<Done> bounded(CompletionStage<Done> stage, Duration limit, String what) {
    CompletableFuture<Done> step = stage.toCompletableFuture();
    system
        .scheduler()
        .scheduleOnce(
            limit,
            () -> step.completeExceptionally(new TimeoutException()),
            system.executionContext());
    return step.exceptionally(failure -> {
      LOG.warn("The {} did not finish cleanly during shutdown: {}", what, failure.toString());
      return Done.getInstance();
    });
  }

  private void become(Readiness next) {
    if (!next.equals(readiness)) {
      readiness = next;
      getContext().getLog().info(next.ready() ? "Ready" : "Not ready: {}", next.reason());
    }
  }
}
