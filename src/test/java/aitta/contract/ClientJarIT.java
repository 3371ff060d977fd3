package aitta.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.ChildProcesses;
import aitta.cluster.Paths;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestCluster;
import aitta.testing.Packaged;
import aitta.testing.TestLimits;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Shows that an application needs only the client jar and Jackson on its class path. */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class ClientJarIT {
  private static final String PROGRAM =
      """
      import aitta.client.AittaClient;
      import aitta.client.Value;
      import aitta.core.model.Key;

      class Program {
        public static void main(String[] args) {
          var limit = java.time.Duration.parse(args[2]);
          try (AittaClient client = AittaClient.builder().node(args[0])
              .deadline(limit).connectTimeout(limit).networkAllowance(limit).build()) {
            Key key = Key.of(args[1], "rye");
            client.put(key, Value.text("twelve sacks"));
            System.out.println(client.get(key).single().orElseThrow().asText());
          }
        }
      }
      """;

  private final Path jar = Packaged.JAR.resolveSibling("aitta-client.jar").toAbsolutePath();
  private final TestCluster cluster;
  @TempDir private Path folder;

  ClientJarIT(TestCluster cluster) {
    this.cluster = cluster;
  }

  /** Returns the class path of the three jars that jackson-databind brings. */
  private static String jackson() {
    return jars("jackson-(core|databind|annotations)", 3);
  }

  private static String jars(String names, int count) {
    List<String> jars =
        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> entry.matches(".*/" + names + "-[0-9.]+\\.jar"))
            .toList();
    assertThat(jars).hasSize(count);
    return String.join(File.pathSeparator, jars);
  }

  /**
   * A program loads only some of the classes, so this test checks the references of all of them.
   */
  @Test
  void everyClassThatTheClientRefersToIsInItsJarOrItsDependencies() {
    assertThat(jar).exists();
    String declared = jackson() + File.pathSeparator + jars("jspecify", 1);
    StringWriter missing = new StringWriter();
    PrintWriter out = new PrintWriter(missing, true);
    ToolProvider.findFirst("jdeps")
        .orElseThrow()
        .run(out, out, "--missing-deps", "--multi-release", "17", "-cp", declared, "" + jar);
    assertThat(missing.toString()).isBlank();
  }

  @Test
  void programRunsWithOnlyTheClientJarAndJackson() throws IOException {
    String classPath = jar + File.pathSeparator + jackson();
    Path source = Files.writeString(folder.resolve("Program.java"), PROGRAM);
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();

    Path output = folder.resolve("output");
    Process program =
        ChildProcesses.start(
            new ProcessBuilder(
                    java,
                    "-cp",
                    classPath,
                    source.toString(),
                    cluster.nodes().get(0).url(),
                    Paths.fresh("client-jar"),
                    TestLimits.WAIT.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile()));

    await().until(() -> !program.isAlive());
    assertThat(Packaged.readOutput(output)).isEqualToIgnoringNewLines("twelve sacks");
  }
}
