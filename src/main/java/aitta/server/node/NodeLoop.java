package aitta.server.node;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.membership.directory.ConfigCompatibility;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.cluster.membership.join.JoinTimeouts;
import aitta.server.cluster.membership.view.Addresses;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.cluster.membership.view.LocalNode;
import aitta.server.cluster.membership.view.RestartHistory;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.support.config.InvalidSettingException;
import aitta.server.support.config.Settings;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigRenderOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.remote.RemoteTransportException;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one actor system after another on the same data, until the node ends for good. A node gets a
 * new actor system when its peers removed it, when it has to change its port, or when its cluster
 * merges into another one.
 */
public final class NodeLoop {
  private static final Logger LOG = LoggerFactory.getLogger(NodeLoop.class);
  private static final Duration TERMINATES = Duration.ofMillis(1500);

  /** Limit for the orderly stop of the parts, which have shorter limits of their own. */
  private static final Duration PARTS_STOP = Duration.ofSeconds(10);

  private static final Duration PORT_IS_FREED = Duration.ofSeconds(5);

  /**
   * Limit for ending an actor system before the next one; longer than at the end of the process.
   */
  private static final Duration TERMINATES_BEFORE_NEXT = Duration.ofSeconds(20);

  /** Successive short runs after which the node gives up, as more restarts would not help. */
  private static final int MAX_SHORT_RUNS = 10;

  private static final Duration SHORT_RUN = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final Settings settings;
  private final DataDirectory directory;
  private final Parts parts;
  private final JoinTimeouts times;
  private final CompletableFuture<ExitReason> asked = new CompletableFuture<>();
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private volatile Optional<NodeContext> context = Optional.empty();
  private volatile int port;
  private volatile boolean crashed;
  private boolean isFirst = true;
  private RestartHistory history = RestartHistory.now();

  /**
   * @param directory open directory of this node; closed by the caller
   */
  public NodeLoop(Settings settings, DataDirectory directory, Parts parts, JoinTimeouts times) {
    this.settings = settings;
    this.directory = directory;
    this.parts = parts;
    this.times = times;
    this.port = settings.cluster().port();
  }

  /**
   * Asks the node to end in order, with exit code 0. Returns at once. Safe for use by many threads.
   */
  public void stop(String reason) {
    asked.complete(new ExitReason.Exit(0, reason));
  }

  /** Ends the node without telling its peers, like a killed process. For tests. */
  void crash() {
    crashed = true;
    stop("crashed");
  }

  /** Context of the current actor system; empty before the first one. */
  public Optional<NodeContext> context() {
    return context;
  }

  /** Port for peers of the current or last actor system. */
  public int port() {
    return port;
  }

  /**
   * Runs the node until it ends. Blocks.
   *
   * @return how it ended
   */
  public ExitReason.Exit run() {
    try {
      refuseUnreadable();
      refuseOtherShape();
      orphanIfRemoved(false);
      ExitReason reason = runActorSystem(List.of(port));
      int shortRuns = 0;
      while (reason instanceof ExitReason.Restart restart && !asked.isDone()) {
        LOG.warn("Starting the actor system anew: {}", restart.reason());
        long startedNanos = System.nanoTime();
        history = history.after(restart);
        pause();
        orphanIfRemoved(restart.asNew());
        reason = runActorSystem(portsAfter(restart));
        boolean isShort = System.nanoTime() - startedNanos < SHORT_RUN.toNanos();
        shortRuns = isShort ? shortRuns + 1 : 0;
        if (shortRuns > MAX_SHORT_RUNS) {
          reason = ExitReason.failure("gave up after " + shortRuns + " starts: " + reason.reason());
        }
      }
      return reason instanceof ExitReason.Exit exit ? exit : (ExitReason.Exit) asked.join();
    } catch (IOException | UncheckedIOException | StorageException e) {
      return new ExitReason.Exit(1, "cannot use the data directory: " + e.getMessage());
    } finally {
      over.complete(null);
    }
  }

