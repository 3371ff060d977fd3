package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.text.Json;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.testing.Packaged;
import aitta.testing.TestClients;
import aitta.testing.TestLimits;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Imports, verifies, exports and lists many keys with command-line processes that have a small
 * heap. The processes are killed and rerun with the same arguments, and nodes are killed and
 * restarted.
 *
 * <p>{@code -Daitta.transfer.keys=1000000} runs the endurance test at its full target size.
 */
@AcceptanceTest
class TransferUnderFaultsIT {
  private static final int MANY = Integer.getInteger("aitta.transfer.keys", 40_000);

  /** How many times a command that exits with a resumable error is run again. */
  private static final int MOST_RUNS = 10;

  private static final List<Integer> RESUMABLE_EXIT_CODES = List.of(1, 6);

  @TempDir Path folder;
  private TestCluster cluster;
  private int keys;
  private Duration limit;

  @Test
  @Tag("extended")
  @FaultyCluster(nodes = 3)
  void interruptedImportAndExportNeitherLoseNorDuplicateKeys(Faults faults) throws IOException {
    importAndExport(faults, 3_000);
  }

  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 3)
  void interruptedImportAndExportOfManyKeysUseBoundedMemory(Faults faults) throws IOException {
    importAndExport(faults, MANY);
  }

  private void importAndExport(Faults faults, int count) throws IOException {
    cluster = faults.cluster();
    keys = count;
    limit = TestLimits.WAIT.plusSeconds(count / 100);
    Path in = folder.resolve("in.ndjson");
    Path out = folder.resolve("out.ndjson");
    write(in);
    runWithKills(in, cluster.node(1), "import", "mill", in.toString());
    expectWhole(in);
    runWithKills(out, cluster.node(2), "export", "mill", out.toString());
    expectEachKeyOnce(out);
    expectWhole(out);

    Path listed = folder.resolve("listed");
    assertThat(end(startCommand(listed, "list", "mill", "-o", "raw")))
        .as(outputOf(listed))
        .isZero();
    try (BufferedReader lines = Files.newBufferedReader(listed)) {
      assertThat(lines.lines().count()).isEqualTo(keys);
    }
  }

  /**
   * Runs a subcommand to completion despite two faults: first the subcommand's process is killed,
   * and then the node {@code victim}.
   */
  private void runWithKills(Path file, TestNode victim, String... words) throws IOException {
    Path checkpoint = file.resolveSibling(file.getFileName() + ".checkpoint");
    Path log = folder.resolve(words[0] + ".log");
    Process process = startCommand(log, words);
    awaitCheckpoint(process, checkpoint, 1);
    process.destroyForcibly();
    end(process);
    long noted = items(checkpoint);
    System.out.printf("%s was killed after %d keys%n", words[0], noted);

    process = startCommand(log, words);
    awaitCheckpoint(process, checkpoint, noted + 1);
    victim.kill();
    System.out.printf(
        "%s: %s was killed after %d keys%n", words[0], victim.id(), items(checkpoint));
    long then = items(checkpoint);
    // The command must make progress without the killed node.
    awaitCheckpoint(process, checkpoint, then + keys / 10);
    victim.start();
    int code = end(process);
    for (int run = 0; code != 0 && run < MOST_RUNS; run++) {
      assertThat(code).as(outputOf(log)).isIn(RESUMABLE_EXIT_CODES);
      assertThat(outputOf(log)).contains("aitta: ").doesNotContain("Exception in");
      code = end(startCommand(log, words));
    }
    assertThat(code).as(outputOf(log)).isZero();
    assertThat(outputOf(log)).contains(keys + " keys").contains("done");
    assertThat(checkpoint).doesNotExist();
    victim.awaitReady();
    cluster.awaitHealthy();
  }

  private void awaitCheckpoint(Process process, Path checkpoint, long items) {
    await("the checkpoint to advance")
        .atMost(limit)
        .pollInterval(Duration.ofMillis(50))
        .until(() -> items(checkpoint) >= items || !process.isAlive());
  }

  /** Returns the number of keys recorded in the checkpoint file, or 0 if there is no checkpoint. */
  private static long items(Path checkpoint) {
    try {
      return Files.exists(checkpoint)
          ? Json.MAPPER.readTree(checkpoint.toFile()).path("items").asLong()
          : 0;
    } catch (IOException e) {
      return 0; // The command has finished and deleted its checkpoint.
    }
  }

  private void expectWhole(Path file) throws IOException {
    Path log = folder.resolve("compare.log");
    int code =
        end(startCommand(log, "import", "mill", file.toString(), "--verify-only", "-o", "raw"));
    assertThat(code).as(outputOf(log)).isZero();
    assertThat(outputOf(log)).contains("mill\t" + keys + "\t0\tyes\t0");
  }

  private void expectEachKeyOnce(Path file) throws IOException {
    String last = "";
    int count = 0;
    try (BufferedReader lines = Files.newBufferedReader(file)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        JsonNode item = Json.MAPPER.readTree(line);
        String key = item.path("key").asText();
        assertThat(key).isGreaterThan(last); // Strictly ascending order rules out duplicates.
        last = key;
        count++;
      }
    }
    assertThat(count).isEqualTo(keys);
  }

  private void write(Path file) throws IOException {
    try (BufferedWriter lines = Files.newBufferedWriter(file)) {
      for (int i = 0; i < keys; i++) {
        int number = (int) ((long) i * 7919 % keys);
        String value = "value of " + number + ".".repeat(number % 97);
        String base64 = Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8));
        lines.write("{\"key\":\"user%%2F%07d\",\"value\":\"%s\"}\n".formatted(number, base64));
      }
    }
  }

  /** Starts a subcommand in a separate process whose heap is too small to hold all keys. */
  private Process startCommand(Path log, String... words) throws IOException {
    List<String> command = new ArrayList<>(List.of("sh", Packaged.LAUNCHER.toString()));
    command.addAll(List.of(words));
    command.addAll(TestClients.OPTIONS);
    command.add("--url");
    command.add(cluster.nodes().stream().map(TestNode::url).collect(Collectors.joining(",")));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    String options = TestCluster.FAST_STARTUP_OPTIONS + " -Xmx64m -XX:+ExitOnOutOfMemoryError";
    builder.environment().put("JAVA_OPTS", options);
    return builder
        .redirectError(log.resolveSibling(log.getFileName() + ".err").toFile())
        .redirectOutput(log.toFile())
        .start();
  }

  private int end(Process process) {
    try {
      await("the command to exit").atMost(limit).until(() -> !process.isAlive());
      return process.exitValue();
    } finally {
      process.destroyForcibly();
    }
  }

  private String outputOf(Path log) {
    try {
      Path errors = log.resolveSibling(log.getFileName() + ".err");
      return Files.readString(errors) + (Files.size(log) < 100_000 ? Files.readString(log) : "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
