package aitta.cluster;

import aitta.testing.TestLimits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Tracks the child processes that tests start, and kills them when the test JVM exits. */
public final class ChildProcesses {
  private static final Set<Process> LIVE = ConcurrentHashMap.newKeySet();

  private static final Set<Runnable> SHUTDOWN_ACTIONS = ConcurrentHashMap.newKeySet();

  private static boolean closed;

  static {
    Runtime.getRuntime().addShutdownHook(new Thread(ChildProcesses::killAll, "end-children"));
  }

  private ChildProcesses() {}

  private static void killAll() {
    LIVE.forEach(Process::destroyForcibly);
    try {
      SHUTDOWN_ACTIONS.forEach(Runnable::run);
    } finally {
      close();
    }
  }

  /** Kills the processes that tests have started during the shutdown, and refuses further ones. */
  private static synchronized void close() {
    closed = true;
    LIVE.forEach(Process::destroyForcibly);
  }

  /**
   * Registers a cleanup action that runs at JVM shutdown, after the child processes have been
   * killed.
   */
  static void onShutdown(Runnable action) {
    SHUTDOWN_ACTIONS.add(action);
  }

  public static synchronized Process start(ProcessBuilder builder) throws IOException {
    if (closed) {
      throw new IOException("The test JVM is shutting down, so nothing would stop this process.");
    }
    Process process = builder.start();
    LIVE.add(process);
    process.onExit().thenAccept(LIVE::remove);
    return process;
  }

  /**
   * Runs an operating system command to completion and returns its output.
   *
   * @throws IOException if the command cannot be started, hangs, or exits with a non-zero code; the
   *     message contains the command's output
   */
  public static String run(List<String> command) throws IOException {
    Path output = Files.createTempFile("aitta-command", ".out");
    try {
      Process process =
          start(
              new ProcessBuilder(command)
                  .redirectErrorStream(true)
                  .redirectOutput(output.toFile()));
      boolean ended = process.waitFor(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS);
      String printed = Files.readString(output, StandardCharsets.UTF_8);
      if (!ended) {
        process.destroyForcibly();
        throw new IOException(String.join(" ", command) + " did not exit: " + printed);
      }
      if (process.exitValue() != 0) {
        throw new IOException(String.join(" ", command) + " failed: " + printed.trim());
      }
      return printed;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(
          "the test was interrupted while it ran " + String.join(" ", command), e);
    } finally {
      Files.delete(output);
    }
  }
}
