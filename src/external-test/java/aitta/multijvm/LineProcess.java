package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cluster.ChildProcesses;
import aitta.testing.TestLimits;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** A child process that reports its progress as lines of output and exits when its input closes. */
final class LineProcess implements AutoCloseable {
  private final Process process;
  private final Writer input;
  private final Thread reading;
  private final Queue<String> lines = new ConcurrentLinkedQueue<>();

  /**
   * Starts the process.
   *
   * @param env environment variables to add to those of the test JVM
   */
  LineProcess(Map<String, String> env, List<String> command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().putAll(env);
    process = ChildProcesses.start(builder);
    input = process.outputWriter(StandardCharsets.UTF_8);
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    reading = new Thread(() -> output.lines().forEach(lines::add), command.toString());
    reading.setDaemon(true);
    reading.start();
  }

  void say(String text) throws IOException {
    input.write(text + "\n");
    input.flush();
  }

  /** Returns the lines printed so far that begin with {@code start}. */
  List<String> lines(String start) {
    return lines.stream().filter(text -> text.startsWith(start)).toList();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /**
   * Closes the process's input, waits for a successful exit, and returns the last line of output.
   */
  String end() throws Exception {
    input.close();
    assertThat(process.waitFor(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS))
        .as("%s ends", reading.getName())
        .isTrue();
    reading.join();
    assertThat(process.exitValue()).as("%s: exit code", reading.getName()).isZero();
    List<String> all = lines("");
    return all.get(all.size() - 1);
  }

  @Override
  public void close() {
    // Unlike Process.destroy(), this leaves the output open for the reader thread.
    process.toHandle().destroy();
  }
}
