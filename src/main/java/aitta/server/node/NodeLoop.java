package aitta.server.node;

import aitta.server.cluster.NodeContext;
import aitta.server.cluster.membership.PekkoGossip;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.cluster.membership.join.JoinTimeouts;
import aitta.server.cluster.membership.view.Addresses;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.config.InvalidSettingException;
import aitta.server.support.config.Settings;
import com.typesafe.config.ConfigRenderOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.remote.RemoteTransportException;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node's actor system and restarts it on the same data directory when necessary, until the
 * node exits. A node needs a new actor system after a failure of its storage or of an actor, or
 * when Pekko has downed or quarantined the running one.
 */
public final class NodeLoop {
  private static final Logger LOG = LoggerFactory.getLogger(NodeLoop.class);
  private static final Duration TERMINATION_TIMEOUT = Duration.ofMillis(1500);

  /**
   * The overall timeout for stopping the front ends and the data plane gracefully. Each of them
   * also has a shorter timeout of its own.
   */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration PORT_RELEASE_TIMEOUT = Duration.ofSeconds(5);

  /**
   * How long to wait for an actor system to terminate before a restart. The wait is longer than
   * when the process exits, because the next actor system reuses the ports and the files. On a
   * starved machine, a node that is still opening its data can need most of a minute.
   */
  private static final Duration RESTART_TERMINATION_TIMEOUT = Duration.ofMinutes(2);

  /**
   * The node exits once more than this many consecutive actor systems have each run for less than
   * {@link #SHORT_RUN}, because further restarts are unlikely to help.
   */
  private static final int MAX_SHORT_RUNS = 10;

  private static final Duration SHORT_RUN = Duration.ofMinutes(1);
  private static final Duration DRAIN_POLL = Duration.ofMillis(50);
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final Settings settings;
  private final DataDirectory directory;
  private final Parts parts;
  private final Lifecycle lifecycle;
  private final CompletableFuture<ExitReason> stopRequested = new CompletableFuture<>();
  private final CompletableFuture<Void> drained = new CompletableFuture<>();
  private final CompletableFuture<Void> finished = new CompletableFuture<>();
  private volatile Optional<NodeContext> context = Optional.empty();
  private volatile boolean crashed;
  private boolean isFirst = true;

  /**
   * Creates a loop that does nothing until {@link #run} is called.
   *
   * @param directory this node's open data directory, which the caller must close
   */
  public NodeLoop(Settings settings, DataDirectory directory, Parts parts, JoinTimeouts times) {
    this.settings = settings;
    this.directory = directory;
    this.parts = parts;
    NodeClock clock = NodeClock.system(settings.maxClockSkew());
    this.lifecycle = new Lifecycle(settings, directory, clock, new SecureRandom(), times);
  }

  /**
   * Requests a graceful shutdown with exit code 0, and returns immediately. This method is
   * thread-safe.
   */
  public void stop(String reason) {
    stopRequested.complete(new ExitReason.Exit(0, reason));
  }

  /** Stops the node without notifying its peers, so that tests can simulate a killed process. */
  void crash() {
    crashed = true;
    stop("crashed");
  }

  /** Returns the context of the current actor system, or empty if none has started yet. */
  public Optional<NodeContext> context() {
    return context;
  }

  boolean isReady() {
    return context.filter(node -> node.readiness().get().ready()).isPresent();
  }

  /**
   * Runs the node and blocks until it has stopped.
   *
   * @return the exit code and the reason
   */
  public ExitReason.Exit run() {
    try {
      Optional<ExitReason.Exit> refusal = lifecycle.begin();
      if (refusal.isPresent()) {
        return refusal.get();
      }
      ExitReason reason = runActorSystem();
      int shortRuns = 0;
      while (reason instanceof ExitReason.Restart restart && !stopRequested.isDone()) {
        LOG.warn("Restarting the actor system: {}", restart.reason());
        long startedNanos = System.nanoTime();
        pause();
        reason = runActorSystem();
        boolean isShort = System.nanoTime() - startedNanos < SHORT_RUN.toNanos();
        shortRuns = isShort ? shortRuns + 1 : 0;
        if (shortRuns > MAX_SHORT_RUNS) {
          reason =
              ExitReason.failure(
                  "the node gave up after %s restarts in quick succession: %s"
                      .formatted(shortRuns, reason.reason()));
        }
      }
      return lifecycle.end(reason instanceof ExitReason.Restart ? stopRequested.join() : reason);
    } catch (IOException | UncheckedIOException | StorageException e) {
      return new ExitReason.Exit(
          NodeProcess.exitCode(e), "cannot use the data directory: " + e.getMessage());
    } finally {
      finished.complete(null);
    }
  }

  /**
   * Waits for {@link #run} to return.
   *
   * @return false if the timeout elapsed first
   */
  public boolean awaitEnd(Duration limit) {
    return await(finished, limit);
  }

  /** Waits until the drain that follows {@link #stop} is over, or the limit has elapsed. */
  void awaitDrain(Duration limit) {
    await(CompletableFuture.anyOf(drained, finished), limit);
  }