  /**
   * Waits for {@link #run} to return.
   *
   * @return whether it has
   */
  public boolean awaitEnd(Duration limit) {
    return await(over, limit);
  }

  /** Waits until a future completes or the time is over. Returns whether it has completed. */
  private static boolean await(CompletableFuture<?> future, Duration limit) {
    try {
      future.get(limit.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Reads the files that cannot be recreated, so that damage is reported before anything starts.
   */
  private void refuseUnreadable() throws IOException {
    directory.claims();
    directory.secrets();
    directory.settings();
  }

  private void refuseOtherShape() throws IOException {
    Optional<Ring> ring = directory.ring();
    if (ring.isPresent()) {
      ConfigCompatibility kept =
          ConfigCompatibility.of(
              settings.cluster().name(), ring.get().ranges(), ring.get().replicas());
      List<String> refusals = kept.refusals(compat());
      if (!refusals.isEmpty()) {
        throw new IOException(
            "the data in "
                + directory.path()
                + " was made for other settings: "
                + String.join("; ", refusals));
      }
    }
  }

  /**
   * Moves the data of a removed node aside, so that it joins as a new one. Its replicas miss what
   * was written after the removal.
   */
  private void orphanIfRemoved(boolean known) throws IOException {
    NodeId self = settings.node().id();
    if (known || directory.ring().filter(ring -> ring.isRemoved(self)).isPresent()) {
      Path kept = directory.orphan(Instant.now());
      LOG.warn(
          "Node {} was removed from its ring, and joins as a new one; its old data is kept in {}",
          self,
          kept);
    }
  }

  private ConfigCompatibility compat() {
    return ConfigCompatibility.of(
        settings.cluster().name(), settings.ring().ranges(), settings.ring().replicas());
  }

  private List<Integer> portsAfter(ExitReason.Restart restart) {
    int configured = settings.cluster().port();
    return restart.port() == ExitReason.Port.SAME
        ? List.of(port)
        : Ports.fallback(configured, port, settings.cluster().fallbackPorts());
  }

  /** Waits before a restart, as an immediate one would often fail for the same reason. */
  private void pause() {
    await(asked, PAUSE);
  }

  private ExitReason runActorSystem(List<Integer> ports) throws IOException {
    Part front = parts.front().apply(settings, directory);
    // Before the roles are read: a directory that has lost data gets a new id here.
    Part dataPlane = parts.dataPlane().apply(settings, directory);
    try {
      return runActorSystem(ports, front, dataPlane);
    } finally {
      closeAll(dataPlane, front);
    }
  }

  private ExitReason runActorSystem(List<Integer> ports, Part front, Part dataPlane)
      throws IOException {
    MemberRoles roles =
        new MemberRoles(
            settings.node().id(),
            settings.node().zone(),
            settings.node().weight(),
            settings.httpAddress(),
            directory.nextStart(),
            directory.ring().map(Ring::id).orElse(""),
            directory.id(),
            FeatureLevel.NEWEST.number());
    CompletableFuture<ExitReason> ending = new CompletableFuture<>();
    Node.Wiring wiring =
        new Node.Wiring(
            settings,
            directory,
            times,
            history,
            front,
            dataPlane,
            ending::complete,
            made -> context = Optional.of(made));
    ActorSystem<Node.Command> system = open(wiring, roles, ports);
    port = Addresses.of(Cluster.get(system).selfMember().address()).port();
    onRefusal(system, ending);
    ExitReason reason =
        (ExitReason)
            CompletableFuture.anyOf(
                    asked,
                    ending,
                    system
                        .getWhenTerminated()
                        .toCompletableFuture()
                        .thenApply(done -> ExitReason.restart("the actor system ended by itself")))
                .join();
    LOG.info("Ending the actor system: {}", reason.reason());
    close(system, crashed, reason instanceof ExitReason.Exit ? TERMINATES : TERMINATES_BEFORE_NEXT);
    return reason;
  }

  /**
   * Closes the parts. A failed last flush does not prevent a restart, as the journal has all
   * writes.
   */
  private static void closeAll(Part... parts) {
    for (Part part : parts) {
      try {
        part.close();
      } catch (StorageException e) {
        LOG.error("Closed, but not in order: {}", e.getMessage());
      }
    }
  }

  private ActorSystem<Node.Command> open(Node.Wiring wiring, MemberRoles roles, List<Integer> ports)
      throws IOException {
    // The previous actor system may still hold the port for a moment. On a first start another
    // process holds it, which is reported at once.
    long deadline = System.nanoTime() + (isFirst ? 0 : PORT_IS_FREED.toNanos());
    isFirst = false;
    Exception failure;
    do {
      failure = null;
      for (int candidate : ports) {
        try {
          return ActorSystem.create(
              Node.create(wiring, system -> self(system, roles)),
              Addresses.SYSTEM,
              setup(wiring.dataPlane(), roles, candidate));
        } catch (Exception e) { // Pekko also throws undeclared checked exceptions
          if (!(e instanceof RemoteTransportException) && !settings.pekko().isEmpty()) {
            throw refusedBy(e);
          }
          failure = e;
        }
      }
      pause();
    } while (System.nanoTime() < deadline && !asked.isDone());
    throw new IOException(
        String.format(
            "cannot listen for peers at %s, port %s: %s",
            settings.cluster().bind(), ports, failure.getMessage()),
        failure);
  }

  /** Names the operator's settings of Pekko, the likely cause where it is not the port. */
  private InvalidSettingException refusedBy(Exception failure) {
    String given = settings.pekko().getValue("pekko").render(ConfigRenderOptions.concise());
    return new InvalidSettingException(
        "pekko", given, "Pekko cannot start with it: " + failure.getMessage());
  }

  private ActorSystemSetup setup(Part dataPlane, MemberRoles roles, int candidate) {
    Config config = SystemConfig.of(settings, roles, candidate, dataPlane.pekkoSettings());
    ActorSystemSetup setup = ActorSystemSetup.create(BootstrapSetup.create(config));
    if (parts.peers().isPresent()) {
      SSLEngineProvider peers = parts.peers().get();
      setup = setup.withSetup(SSLEngineProviderSetup.create(system -> peers));
    }
    for (Setup one : dataPlane.setups()) {
      setup = setup.withSetup(one);
    }
    return setup;
  }

  private LocalNode self(ActorSystem<?> system, MemberRoles roles) {
    UniqueAddress unique = Cluster.get(system).selfMember().uniqueAddress();
    return new LocalNode(roles, compat(), Addresses.of(unique.address()), unique.longUid());
  }

  /**
   * Explains a refusal by Pekko's check of the configuration, which ends the actor system without a
   * reason.
   */
  private static void onRefusal(ActorSystem<?> system, CompletableFuture<ExitReason> ending) {
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeServiceUnbind(),
            "say-why",
            () -> {
              ending.complete(
                  ExitReason.failure(
                      "the cluster refused this node's settings; the logs of its other nodes say"
                          + " which ones differ ("
                          + CoordinatedShutdown.get(system).getShutdownReason()
                          + ")"));
              return CompletableFuture.completedStage(Done.getInstance());
            });
  }

  private static void close(ActorSystem<Node.Command> system, boolean atOnce, Duration limit) {
    CompletableFuture<Done> terminated = system.getWhenTerminated().toCompletableFuture();
    if (!atOnce && !terminated.isDone()) {
      CompletableFuture<Done> stopped =
          AskPattern.<Node.Command, Done>ask(system, Node.Stop::new, PARTS_STOP, system.scheduler())
              .toCompletableFuture();
      await(
          CompletableFuture.anyOf(stopped, terminated).exceptionally(failure -> null), PARTS_STOP);
    }
    system.terminate();
    try {
      terminated.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      LOG.warn("The actor system takes longer than {} to end", limit);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      LOG.warn("The actor system did not end in order", e);
    }
  }
}
