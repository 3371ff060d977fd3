package aitta.cli;

import aitta.cli.local.ChildJvm;
import aitta.cli.option.ExitCodes;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/**
 * {@code aitta class-archive}: puts beside the jar what the JVM needs for a quick start, and a link
 * to the Java that it is for, which the launcher uses from then on.
 */
@Command(
    name = "class-archive",
    description = {
      "Make an archive of all classes, with which nodes and verbs start in half the time.",
      "It is for the Java of JAVA_HOME, or else for the newest one here, which is used from then",
      "on. From Java 25 on it also has what the compiler learns in half a minute under load."
    })
final class ClassArchiveCommand extends Verb {
  /** First Java that archives what its compilers have learned, too. Only nodes gain by that. */
  private static final int LEARNS = 25;

  /** Where Linux distributions install them. */
  private static final Path INSTALLED = Path.of("/usr/lib/jvm");

  private record Java(Path home, int version) {
    String command() {
      return home.resolve("bin").resolve("java").toString();
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path jar = ChildJvm.thisJar().toAbsolutePath();
    Java java = chosen();
    Path work = Files.createTempDirectory("aitta");
    try {
      Path classes = work.resolve("classes");
      Path learned = work.resolve("learned");
      boolean made = list(java, jar, work, classes);
      if (!made || java.version() >= LEARNS && !learn(java, jar, work, learned)) {
        List<String> said = Files.readAllLines(work.resolve("said"));
        said.subList(Math.max(0, said.size() - 5), said.size()).forEach(error()::println);
        error().println("aitta: " + java.command() + " has made no archive");
        return ExitCodes.FAILED;
      }
      Files.deleteIfExists(beside(jar, ".aot"));
      replace(beside(jar, ".jsa"), classes);
      if (Files.exists(learned)) {
        replace(beside(jar, ".aot"), learned);
      }
      Path link = Files.createSymbolicLink(work.resolve("jvm"), Path.of(java.command()));
      replace(beside(jar, ".jvm"), link);
    } finally {
      delete(work);
    }
    spec.commandLine().getOut().println("Starts will be quick with " + java.command());
    return ExitCodes.OK;
  }

  private PrintWriter error() {
    return spec.commandLine().getErr();
  }

  private static Path beside(Path jar, String ending) {
    return jar.resolveSibling(jar.getFileName().toString().replaceFirst("\\.jar$", "") + ending);
  }

  /** Replaces a file at once: nodes may start at any moment. */
  private static void replace(Path file, Path with) throws IOException {
    Path next = file.resolveSibling(file.getFileName() + ".new");
    Files.copy(with, next, StandardCopyOption.REPLACE_EXISTING, LinkOption.NOFOLLOW_LINKS);
    Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Finds the newest Java, if a newer one than that of this process is worth it. */
  private static Java chosen() throws IOException {
    Java newest = new Java(Path.of(System.getProperty("java.home")), Runtime.version().feature());
    String asked = System.getenv("JAVA_HOME");
    if (asked != null && !asked.isEmpty() || !Files.isDirectory(INSTALLED)) {
      return newest;
    }
    try (DirectoryStream<Path> homes = Files.newDirectoryStream(INSTALLED)) {
      for (Path home : homes) {
        int version = version(home);
        if (version >= LEARNS && version > newest.version()) {
          newest = new Java(home, version);
        }
      }
    }
    return newest;
  }

  /** Reads the version of an installation; 0 if it is none. */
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

  private static boolean learn(Java java, Path jar, Path work, Path made)
      throws IOException, InterruptedException {
    return run(
        java,
        work,
        List.of("-XX:+UseSerialGC", "-Xmx512m", "-XX:AOTCacheOutput=" + made, "-cp", "" + jar),
        List.of(Rehearsal.class.getName(), work.toString(), "load"));
  }

  private static boolean list(Java java, Path jar, Path work, Path made)
      throws IOException, InterruptedException {
    String list = work.resolve("list").toString();
    List<String> jvm = List.of("-XX:TieredStopAtLevel=1", "-cp", jar.toString());
    List<String> rehearsal = List.of(Rehearsal.class.getName(), work.toString());
    return run(java, work, and(jvm, "-XX:DumpLoadedClassList=" + list), rehearsal)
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
    return new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(work.resolve("said").toFile()))
            .start()
            .waitFor()
        == 0;
  }
}
