package aitta.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cli.CommandLineRun;
import aitta.client.ListOptions;
import aitta.client.ScriptedNode;
import aitta.client.ScriptedNode.ScriptedResponse;
import aitta.client.Value;
import aitta.client.WriteOptions;
import aitta.core.model.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the subcommands on keys with more siblings than a client may write. */
class LargeSiblingsTest extends WithMemoryCluster {
  private static final String RECORDS =
      """
      {"key":"a","siblings":[{"value":"MQ=="},{"value":"Mg=="},{"value":"Mw=="}]}
      {"key":"b","value":"NA=="}
      """;

  @Tag("extended")
  @ParameterizedTest
  @CsvSource({"26, 1000000", "2, 16000000"})
  void getAndExportReadAllSiblings(int count, int size) throws IOException {
    for (int i = 0; i < count; i++) {
      byte[] value = new byte[size];
      Arrays.fill(value, (byte) i);
      client.put(Key.of("b", "k"), Value.of(value), WriteOptions.DEFAULT.beside());
    }
    assertThat(aitta.run("get b k")).as(aitta.err()).isEqualTo(4);
    Path file = folder.resolve("file");
    for (String option : new String[] {"--verify", "--partial"}) {
      assertThat(aitta.run("export", "b", file.toString(), "--restart", option)).isZero();
      assertThat(Files.size(file)).isGreaterThan(4L * count * size / 3);
    }
  }

  @Tag("extended")
  @Test
  void clientListsTheLargestValue() {
    client.put(Key.of("b", "k"), Value.of(new byte[16 << 20]));
    ListOptions values = ListOptions.DEFAULT.include(ListOptions.Include.VALUES);
    assertThat(client.buckets().keys("b", values).map(key -> key.versions().get(0).value().length))
        .containsExactly(16 << 20);
  }

  @Test
  void watchPrintsAllSiblings() {
    String value = "{\"value\":\"" + Base64.getEncoder().encodeToString(new byte[16 << 20]) + "\"}";
    String line = "{\"key\":\"k\",\"siblings\":[" + value + "," + value + "]}\n";
    try (ScriptedNode node =
        ScriptedNode.answering(
            ScriptedResponse.of(200).with("Content-Type", "application/x-ndjson").body(line))) {
      CommandLineRun watch = new CommandLineRun(node.url());
      assertThat(watch.run("watch b --once --values")).as(watch.err()).isZero();
      assertThat(watch.bytes().length).isGreaterThanOrEqualTo(line.length());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "409, too-many-siblings, false",
    "409, too-many-siblings, true",
    "413, value-too-large, false"
  })
  void importReportsSiblingsThatDoNotFitAndContinues(int status, String problem, boolean skipsBad) {
    cluster.intercept(
        request -> request.text().equals("3") ? ScriptedResponse.problem(status, problem) : null);
    Path bad = folder.resolve("bad");
    aitta.input(RECORDS);
    assertThat(skipsBad ? aitta.run("import", "b", "--skip-bad", "" + bad) : aitta.run("import b"))
        .isEqualTo(skipsBad ? 0 : 1);
    assertThat(aitta.err()).contains("key a: only 2 of its 3 siblings were imported");
    assertThat(client.get(Key.of("b", "b")).single().map(Value::asText)).contains("4");
    assertThat(Files.exists(bad)).isEqualTo(skipsBad);
  }
}
