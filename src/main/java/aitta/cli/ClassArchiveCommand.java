package aitta.cli;

import aitta.cli.local.ChildJvm;
import aitta.cli.option.ExitCodes;
import aitta.cli.subcommand.ChildProcesses;
import aitta.cli.subcommand.Subcommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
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
      "The archive is built for the Java in JAVA_HOME or, if that is unset, for the"
          + " newest installed Java, which the launcher then uses. With Java 25 or later, it"
          + " also contains JIT profiles from half a minute under load."
    })
final class ClassArchiveCommand extends Subcommand {
  /**
   * The first Java version whose ahead-of-time (AOT) cache also stores JIT profiles. The profiles
   * speed up long-running nodes, but not short client subcommands.
   */
  private static final int FIRST_AOT_VERSION = 25;

  /** The directory in which Linux distributions install Java runtimes. */
  private static final Path JVM_DIRECTORY = Path.of("/usr/lib/jvm");

  private record Java(Path home, int version) {
    String command() {
      return home.resolve("bin").resolve("java").toString();
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path jar = ChildJvm.thisJar().toAbsolutePath();
    Java java = chooseJava();
    Path work = Files.createTempDirectory("aitta");
    try {
      Path classes = work.resolve("classes");
      Path aotCache = work.resolve("learned");
      boolean made = list(java, jar, work, classes);
      if (!made
          || java.version() >= FIRST_AOT_VERSION && !createAotCache(java, jar, work, aotCache)) {
        List<String> outputLines = Files.readAllLines(work.resolve("said"));
        outputLines
            .subList(Math.max(0, outputLines.size() - 5), outputLines.size())
            .forEach(error()::println);
        error()
            .println(
                "aitta: "
                    + java.command()
                    + " failed to create the class archive; see its output above");
        return ExitCodes.FAILED;
      }
      Files.deleteIfExists(siblingOfJar(jar, ".aot"));
      replace(siblingOfJar(jar, ".jsa"), classes);
      if (Files.exists(aotCache)) {
        replace(siblingOfJar(jar, ".aot"), aotCache);
      }
      Path link = Files.createSymbolicLink(work.resolve("jvm"), Path.of(java.command()));
      replace(siblingOfJar(jar, ".jvm"), link);
    } finally {
      PathUtils.deleteDirectory(work);
    }
    spec.commandLine().getOut().println("Created the class archive for " + java.command());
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

  /**
   * Chooses the Java runtime for the archive. This is the current runtime, unless {@code JAVA_HOME}
   * is unset and a newer runtime with an AOT cache is installed.
   */
  private static Java chooseJava() throws IOException {
    Java newest = new Java(Path.of(System.getProperty("java.home")), Runtime.version().feature());
    String javaHome = System.getenv("JAVA_HOME");
    if (javaHome != null && !javaHome.isEmpty() || !Files.isDirectory(JVM_DIRECTORY)) {
      return newest;
    }
    try (DirectoryStream<Path> homes = Files.newDirectoryStream(JVM_DIRECTORY)) {
      for (Path home : homes) {
        int version = version(home);
        if (version >= FIRST_AOT_VERSION && version > newest.version()) {
          newest = new Java(home, version);
        }
      }
    }
    return newest;
  }

  /** Returns the major version of the Java installation in {@code home}, or 0 if there is none. */
  private static int version(Path home) throws IOException {
    Path release = home.resolve("release");
    if (!Files.isReadable(release) || !Files.isExecutable(home.resolve("bin").resolve("java"))) {
      return 0;
    }
    Properties properties = new Properties();
    try (InputStream in = Files.newInputStream(release)) {
      properties.load(in);
    }
    String version = properties.getProperty("JAVA_VERSION", "0").replace("\"", "");
    return Integer.parseInt(version.replaceFirst("\\D.*", ""));
  }

  private static boolean createAotCache(Java java, Path jar, Path work, Path made)
      throws IOException, InterruptedException {
    return run(
        java,
        work,
        List.of("-XX:+UseSerialGC", "-Xmx512m", "-XX:AOTCacheOutput=" + made, "-cp", "" + jar),
        List.of(TrainingRun.class.getName(), work.toString(), "load"));
  }

  private static boolean list(Java java, Path jar, Path work, Path made)
      throws IOException, InterruptedException {
    String list = work.resolve("list").toString();
    List<String> jvm = List.of("-XX:TieredStopAtLevel=1", "-cp", jar.toString());
    List<String> trainingRun = List.of(TrainingRun.class.getName(), work.toString());
    return run(java, work, and(jvm, "-XX:DumpLoadedClassList=" + list), trainingRun)
        && run(
            java,
            work,
            and(jvm, "-Xshare:dump", "-XX:SharedClassListFile=" + list),
            List.of("-XX:SharedArchiveFile=" + made));
  }

  private static List<String> and(List<String> some, String... more) {
    return Stream.concat(some.stream(), Stream.of(more)).toList();
  }

  private static boolean run(Java java, Path work, List<String> options, List<String> words)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(java.command()));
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
