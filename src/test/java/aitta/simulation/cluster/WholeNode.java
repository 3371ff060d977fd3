package aitta.simulation.cluster;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.membership.RingChange;
import aitta.server.cluster.membership.RingKeeper;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.directory.DirectoryClaims;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.cluster.membership.join.JoinTimeouts;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.cluster.membership.view.Readiness;
import aitta.server.cluster.settings.SettingsTable;
import aitta.server.node.IdlePart;
import aitta.server.node.Lifecycle;
import aitta.server.node.Node;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.config.HostPort;
import aitta.server.support.config.Settings;
import aitta.simulation.WholeNodeRun;
import aitta.simulation.check.Check;
import aitta.simulation.disk.JournalWrites;
import aitta.simulation.disk.OpenDisk;
import aitta.simulation.disk.SimulatedDisk;
import aitta.simulation.runtime.Machine;
import aitta.simulation.runtime.Timeline;
import aitta.testing.DirectRef;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.io.function.IOConsumer;
import org.apache.commons.io.function.Uncheck;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * A node that runs the production {@link Lifecycle} and guardian actor, and therefore the real
 * membership, bootstrap, ring and settings actors. Its metadata files are in a real {@link
 * DataDirectory}, and its tables and journal are on a {@link SimulatedDisk}.
 *
 * <p>This class plays the parts of the operating system and of a service manager, which starts the
 * process again after it has exited.
 */
public final class WholeNode {
  private static final long MILLI = 1_000_000;
  private static final long RESTART_NANOS = 500 * MILLI;
  private static final long SERVICE_MANAGER_NANOS = 4_000 * MILLI;
  private static final int PORT = 7000;
  private static final String CLUSTER = "simulated";

  /** Loading the settings takes longer than most runs. */
  private static final Map<Map<String, String>, Settings> SETTINGS = new ConcurrentHashMap<>();

  public final NodeId id;
  public final String zone;
  public final HostPort address;
  final NodeClock clock;
  private final Machine machine;
  private final WholeNodeRun run;
  private final SplittableRandom random;
  private Path path;
  private SimulatedDisk disk = new SimulatedDisk("");
  private int moves;
  private int disksLost;
  private long settingsDelayedUntil;
  private boolean wasRestored;
  private boolean joinsOnly;
  private boolean hasDeparted; // with the current disk
  private DataDirectory directory; // null while the process is down
  private DirectoryClaims claimsAtExit = DirectoryClaims.NONE;
  private Lifecycle lifecycle;
  private Incarnation system; // null while no actor system runs

  public WholeNode(int index, Machine machine, WholeNodeRun run, SplittableRandom random) {
    this.id = new NodeId("n" + (index + 1));
    this.zone = run.plan().layout().zoneOf(index);
    this.address = addressOf(index);
    this.machine = machine;
    this.run = run;
    this.random = random;
    this.path = nextPath();
    Timeline timeline = run.timeline();
    long wallAtStart = 1_700_000_000_000L + run.plan().skewMillis(index, 0);
    this.clock =
        new NodeClock(
            () -> wallAtStart + timeline.now() / MILLI, timeline::now, Duration.ofMinutes(1));
  }

  private static HostPort addressOf(int index) {
    return new HostPort("127.0.0." + (index + 1), PORT);
  }

  private Path nextPath() {
    return run.home().resolve(id + "-" + moves++);
  }

  private Settings settings() {
    int seeds = run.plan().founders();
    Map<String, String> environment =
        Map.of(
            "AITTA_NODE_ID",
            id.value(),
            "AITTA_CLUSTER",
            CLUSTER,
            "AITTA_HOST",
            address.host(),
            "AITTA_PORT",
            "" + PORT,
            "AITTA_SEEDS",
            IntStream.range(0, seeds)
                .mapToObj(seed -> addressOf(seed).toString())
                .collect(Collectors.joining(",")),
            "AITTA_INITIAL_NODES",
            "" + run.bug().initialNodes(joinsOnly ? 0 : seeds, seeds),
            "AITTA_RANGES",
            "" + SimulatedCluster.RANGES,
            "AITTA_REPLICAS",
            "" + run.plan().layout().initial().replicas(),
            "AITTA_ZONE",
            zone);
    return SETTINGS.computeIfAbsent(environment, given -> Settings.load(Optional.empty(), given));
  }

  // The process

  /** Starts the process, unless it is running. */
  public void start() {
    if (directory != null) {
      return;
    }
    unchecked(() -> {
      Settings settings = settings();
      directory = DataDirectory.open(path, id, CLUSTER, random.split());
      lifecycle = new Lifecycle(settings, directory, clock, random.split(), JoinTimeouts.DEFAULT);
      if (lifecycle.begin().isPresent()) {
        exit();
      } else {
        run.audit()
            .require(
                Check.REMOVED_STAYS_OUT, !hasDeparted, () -> id + " runs again after its removal");
        log("starts" + (joinsOnly ? " with AITTA_INITIAL_NODES=0" : ""));
        run.onStarting(this);
        system = new Incarnation();
        system.start();
      }
    });
  }

