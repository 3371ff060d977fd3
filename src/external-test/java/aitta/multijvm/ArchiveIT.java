package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.Installed;
import aitta.ShellBlock;
import aitta.api.Build;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.FreeTestPorts;
import aitta.cluster.PastedBlock;
import aitta.cluster.PastedBlock.Shell;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.testing.Packaged;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the first part of installation.md as the user {@code nobody}: verifies and unpacks the
 * release archive, and runs a node from it. The test needs root to become that user.
 */
@AcceptanceTest
@Tag("external")
class ArchiveIT {
  private static final Path PAGE = Path.of("src/site/markdown/installation.md");
  private static final String NAME = "aitta-" + Build.CURRENT.version();
  private static final int NOBODY = 65534;

  /** Matches a Markdown link or image without a URL scheme, and captures its path. */
  private static final Pattern RELATIVE_LINK = Pattern.compile("\\]\\(([^):#]+)[)#]");

  private final int http = FreeTestPorts.free();
  private final Map<String, String> environment =
      Map.of(
          "AITTA_PORT", "" + FreeTestPorts.free(),
          "AITTA_HTTP_PORT", "" + http,
          "AITTA_URL", "http://127.0.0.1:" + http,
          "AITTA_RANGES", "16",
          "JAVA_OPTS", TestCluster.FAST_STARTUP_OPTIONS);

  @TempDir Path home;

  @Test
  void unprivilegedUserUnpacksTheArchiveAndRunsANode() throws Exception {
    Installed.requireProgram("setpriv", "util-linux");
    Files.setAttribute(home, "unix:uid", NOBODY);
    for (String name : List.of(NAME + ".tar.gz", NAME + ".tar.gz.sha256")) {
      Path built = Packaged.JAR.resolveSibling(name);
      assertThat(built).as("the archive; 'mvn -Pexternal,release verify' builds it").exists();
      Files.setAttribute(Files.copy(built, home.resolve(name)), "unix:uid", NOBODY);
    }
    check(block("sha256sum"));
    checkContents(home.resolve(NAME));
    checkRelativeLinks(home.resolve(NAME));
    // An installation is read-only for the node, and is called through a symbolic link.
    assertThat(run("chmod -R a-w %s; ln -s %1$s/bin/aitta link; ./link --version".formatted(NAME)))
        .startsWith(Build.CURRENT.toString());

    ClientPackages.install(
        home.resolve(NAME).resolve("client"), Files.createDirectory(home.resolve("application")));

    PastedBlock node = paste(block("bin/aitta node").commands());
    try {
      await("the node to start")
          .until(() -> !node.isRunning() || node.output().contains(": Ready"));
      assertThat(node.isRunning()).as("%s", node).isTrue();
      check(block("bin/aitta put"));
      assertThat(Files.getAttribute(home.resolve("data/node-1"), "unix:uid")).isEqualTo(NOBODY);
      checkBuildIsShown(node);
    } finally {
      node.end();
    }
  }

  private void checkContents(Path unpacked) throws Exception {
    assertThat(Pattern.compile("(?m)^\\| `([^`]+)`").matcher(Files.readString(PAGE)).results())
        .isNotEmpty()
        .allSatisfy(documented -> assertThat(unpacked.resolve(documented.group(1))).exists());
    assertThat(unpacked.resolve("lib").toFile().list())
        .containsExactlyInAnyOrder("aitta", "aitta.jar");
    assertThat(unpacked.resolve("licenses/pekko-actor_2.13/META-INF/NOTICE")).exists();
    for (String list : List.of("THIRD-PARTY.txt", "sbom.json")) {
      assertThat(unpacked.resolve(list))
          .content()
          .contains("rocksdbjni")
          .doesNotContain("junit-jupiter");
    }
    String pom =
        Files.readString(
            unpacked.resolve("client/aitta-client-" + Build.CURRENT.version() + ".pom"));
    assertThat(pom).doesNotContain("${");
    assertThat(Pattern.compile("<artifactId>(.*)<").matcher(pom).results())
        .extracting(artifact -> artifact.group(1))
        .containsExactlyInAnyOrder(
            "aitta-client",
            "jackson-databind",
            "jackson-datatype-jdk8",
            "jackson-datatype-jsr310",
            "slf4j-api",
            "jspecify");
    assertThat(run("source " + NAME + "/completion/aitta.bash; complete -p aitta")).contains("-F");
  }

  private static void checkRelativeLinks(Path unpacked) throws IOException {
    List<Path> pages;
    try (Stream<Path> files = Files.walk(unpacked)) {
      pages =
          files
              .filter(file -> file.toString().endsWith(".md"))
              .filter(file -> !file.startsWith(unpacked.resolve("licenses")))
              .toList();
    }
    assertThat(pages).contains(unpacked.resolve("README.md"), unpacked.resolve(PAGE));
    for (Path page : pages) {
      assertThat(RELATIVE_LINK.matcher(Files.readString(page)).results())
          .filteredOn(link -> !link.group(1).endsWith(".java"))
          .as("the links in %s, whose targets src/release/archive.xml must include", page)
          .allSatisfy(link -> assertThat(page.resolveSibling(link.group(1))).exists());
    }
  }

  private void checkBuildIsShown(PastedBlock node) {
    String version = Build.CURRENT.version();
    String commit = Build.CURRENT.commit();
    assertThat(node.output().lines()).first().asString().contains(Build.CURRENT.toString());
    assertThat(new TestClient("127.0.0.1", http).get("/metrics").text())
        .contains("aitta_build_info{commit=\"%s\",version=\"%s\"} 1".formatted(commit, version));
    await("the node to report its build")
        .untilAsserted(() ->
            assertThat(run("./link status -o raw"))
                .contains("\t" + version + "\t" + commit + "\t"));
  }

  private static ShellBlock block(String containing) throws IOException {
    return ShellBlock.of(PAGE).stream()
        .filter(block -> block.commands().contains(containing))
        .findFirst()
        .orElseThrow();
  }

  private void check(ShellBlock block) throws Exception {
    assertThat(run(block.commands())).isEqualTo(block.expectedOutput().strip());
  }

  private String run(String commands) throws Exception {
    PastedBlock block = paste(commands);
    assertThat(block.await()).as("%s", block).isZero();
    return block.output();
  }

  private PastedBlock paste(String commands) throws IOException {
    List<String> asNobody =
        List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups");
    return PastedBlock.start(asNobody, Shell.BASH, home, environment, commands);
  }
}
