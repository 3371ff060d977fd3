package aitta.cluster;

import aitta.Installed;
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
 * Commands pasted into an interactive shell, which ends at the first that fails. Interactive shells
 * read the same text in another way than scripts do: a Mac's zsh knows no comments, for one.
 */
final class PastedBlock {
  /** The shells of readers, without the settings of whoever runs the tests. */
  enum Shell {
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
   * @param folder in which the shell stands
   * @param environment beside that of the test, of which the variables of Aitta are left out
   */
  static PastedBlock start(
      Shell shell, Path folder, Map<String, String> environment, String commands)
      throws IOException {
    return start(List.of(), shell, folder, environment, commands);
  }

  /**
   * The same on another host.
   *
   * @param where what to put before a command so that it runs there
   */
  static PastedBlock start(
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
    variables.put("HOME", folder.toString()); // not a line in the history of whoever runs the tests
    variables.putAll(environment);
    return new PastedBlock(Children.start(builder), output, complaints, commands);
  }

  boolean isRunning() {
    return process.isAlive();
  }

  /** What the commands have printed by now, without the shell's own words. */
  String output() {
    try {
      return Files.readString(output).replace("\r", "").strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Waits until all commands have ended.
   *
   * @return the code of the first that failed, or 0
   */
  int await() throws InterruptedException {
    return process.waitFor(2, TimeUnit.MINUTES) ? process.exitValue() : -1;
  }

  /** Ends the command that runs, by SIGTERM, and waits for the shell. */
  void end() throws InterruptedException {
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
