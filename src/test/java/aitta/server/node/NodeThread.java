package aitta.server.node;

import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.join.JoinTimeouts;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.support.config.Settings;
import aitta.server.support.security.Credentials;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the production {@link NodeLoop} on a thread of the test JVM, with real sockets and a real
 * disk. Every test that needs a node without a process of its own starts it through this class.
 */
public final class NodeThread {
  private static final Logger LOG = LoggerFactory.getLogger(NodeThread.class);

  private final NodeLoop loop;
  private final CompletableFuture<ExitReason.Exit> exit = new CompletableFuture<>();

  /** Starts a complete node, as {@code aitta node} would. */
  public NodeThread(Settings settings) throws IOException {
    this(settings, Parts::all, JoinTimeouts.DEFAULT);
  }

  NodeThread(Settings settings, Function<Credentials, Parts> parts, JoinTimeouts times)
      throws IOException {
    DataDirectory directory =
        DataDirectory.open(
            settings.node().dataDir(), settings.node().id(), settings.cluster().name());
    Credentials credentials = Credentials.open(settings.security());
    loop = new NodeLoop(settings, directory, parts.apply(credentials), times);
    Thread thread =
        new Thread(
            () -> exit.complete(run(directory, credentials)), "node-" + settings.node().id());
    thread.setDaemon(true);
    thread.start();
  }

  private ExitReason.Exit run(DataDirectory directory, Credentials credentials) {
    try (directory;
        credentials) {
      ExitReason.Exit ended = loop.run();
      // The loop waits only briefly for its actors, because it expects the process to exit.
      loop.context()
          .ifPresent(
              node -> node.buckets().system().getWhenTerminated().toCompletableFuture().join());
      LOG.info("Node {} has stopped: {}", directory.node(), ended.reason());
      return ended;
    } catch (IOException | RuntimeException e) {
      LOG.error("Node {} has failed", directory.node(), e);
      return new ExitReason.Exit(1, String.valueOf(e.getMessage()));
    }
  }

  public NodeLoop loop() {
    return loop;
  }

  /**
   * Returns a future that completes once the node has released its ports and its data directory.
   */
  public CompletableFuture<ExitReason.Exit> exit() {
    return exit;
  }
}
