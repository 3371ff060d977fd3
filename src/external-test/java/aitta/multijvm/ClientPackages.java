package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.Installed;
import aitta.cluster.PastedBlock;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Installs the Python and JavaScript clients into an application's folder, without a network. */
final class ClientPackages {
  private static final Path DEBIAN_PACKAGES = Path.of("/usr/lib/python3/dist-packages");

  private ClientPackages() {}

  /** Installs the packages {@code python} and {@code javascript} of the folder {@code clients}. */
  static void install(Path clients, Path application) throws IOException, InterruptedException {
    Installed.requireProgram("npm", "npm");
    Installed.requireFile(DEBIAN_PACKAGES.resolve("pip"), "python3-pip");
    Installed.requireFile(DEBIAN_PACKAGES.resolve("flit_core"), "flit");
    Installed.requireFile(DEBIAN_PACKAGES.resolve("urllib3"), "python3-urllib3");
    run(
        application,
        """
        python3 -m pip install --no-index --no-deps --no-build-isolation --target "$PYTHONPATH" '%1$s/python'
        npm install --offline --no-audit --prefix . --install-links '%1$s/javascript'
        python3 -c 'import aitta'
        node --input-type=module --eval 'import "aitta"'
        """
            .formatted(clients.toAbsolutePath()));
  }

  /** Lets {@code npx tsc} find the project's TypeScript compiler. */
  static void addTypeScript(Path application) throws IOException {
    Installed.requireNpmPackage("typescript");
    Path programs = Files.createDirectories(application.resolve("node_modules/.bin"));
    Path compiler = Path.of("node_modules/typescript/bin/tsc").toAbsolutePath();
    Files.write(
        programs.resolve("tsc"), List.of("#!/bin/sh", "exec node '" + compiler + "' \"$@\""));
    assertThat(programs.resolve("tsc").toFile().setExecutable(true)).isTrue();
  }

  /** Returns the variables with which the application's programs find the packages. */
  static Map<String, String> environment(Path application) {
    return Map.of(
        "PYTHONPATH",
        application.resolve("site-packages").toString(),
        "PYTHONDONTWRITEBYTECODE",
        "1",
        // Only Debian's Python finds Debian's packages.
        "PATH",
        "/usr/bin" + File.pathSeparator + System.getenv("PATH"));
  }

  /** Runs commands that must succeed, and returns their output. */
  static String run(Path application, String commands) throws IOException, InterruptedException {
    PastedBlock pasted =
        PastedBlock.start(
            PastedBlock.Shell.BASH, application, environment(application), commands + "\n");
    try {
      assertThat(pasted.await()).as("%s", pasted).isZero();
      return pasted.output();
    } finally {
      pasted.end();
    }
  }
}
