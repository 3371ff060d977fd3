package aitta.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files that the build has packaged, which integration tests run. */
public final class Packaged {
  public static final Path JAR =
      Path.of(System.getProperty("aitta.jar", "target/aitta.jar")).toAbsolutePath();

  /** The shell script that starts {@link #JAR}. */
  public static final Path LAUNCHER = JAR.resolveSibling("aitta");

  private Packaged() {}

  /** Reads a program's output, without the line in which the JVM repeats JAVA_TOOL_OPTIONS. */
  public static String readOutput(Path file) throws IOException {
    return Files.readString(file).replaceAll("(?m)^(NOTE: )?Picked up \\w+_OPTIONS: .*\n", "");
  }
}
