package aitta.cluster;

import aitta.Installed;
import aitta.testing.TestLimits;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs commands from the documentation as if a user had pasted them into an interactive shell, and
 * stops at the first failure. Interactive shells parse text differently from scripts; for example,
 * zsh on macOS does not recognize comments.
 */
public final class PastedBlock {
  /**
   * The shells in which the documentation's commands must work. They are started without the
   * current user's startup files.
   */
  public enum Shell {
    BASH("bash", "--norc", "--noprofile", "-i"),
    ZSH("zsh", "-f", "-i");

    private final List<String> command;

    Shell(String... command) {
      this.command = List.of(command);
    }
  }

  private final Process process;
  private final Path output;
  private final Path complaints;
  private final String commands;

  private PastedBlock(Process process, Path output, Path complaints, String commands) {
    this.process = process;
    this.output = output;
    this.complaints = complaints;
    this.commands = commands;
  }

  /**
   * Starts the commands in a new shell.
   *
   * @param folder the shell's working directory
   * @param environment variables to add to the test's environment, from which {@code AITTA_*} is
   *     removed
   */
  public static PastedBlock start(
      Shell shell, Path folder, Map<String, String> environment, String commands)
      throws IOException {
    return start(List.of(), shell, folder, environment, commands);
  }

  /**
   * Starts the commands in a new shell on another host (a network namespace).
   *
   * @param where the command prefix that runs a program on that host
   */
  public static PastedBlock start(
      List<String> where,
      Shell shell,
      Path folder,
      Map<String, String> environment,
      String commands)
      throws IOException {
    Installed.requireProgram(shell.command.get(0), shell.command.get(0));
    if (commands.contains("curl ")) {
      Installed.requireProgram("curl", "curl");
    }
    Path input =
        Files.writeString(Files.createTempFile(folder, "block", ".in"), "set -e\n" + commands);
    Path output = Files.createTempFile(folder, "block", ".out");
    Path complaints = Files.createTempFile(folder, "block", ".err");
    ProcessBuilder builder =
        new ProcessBuilder(Stream.of(where, shell.command).flatMap(List::stream).toList())
            .directory(folder.toFile())
            .redirectInput(input.toFile())
            .redirectOutput(output.toFile())
            .redirectError(complaints.toFile());
    Map<String, String> variables = builder.environment();
    variables.keySet().removeIf(name -> name.startsWith("AITTA_"));
    String java = Path.of(System.getProperty("java.home"), "bin").toString();
    variables.put("PATH", java + File.pathSeparator + variables.get("PATH"));
    variables.put("HOME", folder.toString()); // Keep the commands out of the user's shell history.
    variables.putAll(environment);
    return new PastedBlock(ChildProcesses.start(builder), output, complaints, commands);
  }

  public boolean isRunning() {
    return process.isAlive();
  }

  /** Returns the commands' standard output so far, without the shell's prompts. */
  public String output() {
    try {
      return Files.readString(output).replace("\r", "").strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Waits for all commands to finish.
   *
   * @return the exit code of the first command that failed, 0 if none did, or -1 on timeout
   */
  public int await() throws InterruptedException {
    return process.waitFor(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS)
        ? process.exitValue()
        : -1;
  }

  /** Stops the running command with SIGTERM and waits for the shell to exit. */
  public void end() throws InterruptedException {
    process.children().forEach(ProcessHandle::destroy);
    if (!process.waitFor(30, TimeUnit.SECONDS)) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  @Override
  public String toString() {
    try {
      return commands + "printed\n" + output() + "\n" + Files.readString(complaints);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
