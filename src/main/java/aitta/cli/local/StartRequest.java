package aitta.cli.local;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/**
 * A request to restart a node, which the node's restart script sends to the running {@code aitta
 * cluster} process. The node then runs as a child of the cluster process again, and stops when that
 * process does.
 *
 * <p>The request is a marker file next to the node's data directory. The cluster process renames
 * the file when it accepts the request, and deletes the file when the node is ready or has exited.
 */
public final class StartRequest {
  /**
   * How long the script waits for the request to be accepted before it assumes that no cluster
   * process is running. This is much longer than the cluster's polling interval.
   */
  private static final Duration TAKEN_WITHIN = Duration.ofSeconds(2);

  private static final Duration READY_WITHIN = Duration.ofMinutes(10);
  private static final long POLL_MILLIS = 100;

  private final NodePlan node;
  private final Path made;
  private final Path taken;

  public StartRequest(NodePlan node) {
    this.node = node;
    this.made = node.data().resolveSibling(node.id() + ".start-requested");
    this.taken = node.data().resolveSibling(node.id() + ".start-taken");
  }

  // The following methods run in the process of the restart script.

  /**
   * Asks the running cluster process to start the node, and waits until the node is ready.
   *
   * @param authorities the PEM file of trusted CA certificates, or null without TLS
   * @return the exit code, or null if no cluster process is running
   */
  public @Nullable Integer sendToCluster(@Nullable Path authorities, PrintStream out)
      throws IOException, InterruptedException {
    Files.createDirectories(node.data());
    Files.write(made, new byte[0]);
    if (!isGone(made, TAKEN_WITHIN) && Files.deleteIfExists(made)) {
      return null;
    }
    out.println("starting " + node.id() + " ...");
    if (isGone(taken, READY_WITHIN)
        && new ReadyProbe(authorities, READY_WITHIN).probe(node).ready()) {
      out.println(node.id() + " is ready: " + node.http());
      return 0;
    }
    out.println(node.id() + " did not become ready; see its log at " + node.logFile());
    return 1;
  }

  /** Starts a background thread that prints a message once the node in this process is ready. */
  public void printWhenReady(@Nullable Path authorities, PrintStream out) {
    ReadyProbe probe = new ReadyProbe(authorities);
    Thread watch =
        new Thread(
            () -> {
              try {
                while (!probe.probe(node).ready()) {
                  Thread.sleep(POLL_MILLIS);
                }
                out.println(node.id() + " is ready: " + node.http() + "; Ctrl-C stops it");
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            },
            "ready-watch");
    watch.setDaemon(true);
    watch.start();
  }

  /** Counts polls instead of reading a clock, so that a pause of the machine uses up no time. */
  private static boolean isGone(Path file, Duration within) throws InterruptedException {
    for (long waited = 0; Files.exists(file); waited += POLL_MILLIS) {
      if (waited >= within.toMillis()) {
        return false;
      }
      Thread.sleep(POLL_MILLIS);
    }
    return true;
  }

  // The following methods run in the `aitta cluster` process.

  /** Accepts the pending request. Returns false if there is none. */
  boolean accept() {
    if (!Files.exists(made)) {
      return false;
    }
    try {
      Files.move(made, taken, StandardCopyOption.REPLACE_EXISTING);
      return true;
    } catch (IOException e) {
      return false; // The script has withdrawn the request.
    }
  }

  /**
   * Deletes the marker file of an accepted restart request, if there is one. This tells the waiting
   * script that the node is ready or has exited.
   */
  void complete() {
    Uncheck.run(() -> Files.deleteIfExists(taken));
  }
}
