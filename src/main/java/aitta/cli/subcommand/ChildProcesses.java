package aitta.cli.subcommand;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs child processes serially, and keeps the current one from outliving this JVM. When the JVM
 * shuts down, for example on SIGTERM, the child and its descendants get time to finish, then
 * SIGTERM, and then SIGKILL. This class is thread-safe.
 */
public final class ChildProcesses implements AutoCloseable {
  /** How long processes have to exit after a signal. */
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(2);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Duration finishTimeout;
  private final Thread hook = new Thread(this::stop, "stop-children");
  private @Nullable Process current;
  private boolean isStopping;
  private volatile boolean hasSignalled;

  /**
   * Registers the shutdown hook, which {@link #close} removes.
   *
   * @param finishTimeout how long the current child may continue undisturbed
   */
  public ChildProcesses(Duration finishTimeout) {
    this.finishTimeout = finishTimeout;
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /**
   * Runs a process until it exits.
   *
   * @param started called once the process is running, for example to write its input
   * @return the exit code, or -1 if the shutdown kept the process from starting or finishing
   */
  public int run(ProcessBuilder builder, Consumer<Process> started)
      throws IOException, InterruptedException {
    Process process;
    synchronized (this) {
      if (isStopping) {
        return -1;
      }
      process = builder.start();
      current = process;
    }
    started.accept(process);
    int code = process.waitFor();
    return hasSignalled ? -1 : code; // A process may exit with 0 on SIGTERM, with its work undone.
  }

  /** Stops the current child and its descendants, and starts no further child. */
  void stop() {
    Set<ProcessHandle> family = new LinkedHashSet<>();
    synchronized (this) {
      isStopping = true;
      if (current != null) {
        family.add(current.toHandle());
      }
    }
    await(family, finishTimeout, process -> {});
    hasSignalled = !family.isEmpty();
    family.forEach(ProcessHandle::destroy);
    await(family, EXIT_TIMEOUT, process -> {});
    await(family, EXIT_TIMEOUT, ProcessHandle::destroyForcibly);
  }

  /**
   * Waits until all processes have exited, and applies an action to the remaining ones at each
   * check. Descendants are added as they appear, because they cannot be found once their parent has
   * exited.
   */
  private static void await(
      Set<ProcessHandle> family, Duration timeout, Consumer<ProcessHandle> action) {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    while (true) {
      family.removeIf(process -> !process.isAlive());
      for (ProcessHandle process : List.copyOf(family)) {
        // The search reads all processes of the machine, so it starts only at the roots.
        if (process.parent().filter(family::contains).isEmpty()) {
          process.descendants().forEach(family::add);
        }
      }
      family.forEach(action);
      if (family.isEmpty() || System.nanoTime() - deadlineNanos >= 0) {
        return;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  @Override
  public void close() {
    removeHook(hook);
  }

  /** Removes a shutdown hook, unless it is already running. */
  public static void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      return; // The JVM is shutting down.
    }
  }
}
