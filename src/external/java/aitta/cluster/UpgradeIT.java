package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.Installed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a rolling upgrade and a rolling downgrade, during which two versions run side by side. */
@AcceptanceTest
@Tag("endurance") // The test builds the older version from source.
@Tag("external")
class UpgradeIT {
  /** A commit with the formats of release 1.0.0, which every later 1.x release must support. */
  private static final String FIRST_RELEASE = "88bfa7a1cf0a75ce7abd955d7d729d6aff0eae5f";

  private static final int NODES = 3;

  /** One worker writes to each of these buckets. */
  private static final List<String> BUCKETS = List.of("eventual", "strong");

  @TempDir Path folder;

  @Test
  void rollingUpgradeAndDowngradeUnderLoadLoseNoWrites() throws Exception {
    Installed.requireProgram("git", "git");
    assertThat(isInHistory())
        .withFailMessage(
            "This test builds commit %s. Run it in a full clone of the repository.", FIRST_RELEASE)
        .isTrue();
    Path newer = Path.of(System.getProperty("aitta.jar", "target/aitta.jar")).toAbsolutePath();
    Path older = build(folder.resolve("older"));
    Path program = Files.copy(older, folder.resolve("program"));
    AtomicBoolean stopped = new AtomicBoolean();
    try (TestCluster cluster = TestCluster.of("upgrade", NODES).program(program).start()) {
      cluster.client(0).putJson(Paths.bucket("strong"), "{\"consistency\":\"strong\"}").expect(200);
      try (Workers.Running<Integer> load =
          Workers.start(BUCKETS.size(), worker -> write(cluster, worker, stopped::get))) {
        for (Path next : List.of(newer, older)) {
          for (TestNode node : cluster.nodes()) {
            assertThat(node.term()).isZero();
            replace(program, next);
            node.startAndAwaitReady();
          }
        }
        stopped.set(true);
        List<Integer> written = load.join();
        for (int worker = 0; worker < BUCKETS.size(); worker++) {
          assertThat(written.get(worker)).isPositive();
          for (int i = 0; i < written.get(worker); i++) {
            assertThat(values(cluster.client(i % NODES), worker, i))
                .as(key(worker, i))
                .containsOnly("v" + i);
          }
        }
      }
    }
  }

  /**
   * Writes keys until stopped, retrying each until it is acknowledged. Returns the number of keys.
   */
  private static int write(TestCluster cluster, int worker, BooleanSupplier stopped) {
    int count = 0;
    for (int attempt = 0; !stopped.getAsBoolean(); attempt++) {
      Workers.think();
      try {
        if (cluster.client(attempt % NODES).put(key(worker, count), "v" + count).status() == 204) {
          count++;
        }
      } catch (RuntimeException e) {
        // This node is restarting, so the next attempt uses another node.
      }
    }
    return count;
  }

  /** Reads a key. An eventual bucket can have stored a repeated write twice, as equal siblings. */
  private static List<String> values(TestClient client, int worker, int i) {
    Reply read = client.get(key(worker, i));
    boolean hasSiblings = read.status() == 300 && BUCKETS.get(worker).equals("eventual");
    return hasSiblings ? read.siblingTexts() : List.of(read.expect(200).text());
  }

  private static String key(int worker, int i) {
    return Paths.key(BUCKETS.get(worker), "key-" + i);
  }

  /** Replaces the program file atomically. Running nodes keep using the old file. */
  private static void replace(Path program, Path by) throws IOException {
    Path copy = Files.copy(by, program.resolveSibling("next"));
    Files.move(copy, program, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  private static boolean isInHistory() throws Exception {
    return Files.exists(Path.of(".git"))
        && run(Path.of("."), "git", "cat-file", "-e", FIRST_RELEASE + "^{commit}") == 0;
  }

  /** Builds the older version in a folder of its own. */
  private static Path build(Path sources) throws Exception {
    Path here = Path.of(".").toAbsolutePath().normalize();
    assertThat(run(here, "git", "clone", "-q", "--no-checkout", here.toString(), "" + sources))
        .isZero();
    assertThat(run(sources, "git", "checkout", "-q", FIRST_RELEASE)).isZero();
    assertThat(run(sources, "mvn", "-B", "-q", "-DskipTests", "package")).isZero();
    return sources.resolve("target/aitta.jar");
  }

  private static int run(Path in, String... command) throws Exception {
    Path log = Files.createTempFile("aitta-upgrade", ".log");
    Process process =
        new ProcessBuilder(command)
            .directory(in.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    assertThat(process.waitFor(20, TimeUnit.MINUTES)).isTrue();
    if (process.exitValue() != 0) {
      System.err.println(String.join(" ", command) + ": " + Files.readString(log));
    }
    Files.delete(log);
    return process.exitValue();
  }
}
