package aitta.cli;

import aitta.cli.local.ChildJvm;
import aitta.cli.option.ExitCodes;
import aitta.cli.subcommand.ChildProcesses;
import aitta.cli.subcommand.Subcommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.io.file.PathUtils;
import picocli.CommandLine.Command;

/**
 * {@code aitta class-archive}: creates a class data sharing (CDS) archive that speeds up JVM
 * startup.
 *
 * <p>The archive is stored next to the jar, together with a symbolic link to the Java executable
 * that created it. The launcher script uses both from then on.
 */
@Command(
    name = "class-archive",
    description = {
      "Create a JVM class archive that halves startup time.",
      "The archive is built for the Java that runs this command, which the launcher then uses."
          + " Set JAVA_HOME to choose another. The archive also contains JIT profiles from half a"
          + " minute under load."
    })
final class ClassArchiveCommand extends Subcommand {
  private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path jar = ChildJvm.thisJar().toAbsolutePath();
    Path work = Files.createTempDirectory("aitta");
    try {
      Path classes = work.resolve("classes");
      Path aotCache = work.resolve("learned");
      if (!createCdsArchive(jar, work, classes) || !createAotCache(jar, work, aotCache)) {
        List<String> outputLines = Files.readAllLines(work.resolve("said"));
        outputLines
            .subList(Math.max(0, outputLines.size() - 5), outputLines.size())
            .forEach(error()::println);
        error()
            .println(
                "aitta: " + JAVA + " failed to create the class archive; see its output above");
        return ExitCodes.FAILED;
      }
      replace(siblingOfJar(jar, ".jsa"), classes);
      replace(siblingOfJar(jar, ".aot"), aotCache);
      Path link = Files.createSymbolicLink(work.resolve("jvm"), JAVA);
      replace(siblingOfJar(jar, ".jvm"), link);
    } finally {
      PathUtils.deleteDirectory(work);
    }
    spec.commandLine().getOut().println("Created the class archive for " + JAVA);
    return ExitCodes.OK;
  }

  private PrintWriter error() {
    return spec.commandLine().getErr();
  }

  private static Path siblingOfJar(Path jar, String ending) {
    return jar.resolveSibling(jar.getFileName().toString().replaceFirst("\\.jar$", "") + ending);
  }

  /**
   * Replaces a file by renaming a complete copy over it, so that a node that starts meanwhile never
   * reads a partial file.
   */
  private static void replace(Path file, Path with) throws IOException {
    Path next = file.resolveSibling(file.getFileName() + ".new");
    Files.copy(with, next, StandardCopyOption.REPLACE_EXISTING, LinkOption.NOFOLLOW_LINKS);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** The JIT profiles in an ahead-of-time (AOT) cache speed up nodes, but not short subcommands. */
  private static boolean createAotCache(Path jar, Path work, Path made)
      throws IOException, InterruptedException {
    return run(
        work,
        List.of("-XX:+UseSerialGC", "-Xmx512m", "-XX:AOTCacheOutput=" + made, "-cp", "" + jar),
        List.of(TrainingRun.class.getName(), work.toString(), "load"));
  }

  private static boolean createCdsArchive(Path jar, Path work, Path made)
      throws IOException, InterruptedException {
    String list = work.resolve("list").toString();
    List<String> jvm = List.of("-XX:TieredStopAtLevel=1", "-cp", jar.toString());
    List<String> trainingRun = List.of(TrainingRun.class.getName(), work.toString());
    return run(work, and(jvm, "-XX:DumpLoadedClassList=" + list), trainingRun)
        && run(
            work,
            and(jvm, "-Xshare:dump", "-XX:SharedClassListFile=" + list),
            List.of("-XX:SharedArchiveFile=" + made));
  }

  private static List<String> and(List<String> some, String... more) {
    return Stream.concat(some.stream(), Stream.of(more)).toList();
  }

  private static boolean run(Path work, List<String> options, List<String> words)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(JAVA.toString()));
    command.addAll(options);
    command.addAll(words);
    ProcessBuilder jvm =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(work.resolve("said").toFile()));
    // The user's token and certificates are meant for another cluster than that of the training
    // run.
    jvm.environment().keySet().removeIf(name -> name.startsWith("AITTA_"));
    try (ChildProcesses children = new ChildProcesses(Duration.ZERO)) {
      return children.run(jvm, process -> {}) == 0;
    }
  }
}
