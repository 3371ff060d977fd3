package aitta.server.node;

import static aitta.server.support.concurrent.Supervision.every;

import aitta.api.Alert;
import aitta.api.MetricsReport;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.handoff.Decommission;
import aitta.server.cluster.membership.Membership;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.persistence.Checkpointer;
import aitta.server.persistence.journal.JournalMonitor;
import aitta.server.persistence.state.StateStore;
import aitta.server.store.activity.Activity;
import aitta.server.store.admin.NodeReports;
import aitta.server.store.admin.StopReservation;
import aitta.server.store.quota.UsageExchange;
import aitta.server.store.scrub.DataFiles;
import aitta.server.store.scrub.Scrubber;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.concurrent.Daemons;
import aitta.server.support.concurrent.Supervision;
import aitta.server.support.config.Settings;
import aitta.server.support.security.Credentials;
import aitta.server.support.throttle.LoadSensor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;

/**
 * The component of a node that stores data. It opens the storage immediately, and starts the actors
 * that use the storage once the node has a hash ring.
 */
public final class DataPlane implements Part {
  private static final DispatcherSelector DISK =
      DispatcherSelector.fromConfig("aitta.disk-dispatcher");
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(2);
  private static final Duration POSITIONS_INTERVAL = Duration.ofSeconds(5);

  /**
   * The interval at which the node deletes the journal events of tables that it has dropped. Each
   * cleanup flushes RocksDB, so a short interval would be expensive while many ranges are moving.
   */
  private static final Duration EVENT_CLEANUP_INTERVAL = Duration.ofSeconds(10);

  private final Settings settings;
  private final Credentials credentials;
  private final NodeStorage storage;
  private final NodeClock clock;
  private final Activity activity;
  private final StopReservation reservation;
  private final IntFunction<MetricsReport> metrics;
  private final ScheduledExecutorService scrubThread =
      new ScheduledThreadPoolExecutor(
          1, Daemons.named("aitta-scrub"), new ThreadPoolExecutor.DiscardPolicy());
  private DataWiring.@Nullable Network network;
  private volatile @Nullable DataWiring actors;
  private final CompletableFuture<DataWiring> opened = new CompletableFuture<>();
  private List<Cancellable> timers = List.of();
  private volatile @Nullable SpaceKeeper space;

  /**
   * Opens the storage. The actors are created later, by {@link #start}.
   *
   * @param metrics supplies this node's most recent metric samples when other nodes request them
   */
  public DataPlane(
      Settings settings,
      DataDirectory directory,
      Credentials credentials,
      IntFunction<MetricsReport> metrics) {
    this.credentials = credentials;
    this.settings = settings;
    this.metrics = metrics;
    this.reservation = new StopReservation(settings.node().id().value());
    this.activity = Activity.of(settings.node().id().value(), settings.log().slowRequest());
    this.storage = new NodeStorage(settings, directory);
    this.clock = NodeClock.system(settings.maxClockSkew());
  }

  @Override
  public List<Setup> setups() {
    return storage.setups();
  }

  @Override
  public Map<String, Object> pekkoSettings() {
    return storage.pekkoSettings();
  }

  @Override
  public void prepare(ActorContext<?> guardian, NodeContext context) {
    network = DataWiring.listen(guardian, context, clock);
  }

  /** Returns the node's sensor, which exists once {@link #prepare} has run. */
  LoadSensor load() {
    return Objects.requireNonNull(network).load();
  }

  @Override
  public CompletionStage<Done> start(ActorContext<?> guardian, NodeContext context) {
    ActorSystem<?> system = guardian.getSystem();
    storage.disk().checkFreeSpace();
    JournalMonitor journal = JournalMonitor.get(system);
    Checkpointer checkpointer = new Checkpointer(storage.store(), journal, this::maxJournalBytes);
    DataFiles files =
        new DataFiles(
            context.directory(),
            () -> context.view().get().level(),
            storage.store(),
            storage.manifest(),
            journal,
            checkpointer,
            () -> Objects.requireNonNull(actors).wiring.local().router().statistics().repairing());
    Scrubber scrubber =
        new Scrubber(
            context.directory(),
            files,
            settings.storage().scrubInterval(),
            settings.storage().scrubBytesPerSecond(),
            clock::ownMillis);
    DataWiring started =
        new DataWiring(
            guardian,
            context,
            Objects.requireNonNull(network),
            storage,
            clock,
            activity,
            scrubber,
            reservation,
            metrics);
    actors = started;
    space =
        new SpaceKeeper(
            storage.store(),
            journal,
            checkpointer,
            settings.journal().segmentBytes(),
            started::liveBytes,
            files.level());
    Decommission decommission = new Decommission(context, system, started::isDrained);
    timers =
        List.of(
            every(system, CHECK_INTERVAL, () -> checkStorageHealth(context, journal)),
            every(system, CHECK_INTERVAL, started.drain::followRing),
            every(system, CHECK_INTERVAL, decommission::check),
            every(system, DISK, CHECK_INTERVAL, () -> storage.manifest().update(false)),
            every(system, CHECK_INTERVAL, activity.traffic()::tick),
            every(system, CHECK_INTERVAL, started.store.consistency()::finishAbandoned),
            every(system, UsageExchange.INTERVAL, started.usageMeter::step),
            every(
                system, DispatcherSelector.blocking(), UsageExchange.INTERVAL, started.usage::tick),
            every(system, DISK, CHECKPOINT_INTERVAL, checkpointer::checkpointIfNeeded),
            every(system, DISK, POSITIONS_INTERVAL, storage::savePeerPositions),
            every(system, DISK, POSITIONS_INTERVAL, started.wiring.lostLogs()::persistIfChanged),
            every(
                system,
                DISK,
                EVENT_CLEANUP_INTERVAL,
                () -> storage.dropped().deleteEvents(journal)),
            every(system, NodeReports.INTERVAL, () -> report(context)));
    // Send the first status report now, so that peers learn that this node has restarted before
    // they receive a request from it.
    report(context);
    // Move the objects of the startup to the old generation while no client waits. Otherwise the
    // first collection under load copies them, and on shared cores its pause makes requests expire.
    System.gc();
    return storage
        .whenReady(system, context, started.replay::isDone)
        .thenApply(done -> {
          started.replay.end();
          started.admin.backups().start();
          scrubThread.scheduleWithFixedDelay(scrubber::step, 0, 1, TimeUnit.SECONDS);
          opened.complete(started);
          return done;
        })
        // A node that has just started must not admit writes that its peers refuse.
        .thenRunAsync(started.usageMeter::step, system.dispatchers().lookup(Supervision.STORAGE))
        .thenCompose(measured -> started.usage.fetch())
        .thenApply(fetched -> Done.getInstance());
  }

