package aitta.server.node;

import aitta.core.model.ExplainedFailure;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.join.JoinTimeouts;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.support.concurrent.Daemons;
import aitta.server.support.config.Settings;
import aitta.server.support.process.LogFiles;
import aitta.server.support.process.Signals;
import aitta.server.support.security.AuditFile;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node as a process of its own. */
public final class NodeProcess {
  /** Exit code after an error of the Java runtime, such as exhausted memory. */
  public static final int FATAL = 70;

  private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);

  /** Limit for an orderly end. Leaves some time for the end of the Java runtime. */
  private static final Duration STOPS = Duration.ofMillis(9800);

  private NodeProcess() {}

  /**
   * Runs the node until it is asked to end (SIGTERM, SIGINT), or cannot go on.
   *
   * @return exit code; 0 if it was asked to end
   */
  public static int run(Settings settings, Parts parts) {
    Thread.setDefaultUncaughtExceptionHandler(NodeProcess::onUncaught);
    try (DataDirectory directory =
        DataDirectory.open(
            settings.node().dataDir(), settings.node().id(), settings.cluster().name())) {
      Ports.refuseUsed(settings);
      warnOf(settings);
      if (settings.security().auditFile().isPresent()) {
        AuditFile.open(settings.security().auditFile().get(), settings.log());
      }
      NodeLoop loop =
          new NodeLoop(
              settings, directory, parts, JoinTimeouts.of(settings.cluster().joinTimeout()));
      if (!Signals.onRequestToEnd(() -> stop(loop))) {
        LOG.warn("This Java runtime has no signals: the node cannot be stopped in order");
      }
      Signals.onHangUp(LogFiles::reopen);
      ExitReason.Exit exit = loop.run();
      if (exit.code() == 0) {
        LOG.info("Node {} has ended: {}", settings.node().id(), exit.reason());
      } else {
        LOG.error("The node ends: {}", exit.reason());
      }
      return exit.code();
    } catch (IOException e) {
      LOG.error("The node ends: {}", ExplainedFailure.describe(e));
      return 1;
    }
  }

  /** Tells what was hardly meant so, but does not keep a node from starting. */
  static void warnOf(Settings settings) {
    settings.warnings().forEach(LOG::warn);
    settings.exposures().forEach(LOG::warn);
  }

  private static void stop(NodeLoop loop) {
    loop.stop("asked to end");
    Daemons.named("aitta-watchdog").newThread(() -> haltUnlessEnded(loop)).start();
  }

  private static void haltUnlessEnded(NodeLoop loop) {
    if (!loop.awaitEnd(STOPS)) {
      LOG.error("Could not end in order within {}", STOPS);
      Runtime.getRuntime().halt(1);
    }
  }

  private static void onUncaught(Thread thread, Throwable failure) {
    if (failure instanceof VirtualMachineError || failure instanceof LinkageError) {
      try {
        LOG.error("Fatal error in thread {}", thread.getName(), failure);
      } finally {
        Runtime.getRuntime().halt(FATAL);
      }
    }
    LOG.error("Uncaught error in thread {}", thread.getName(), failure);
  }
}
