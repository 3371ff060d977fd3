package aitta.server.persistence.state;

import aitta.testing.TestLimits;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A child JVM that runs a test's main class and can be killed. Its output is read line by line. */
final class KilledJvm implements AutoCloseable {
  private final Process process;
  private final BufferedReader output;

  private KilledJvm(Process process) {
    this.process = process;
    output = process.inputReader();
  }

  /**
   * Starts the process.
   *
   * @param before commands to put before {@code java}, such as unshare
   */
  static KilledJvm start(List<String> before, Class<?> main, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>(before);
    command.add(ProcessHandle.current().info().command().orElse("java"));
    command.addAll(
        List.of(
            "-Xmx128m",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path")));
    command.add(main.getName());
    command.addAll(List.of(arguments));
    return new KilledJvm(new ProcessBuilder(command).redirectErrorStream(true).start());
  }

  /** Returns the next line, or null at the end of the output. */
  String line() throws IOException {
    String line = output.readLine();
    // The JVM repeats variables such as JAVA_TOOL_OPTIONS.
    return line != null && line.contains("Picked up ") ? line() : line;
  }

  int exitCode() throws InterruptedException {
    if (!process.waitFor(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
      throw new IllegalStateException("the child process did not exit in time");
    }
    return process.exitValue();
  }

  /** Kills the process with SIGKILL and waits until it has ended. */
  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
