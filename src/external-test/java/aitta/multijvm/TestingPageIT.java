package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.Installed;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.ChildProcesses;
import aitta.testing.Packaged;
import aitta.testing.TestLimits;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tests that testing.md prints. {@link ContainersIT} runs its Compose file. */
@AcceptanceTest
@Tag("external")
class TestingPageIT {
  private static final Path PAGE = Path.of("src/site/markdown/testing.md");

  /** A block of code whose first line is a comment with the name of its file. */
  private static final Pattern FILE =
      Pattern.compile("(?ms)^```\\w+\n((?://|#) (\\S+)\n.*?)^```\n");

  /** JUnit's launcher is on the class path only at run time. */
  private static final String RUNNER =
      """
      import org.junit.platform.engine.discovery.DiscoverySelectors;
      import org.junit.platform.launcher.core.*;
      import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

      class Runner {
        public static void main(String[] arguments) {
          var request = LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass("CartTest"));
          var listener = new SummaryGeneratingListener();
          LauncherFactory.create().execute(request.build(), listener);
          listener.getSummary().getFailures().forEach(failure -> failure.getException().printStackTrace());
          System.out.println(listener.getSummary().getTestsSucceededCount() + " passed");
          System.out.println(ProcessHandle.current().children().count() + " nodes left");
          System.exit((int) listener.getSummary().getTotalFailureCount());
        }
      }
      """;

  @TempDir Path folder;

  /** Writes the page's files into a folder. */
  static void extract(Path folder) throws IOException {
    for (MatchResult file : FILE.matcher(Files.readString(PAGE)).results().toList()) {
      Files.writeString(folder.resolve(file.group(2)), file.group(1));
    }
  }

  @Test
  void junitTestsPassAndStopTheirNodes() throws Exception {
    extract(folder);
    Files.writeString(folder.resolve("Runner.java"), RUNNER);
    List<String> jars = new ArrayList<>(List.of(folder.toString()));
    jars.add(Packaged.JAR.resolveSibling("aitta-client.jar").toString());
    for (String jar : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (jar.matches(".*/(junit|opentest4j|apiguardian|jackson|slf4j-api)[^/]*\\.jar")) {
        jars.add(jar);
      }
    }
    Class<?> launcher = Class.forName("org.junit.platform.launcher.Launcher");
    jars.add(
        Path.of(launcher.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
    String classPath = String.join(File.pathSeparator, jars);
    String[] options = {
      "-proc:none", "-cp", classPath, folder + "/Runner.java", folder + "/CartTest.java"
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options)).isZero();

    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    assertThat(run(java, "-XX:TieredStopAtLevel=1", "-cp", classPath, "Runner"))
        .containsSubsequence("2 passed", "\n0 nodes left");
  }

  @Test
  void pytestTestsPass() throws Exception {
    Installed.requireFile(Path.of("/usr/lib/python3/dist-packages/pytest"), "python3-pytest");
    extract(folder);
    assertThat(run("/usr/bin/python3", "-B", "-m", "pytest", "--basetemp=nodes"))
        .contains("2 passed");
  }

  /** Runs a command that finds the program and the Python client under test. */
  private String run(String... command) throws Exception {
    Path output = folder.resolve("output");
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    builder
        .environment()
        .put("PATH", Packaged.JAR.getParent() + File.pathSeparator + System.getenv("PATH"));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder
        .environment()
        .put("PYTHONPATH", Path.of("src/clients/python").toAbsolutePath().toString());
    Process process =
        ChildProcesses.start(builder.redirectErrorStream(true).redirectOutput(output.toFile()));
    try {
      boolean hasExited = process.waitFor(TestLimits.NODE_START.toSeconds(), TimeUnit.SECONDS);
      assertThat(hasExited && process.exitValue() == 0).as(Files.readString(output)).isTrue();
      return Files.readString(output);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