  public void startAfter(long nanos) {
    run.timeline().after(nanos, this::start);
  }

  private void exit() throws IOException {
    claimsAtExit = directory.claims();
    directory.close();
    directory = null;
  }

  /** Kills the process as {@code kill -9} would. */
  public void crash() {
    if (directory == null) {
      return;
    }
    log("crashes");
    unchecked(() -> {
      exit();
      // Actors save their state when they stop. Moving the directory makes those writes fail.
      path = Files.move(path, nextPath());
    });
    if (system != null) {
      system.terminate();
    }
  }

  public void loseDisk() {
    crash();
    log("loses its disk");
    path = nextPath();
    disk = new SimulatedDisk("");
    disksLost++;
    hasDeparted = false;
  }

  /** The content of a node's volume at one moment, with its metadata files by name. */
  public record Snapshot(SimulatedDisk disk, Map<String, byte[]> files, DirectoryClaims claims) {}

  public Snapshot snapshot() {
    log("has a snapshot taken");
    Map<String, byte[]> files = new TreeMap<>();
    unchecked(() -> {
      for (Path file : metadataFiles()) {
        files.put(file.getFileName().toString(), Files.readAllBytes(file));
      }
    });
    return new Snapshot(disk.copy(), files, claims());
  }

  /** Restores the volume of a stopped node. Like a real snapshot, this keeps the fingerprint. */
  public void restore(Snapshot snapshot, boolean isDeclared) {
    log("is restored from its snapshot, " + (isDeclared ? "declared" : "undeclared"));
    disk = snapshot.disk().copy();
    claimsAtExit = snapshot.claims();
    unchecked(() -> {
      for (Path file : metadataFiles()) {
        Files.delete(file);
      }
      for (Map.Entry<String, byte[]> file : snapshot.files().entrySet()) {
        Files.write(path.resolve(file.getKey()), file.getValue());
      }
      if (isDeclared && run.bug().marksRestored()) {
        DataDirectory.markRestored(path);
      }
    });
  }

