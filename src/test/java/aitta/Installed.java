package aitta;

import static org.assertj.core.api.Assertions.fail;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Checks for the software that tests with the tag {@code external} need. Missing software fails the
 * test with a message that says what to install.
 */
public final class Installed {
  private Installed() {}

  /** Fails unless {@code program} is on the {@code PATH}. */
  public static void requireProgram(String program, String debianPackage) {
    if (!isOnPath(program)) {
      failWithout(program + " on the PATH", debianPackage);
    }
  }

  /** Fails unless {@code program}, whose Debian package is too old, is on the {@code PATH}. */
  public static void requireRecentProgram(String program) {
    if (!isOnPath(program)) {
      fail("This test needs a recent %s on the PATH. Install it, or run .ci/run.", program);
    }
  }

  private static boolean isOnPath(String program) {
    return Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }

  /** Fails unless the file or folder exists. */
  public static void requireFile(Path file, String debianPackage) {
    if (!Files.exists(file)) {
      failWithout(file.toString(), debianPackage);
    }
  }

  /** Fails unless Node.js is installed and the package is in {@code node_modules}. */
  public static void requireNpmPackage(String name) {
    requireProgram("node", "npm");
    if (!Files.exists(Path.of("node_modules", name))) {
      fail("This test needs the npm package %s in node_modules. Run .ci/run to install it.", name);
    }
  }

  private static void failWithout(String missing, String debianPackage) {
    fail(
        "This test needs %s. On Debian, run `apt-get install %s` or .ci/run to install it.",
        missing, debianPackage);
  }
}
