import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Installs the jars, the launcher script and the class archive. Run {@code java Launcher.java
 * STAGING TARGET} from the root of the source tree, after Maven has written the jars to STAGING.
 *
 * <p>Nodes may be running from TARGET, and a JVM crashes if its jar is rewritten. This program
 * therefore replaces a file only by renaming another one over it, and only if the contents differ.
 * An unchanged jar also keeps its class archive valid.
 */
class Launcher {
  private static final String JAVA_HOME = System.getProperty("java.home");

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path staging = Path.of(arguments[0]);
    Path target = Path.of(arguments[1]);
    writeScript(staging.resolve("aitta"));
    for (String name : List.of("aitta.jar", "aitta-client.jar", "aitta")) {
      install(staging.resolve(name), target.resolve(name));
    }
    if (!hasValidClassArchive(target)) {
      createClassArchive(target);
    }
  }

  /** Writes {@code aitta.sh} with the options from {@code conf/jvm.options}. */
  private static void writeScript(Path file) throws IOException {
    String options =
        Files.readAllLines(Path.of("conf", "jvm.options")).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .collect(Collectors.joining(" "));
    String script = Files.readString(Path.of("src", "launcher", "aitta.sh"));
    Files.writeString(file, script.replace("@jvm.options@", options));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private static void install(Path built, Path file) throws IOException {
    if (!Files.exists(file) || Files.mismatch(built, file) >= 0) {
      Path next = file.resolveSibling(file.getFileName() + ".new");
      Files.copy(built, next, StandardCopyOption.REPLACE_EXISTING);
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  /** Asks the JVM, which refuses an archive that was made for another JVM or another jar. */
  private static boolean hasValidClassArchive(Path target)
      throws IOException, InterruptedException {
    Path java = Path.of(JAVA_HOME, "bin", "java");
    Path maker = target.resolve("aitta.jvm");
    ProcessBuilder check =
        new ProcessBuilder(
                java.toString(),
                "-Xshare:on",
                "-XX:SharedArchiveFile=" + target.resolve("aitta.jsa"),
                "-cp",
                target.resolve("aitta.jar").toString(),
                "-version")
            .redirectErrorStream(true)
            .redirectOutput(Redirect.DISCARD);
    return Files.exists(maker) && Files.isSameFile(maker, java) && check.start().waitFor() == 0;
  }

  private static void createClassArchive(Path target) throws IOException, InterruptedException {
    System.out.println("Building a class archive for faster starts. This can take a few minutes.");
    ProcessBuilder archive =
        new ProcessBuilder(target.resolve("aitta").toString(), "class-archive")
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.INHERIT);
    archive.environment().put("JAVA_HOME", JAVA_HOME);
    archive.environment().remove("JAVA_OPTS");
    if (archive.start().waitFor() != 0) {
      System.err.println("Could not build the class archive. Aitta works, but starts more slowly.");
    }
  }
}
