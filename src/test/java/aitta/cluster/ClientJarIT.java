package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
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
          try (AittaClient client = AittaClient.of(args[0])) {
            Key key = Key.of(args[1], "rye");
            client.put(key, Value.text("twelve sacks"));
            System.out.println(client.get(key).single().orElseThrow().asText());
          }
        }
      }
      """;

  private final TestCluster cluster;
  @TempDir private Path folder;

  ClientJarIT(TestCluster cluster) {
    this.cluster = cluster;
  }

  @Test
  void programRunsWithOnlyTheClientJarAndJackson() throws IOException {
    Path jar = Path.of(System.getProperty("aitta.jar")).resolveSibling("aitta-client.jar");
    assertThat(jar).exists();
    List<String> path = new ArrayList<>(List.of(jar.toAbsolutePath().toString()));
    Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> entry.matches(".*jackson-(core|databind|annotations)-[0-9.]+\\.jar"))
        .forEach(path::add);
    assertThat(path).hasSize(4);
    String classPath = path.stream().collect(Collectors.joining(File.pathSeparator));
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
                    Paths.fresh("client-jar"))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile()));

    await().atMost(Duration.ofMinutes(2)).until(() -> !program.isAlive());
    assertThat(output).content().isEqualToIgnoringNewLines("twelve sacks");
  }
}
