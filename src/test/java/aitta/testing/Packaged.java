package aitta.testing;

import java.nio.file.Path;

/** The files that the build has packaged, which integration tests run. */
public final class Packaged {
  public static final Path JAR =
      Path.of(System.getProperty("aitta.jar", "target/aitta.jar")).toAbsolutePath();

  /** The shell script that starts {@link #JAR}. */
  public static final Path LAUNCHER = JAR.resolveSibling("aitta");

  private Packaged() {}
}
