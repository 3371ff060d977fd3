package aitta.cli.local;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A handle to the child process of one node. It forwards the node's output line by line. */
final class ChildNode {
  private static final int LINES_KEPT = 20;

  private final NodePlan plan;
  private final Process process;
  private final Instant startedAt = Instant.now();
  private final Thread reader;
  private final Deque<String> lastLines = new ArrayDeque<>();

  private ChildNode(NodePlan plan, Process process, Consumer<String> lines) {
    this.plan = plan;
    this.process = process;
    this.reader = new Thread(() -> read(lines), plan.id() + "-output");
    reader.setDaemon(true);
  }

  /**
   * Starts the process of a node.
   *
   * @param lines receives each line that the node prints, on a dedicated thread
   * @param exited is called once the process has exited and its output has been read
   */
  static ChildNode start(
      NodePlan plan, ProcessBuilder builder, Consumer<String> lines, Consumer<ChildNode> exited)
      throws IOException {
    // The child's standard input stays an unused pipe, so that the child can detect the exit of
    // this process by reading end of file.
    Process process = builder.redirectErrorStream(true).start();
    ChildNode child = new ChildNode(plan, process, lines);
    child.reader.start();
    process.onExit().thenRun(() -> child.awaitOutput(exited));
    return child;
  }

  NodePlan plan() {
    return plan;
  }

  long pid() {
    return process.pid();
  }

  Instant startedAt() {
    return startedAt;
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Returns the exit code of the terminated process, which is 128 + n if signal n killed it. */
  int exitCode() {
    return process.exitValue();
  }

  /** Returns the last lines that the node printed, which are usually warnings and errors. */
  List<String> lastLines() {
    synchronized (lastLines) {
      return List.copyOf(lastLines);
    }
  }

  /**
   * Sends SIGTERM. This uses the process handle, because {@link Process#destroy()} would also close
   * the pipe from which the node's output is read.
   */
  void terminate() {
    process.toHandle().destroy();
  }

  /** Sends SIGKILL. */
  void kill() {
    process.toHandle().destroyForcibly();
  }

  /**
   * Waits up to {@code nanos} nanoseconds for the process to exit.
   *
   * @return whether the process has exited
   */
  boolean awaitExit(long nanos) throws InterruptedException {
    return process.waitFor(Math.max(0, nanos), TimeUnit.NANOSECONDS);
  }

  private void read(Consumer<String> lines) {
    try (BufferedReader output = process.inputReader()) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        keep(line);
        lines.accept(line);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the output of node " + plan.id(), e);
    }
  }

  private void keep(String line) {
    synchronized (lastLines) {
      if (lastLines.size() == LINES_KEPT) {
        lastLines.removeFirst();
      }
      lastLines.addLast(line);
    }
  }

  private void awaitOutput(Consumer<ChildNode> exited) {
    try {
      // The wait is bounded because a grandchild process may keep the pipe open.
      reader.join(TimeUnit.SECONDS.toMillis(1));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    exited.accept(this);
  }
}