  /** Sends this node's status report, with the alerts that only this node can raise. */
  private void report(NodeContext context) {
    String self = settings.node().id().value();
    List<Alert> alerts = new ArrayList<>(Objects.requireNonNull(actors).admin.backups().alerts());
    alerts.addAll(credentials.alerts(self, Instant.now()));
    alerts.addAll(actors.scrubber().alerts());
    clock.alert(self).ifPresent(alerts::add);
    alerts.addAll(actors.admin.rollbacks().alerts());
    actors.store.quotas().alert().ifPresent(alerts::add);
    String zone = settings.node().zone();
    RingMember wanted = new RingMember(settings.node().id(), zone, settings.node().weight());
    zoneAlert(context.view().get().knownRing(), wanted).ifPresent(alerts::add);
    actors.report(context.view().get(), alerts);
  }

  static Optional<Alert> zoneAlert(Ring ring, RingMember wanted) {
    String id = wanted.id().value();
    String text = "Node %s ignores its zone %s, which is outside its region. Correct AITTA_ZONE.";
    return ring.wouldLeaveRegion(wanted)
        ? Optional.of(Alert.warning("zone-ignored", id, text.formatted(id, wanted.zone())))
        : Optional.empty();
  }

  /** On a full disk, the journal must leave the reserve to flushes and compactions. */
  private long maxJournalBytes() {
    return storage.isFull() ? settings.journal().segmentBytes() : settings.journal().maxBytes();
  }

  private void checkStorageHealth(NodeContext context, JournalMonitor journal) {
    storage.disk().checkFreeSpace();
    storage.store().holes().keySet().forEach(Objects.requireNonNull(actors)::damageFound);
    if (storage.tables().recordCorruption()) {
      restart(context, "corrupt files must be removed from the storage");
    } else if (storage.disk().needsReopen()) {
      restart(context, "the storage accepts no writes until it is opened again");
    } else if (journal.hasStopped()) {
      restart(context, "the event journal has stopped and must be reopened");
    }
  }

  static void restart(NodeContext context, String why) {
    context.membership().tell(new Membership.Terminate(ExitReason.restart(why)));
  }

  /** Returns the components that work on the data, or null if the node has no ring yet. */
  @Nullable DataWiring actors() {
    return actors;
  }

  /** Supplies a component to the front ends, which get null until the node has a ring. */
  <T> Supplier<@Nullable T> onceStarted(Function<DataWiring, T> component) {
    return () -> actors == null ? null : component.apply(actors);
  }

  /** Returns a stage that completes when the journal is replayed. */
  CompletionStage<DataWiring> opened() {
    return opened;
  }

  StopReservation reservation() {
    return reservation;
  }

  Activity activity() {
    return activity;
  }

  NodeClock clock() {
    return clock;
  }

  StateStore store() {
    return storage.store();
  }

  @Override
  public boolean drain() {
    DataWiring started = actors;
    if (started == null) {
      return true;
    }
    started.drain.begin();
    return started.drain.isOver();
  }

  @Override
  public CompletionStage<Done> stop() {
    timers.forEach(Cancellable::cancel);
    stopBackgroundWork();
    if (actors == null) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    actors.admin.backups().close();
    actors.drain.begin();
    return actors.leadership().whenHandedOver();
  }

  private void stopBackgroundWork() {
    scrubThread.shutdown();
    if (actors != null) {
      actors.scrubber().stop();
    }
    if (space != null) {
      space.stop();
    }
  }

  @Override
  public void close() {
    stopBackgroundWork();
    storage.close(); // Closing the storage flushes all acknowledged writes.
    if (actors != null) {
      storage.savePeerPositions();
    }
    storage.markCleanShutdown();
  }
}