  /** Omits the fingerprint, which must keep its inode, and the lock, which a read would release. */
  private List<Path> metadataFiles() throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files.filter(file -> !file.endsWith("birthmark") && !file.endsWith("lock")).toList();
    }
  }

  /** Returns the claims on this node's disk. */
  public DirectoryClaims claims() {
    return directory == null ? claimsAtExit : Uncheck.get(directory::claims);
  }

  /** Stops the process gracefully, if an actor system runs. The service manager starts it again. */
  public void restartGracefully() {
    if (system != null) {
      system.end(new ExitReason.Exit(0, "an operator restarts it"));
    }
  }

  /** Sets {@code AITTA_INITIAL_NODES=0}, and gracefully restarts the process if it is running. */
  public void stopFounding() {
    joinsOnly = true;
    if (system != null) {
      system.end(new ExitReason.Exit(0, "its settings have changed"));
    } else if (directory != null) {
      crash();
      start();
    }
  }

  /** Asks the node to change its ring, as an operator would. Does nothing unless it is ready. */
  public void change(RingChange change) {
    if (isReady()) {
      log("is asked for " + change);
      context().keeper().tell(new RingKeeper.Change(change, DirectRef.of(result -> {})));
    }
  }

  /** Kills the process, and leaves its directory as a release with this level would have. */
  public void stopAtLevel(FeatureLevel level) {
    stopAndChange(stopped -> stopped.keepLevel(level));
  }

  /** Kills the process, and leaves its directory with the settings of a new cluster. */
  public void restoreFirstSettings() {
    stopAndChange(stopped -> stopped.keepSettings(SettingsTable.EMPTY.toBytes()));
    log("is restored to its first settings");
    wasRestored = true;
  }

  /** Like {@link #restoreFirstSettings}, but the node recognizes the copy. */
  public void copyFirstSettings() {
    stopAndChange(stopped -> {
      stopped.keepSettings(SettingsTable.EMPTY.toBytes());
      stopped.distrustSettings();
    });
    log("is given a copy of its first settings");
  }

  /** Returns whether the node was rolled back without knowing it. */
  public boolean wasRestored() {
    return wasRestored;
  }

  public void delaySettings(long nanos) {
    log("receives no settings for " + nanos / MILLI + " ms");
    settingsDelayedUntil = run.timeline().now() + nanos;
  }

  boolean areSettingsDelayed() {
    return run.timeline().now() < settingsDelayedUntil;
  }

  private void stopAndChange(IOConsumer<DataDirectory> change) {
    crash();
    unchecked(() -> {
      try (DataDirectory stopped = DataDirectory.open(path, id, CLUSTER, random.split())) {
        change.accept(stopped);
      }
    });
  }

  /** Asks the node to raise the feature level. Does nothing unless it is ready. */
  public void finalizeUpgrade(Consumer<FeatureLevel> onResponse) {
    if (isReady()) {
      log("is asked to finalize the upgrade");
      context().keeper().tell(new RingKeeper.RaiseFeatureLevel(DirectRef.of(onResponse)));
    }
  }

  public void freeze() {
    if (system != null) {
      log("is suspended");
      machine.lane().freeze();
    }
  }

  public void thaw() {
    machine.lane().thaw();
  }

  void execute(Runnable task) {
    machine.lane().execute(task);
  }

  /** Does what {@code NodeLoop} does after an actor system has terminated. */
  private void afterTermination(ExitReason reason) throws IOException {
    if (reason instanceof ExitReason.Restart) {
      DataDirectory open = directory;
      run.timeline()
          .after(
              RESTART_NANOS,
              () -> {
                if (directory == open) {
                  unchecked(() -> {
                    directory.recognizeCopy();
                    system = new Incarnation();
                    system.start();
                  });
                }
              });
    } else {
      lifecycle.end(run.bug().exitReason(reason));
      hasDeparted |= reason instanceof ExitReason.Departed;
      exit();
      startAfter(SERVICE_MANAGER_NANOS);
    }
  }

  /** One actor system of the process. */
  private final class Incarnation {
    private final MemberRoles roles = lifecycle.nextRoles();
    private final OpenDisk tables = new OpenDisk(disk);
    private final JournalWrites journal;
    private final SimulatedGossip gossip;
    private final WholeNodeData data;
    private ActorRef<Void> root;
    private ActorRef<Node.Command> guardian;
    private NodeContext context; // null until the guardian has started
    private boolean isEnding;

    Incarnation() throws IOException {
      SplittableRandom latency = random.split();
      journal =
          new JournalWrites(
              disk, run.timeline(), () -> latency.nextLong(MILLI / 10, MILLI), event -> {});
      gossip = new SimulatedGossip(WholeNode.this, run, roles, address, run.nextUid());
      data = new WholeNodeData(WholeNode.this, run, tables, journal, random.split());
    }

    void start() {
      machine.open(tables, journal);
      machine.runInGuardian(parent -> root = parent.spawnAnonymous(Behaviors.setup(this::spawn)));
    }

    private Behavior<Void> spawn(ActorContext<Void> parent) {
      gossip.start(parent, parent.getSelf().path().child("node"));
      Behavior<Node.Command> node =
          Node.create(
              new Node.Wiring(
                  lifecycle, IdlePart.INSTANCE, data, this::end, made -> context = made),
              roles,
              any -> gossip);
      guardian = parent.spawn(node, "node");
      return data.reportingFailures(parent);
    }

    /** Stops the actor system gracefully. Only the first reason counts. */
    void end(ExitReason reason) {
      if (isEnding || system != this) {
        return;
      }
      isEnding = true;
      log("stops: " + reason.reason());
      run.audit()
          .require(
              Check.NO_ACTOR_FAILURE,
              !reason.reason().contains("failed"),
              () -> id + " stops: " + reason.reason());
      run.onStopping(WholeNode.this, reason);
      Runnable stopped =
          () -> {
            if (system == this) {
              tables.flush();
              terminate();
              unchecked(() -> afterTermination(reason));
            }
          };
      guardian.tell(new Node.Stop(DirectRef.of(done -> run.timeline().after(MILLI, stopped))));
    }

    void terminate() {
      system = null;
      gossip.close();
      journal.kill(random, 0);
      tables.close();
      machine.open(null, null);
      thaw();
      machine.runInGuardian(parent -> parent.stop(root));
      machine.resetPermits();
    }
  }

  // State

  /** Returns the gossip of the running actor system, or null if there is none. */
  public SimulatedGossip gossip() {
    return system == null ? null : system.gossip;
  }

  /** Returns the data plane of the running actor system, or null if there is none. */
  public WholeNodeData data() {
    return system == null ? null : system.data;
  }

  /** Returns the context of the running actor system, or null if there is none. */
  public NodeContext context() {
    return system == null ? null : system.context;
  }

  public Readiness readiness() {
    return context() == null ? Readiness.not("down") : context().readiness().get();
  }

  public boolean isReady() {
    return readiness().ready();
  }

  /** Returns the ring of a node that is ready. */
  public Ring ring() {
    return context().view().get().knownRing();
  }

  public boolean isFrozen() {
    return machine.lane().isFrozen();
  }

  public boolean hasRingOnDisk() {
    return Files.exists(path.resolve("ring"));
  }

  /** Returns whether the node has stopped for good, because another ring counts it as a member. */
  public boolean isInSecondCluster() {
    return Files.exists(path.resolve(DataDirectory.SECOND_CLUSTER));
  }

  public boolean joinsOnly() {
    return joinsOnly;
  }

  public SimulatedDisk disk() {
    return disk;
  }

  public int disksLost() {
    return disksLost;
  }

  public void log(String what) {
    run.log(() -> id + " " + what);
  }

  /** An operation on real files, which the simulation expects to succeed. */
  public interface FileOperation {
    void run() throws IOException;
  }

  public static void unchecked(FileOperation operation) {
    try {
      operation.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
