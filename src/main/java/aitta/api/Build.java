package aitta.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/**
 * Identifies a build of Aitta, as nodes and the command line report it.
 *
 * @param version the release, such as {@code 1.0.0}
 * @param commit the abbreviated Git commit of the sources. It ends with {@code -dirty} if they had
 *     uncommitted changes, and is {@code unknown} if they were not in a Git repository.
 */
public record Build(String version, String commit) {
  private static final String UNKNOWN = "unknown";

  /** The build that this process runs. Both parts are unknown unless Maven built the classes. */
  public static final Build CURRENT = read();

  private static Build read() {
    Properties build = new Properties();
    try (InputStream file = Build.class.getResourceAsStream("/aitta/build.properties")) {
      if (file != null) {
        build.load(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read aitta/build.properties from the jar", e);
    }
    return new Build(build.getProperty("version", UNKNOWN), build.getProperty("commit", UNKNOWN));
  }

  /** Returns a text such as "Aitta 1.0.0 (commit 0123456789ab)". */
  @Override
  public String toString() {
    return "Aitta " + version + " (commit " + commit + ")";
  }
}