  /** Waits for a future to complete, and returns false on timeout or interruption. */
  private static boolean await(CompletableFuture<?> future, Duration limit) {
    try {
      future.get(limit.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException | ExecutionException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Waits before a restart, because an immediate restart would often fail for the same reason. */
  private void pause() {
    await(stopRequested, PAUSE);
  }

  private ExitReason runActorSystem() throws IOException {
    directory.recognizeCopy(); // The previous actor system may have found a rollback.
    Part front = parts.front().apply(settings, directory);
    // Open the data plane before building this node's Pekko Cluster roles. One role contains the id
    // of the data directory, and opening the data plane changes that id if data was lost.
    Part dataPlane = parts.dataPlane().apply(settings, directory);
    try {
      return runActorSystem(front, dataPlane);
    } finally {
      closeAll(dataPlane, front);
    }
  }

  private ExitReason runActorSystem(Part front, Part dataPlane) throws IOException {
    MemberRoles roles = lifecycle.nextRoles();
    CompletableFuture<ExitReason> exitRequested = new CompletableFuture<>();
    Node.Wiring wiring =
        new Node.Wiring(
            lifecycle,
            front,
            dataPlane,
            exitRequested::complete,
            made -> context = Optional.of(made));
    ActorSystem<Node.Command> system =
        open(Node.create(wiring, roles, PekkoGossip::new), dataPlane, roles);
    ExitReason reason =
        (ExitReason)
            CompletableFuture.anyOf(
                    stopRequested,
                    exitRequested,
                    system
                        .getWhenTerminated()
                        .toCompletableFuture()
                        .thenApply(
                            done -> ExitReason.restart("the actor system terminated unexpectedly")))
                .join();
    LOG.info("Stopping the actor system: {}", reason.reason());
    while (stopRequested.isDone() && !crashed && isReady() && !dataPlane.drain()) {
      if (await(exitRequested, DRAIN_POLL) || Thread.currentThread().isInterrupted()) {
        break;
      }
    }
    if (stopRequested.isDone()) {
      drained.complete(null);
    }
    Duration limit =
        reason instanceof ExitReason.Restart ? RESTART_TERMINATION_TIMEOUT : TERMINATION_TIMEOUT;
    close(system, crashed, limit);
    return reason;
  }

  /**
   * Closes the given components, and only logs storage failures. A failed final flush need not
   * prevent a restart, because the journal holds all writes.
   */
  private static void closeAll(Part... parts) {
    for (Part part : parts) {
      try {
        part.close();
      } catch (StorageException e) {
        LOG.error(
            "The storage did not close cleanly; the next start replays the journal: {}",
            e.getMessage());
      }
    }
  }

  private ActorSystem<Node.Command> open(
      Behavior<Node.Command> guardian, Part dataPlane, MemberRoles roles) throws IOException {
    // After a restart, the previous actor system may hold the port briefly, so binding is retried.
    // On the first start, a busy port belongs to another process and is reported immediately.
    long deadline = System.nanoTime() + (isFirst ? 0 : PORT_RELEASE_TIMEOUT.toNanos());
    isFirst = false;
    Exception failure;
    do {
      try {
        return ActorSystem.create(guardian, Addresses.SYSTEM, setup(dataPlane, roles));
      } catch (Exception e) { // Pekko also throws checked exceptions that it does not declare.
        if (!(e instanceof RemoteTransportException) && !settings.pekko().isEmpty()) {
          throw invalidPekkoSettings(e);
        }
        failure = e;
      }
      pause();
    } while (System.nanoTime() < deadline && !stopRequested.isDone());
    throw new IOException(
        String.format(
            "cannot listen for peers at %s, port %s: %s",
            settings.cluster().bind(), settings.cluster().port(), failure.getMessage()),
        failure);
  }

  /**
   * Returns an error that blames the operator's Pekko settings. Those settings are the likely cause
   * of any startup failure other than a busy port.
   */
  private InvalidSettingException invalidPekkoSettings(Exception failure) {
    String given = settings.pekko().getValue("pekko").render(ConfigRenderOptions.concise());
    return new InvalidSettingException(
        "pekko", given, "Pekko cannot start with these settings: " + failure.getMessage());
  }

  private ActorSystemSetup setup(Part dataPlane, MemberRoles roles) {
    ActorSystemSetup setup =
        ActorSystemSetup.create(
            BootstrapSetup.create(SystemConfig.of(settings, roles, dataPlane.pekkoSettings())));
    for (Setup one : dataPlane.setups()) {
      setup = setup.withSetup(one);
    }
    return parts
        .peers()
        .map(peers -> SSLEngineProviderSetup.create(system -> peers))
        .map(setup::withSetup)
        .orElse(setup);
  }

  private static void close(ActorSystem<Node.Command> system, boolean immediately, Duration limit) {
    CompletableFuture<Done> terminated = system.getWhenTerminated().toCompletableFuture();
    if (!immediately && !terminated.isDone()) {
      CompletableFuture<Done> stopped =
          AskPattern.<Node.Command, Done>ask(
                  system, Node.Stop::new, STOP_TIMEOUT, system.scheduler())
              .toCompletableFuture();
      await(CompletableFuture.anyOf(stopped, terminated), STOP_TIMEOUT);
    }
    system.terminate();
    terminated.exceptionally(failure -> {
      LOG.warn("The actor system did not terminate cleanly", failure);
      return Done.getInstance();
    });
    if (!await(terminated, limit) && !terminated.isDone()) {
      LOG.warn("The actor system did not terminate within {}", limit);
    }
  }
}
