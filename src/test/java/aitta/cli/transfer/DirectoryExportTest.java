package aitta.cli.transfer;

import static aitta.server.eventual.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.text.Json;
import aitta.cli.CommandLineRun;
import aitta.client.Value;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.core.version.Siblings;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.eventual.hint.FakeTargets;
import aitta.server.eventual.hint.HintsUnderTest;
import aitta.server.eventual.replica.ReplicaUnderTest;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.eventual.replica.Writes;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code aitta export --data-dir} on a node that crashed with writes only in its journal. */
class DirectoryExportTest {
  private static final NodeId NODE = new NodeId("n1");
  private static final String LARGE = "x".repeat(5000); // RocksDB stores this in a blob file.

  @TempDir static Path crashed;
  @TempDir Path home;
  private final CommandLineRun aitta = new CommandLineRun("http://127.0.0.1:1");
  private Path data;

  @BeforeAll
  static void crash(@TempDir Path flushed) throws IOException {
    try (DataDirectory directory = DataDirectory.open(crashed, NODE, "test");
        TestSystem system = TestSystem.withLargeMemtables(crashed)) {
      directory.keepRing(Ring.create("r", List.of(new RingMember(NODE, "z", 1)), 128, 1));
      ReplicaUnderTest replica = ReplicaUnderTest.starting(system);
      replica.awaitReady();
      Siblings old = Writes.set(7, 1, LARGE);
      get(replica.store(Key.of("barn", "flushed"), old));
      get(replica.store(Key.of("barn", "deleted"), old));
      get(replica.store(Key.of("other", "bucket"), old));
      copy(system.store().checkpoint(), flushed.resolve("state"));

      get(replica.assign(Writes.delete(Key.of("barn", "deleted"))).stored());
      get(replica.store(Key.of("barn", "journal"), Writes.set(7, 1, "replica")));
      HintsUnderTest hints = HintsUnderTest.ready(system, new FakeTargets());
      get(hints.store(Key.of("barn", "deleted"), old, NODE));
      get(hints.store(Key.of("barn", "journal"), Writes.set(8, 1, "sibling"), NODE));
      get(hints.store(Key.of("barn", "hint"), Writes.set(8, 1, "hinted"), NODE, new NodeId("n2")));
    }
    TestSystem.loseUnflushedRows(crashed);
    copy(flushed.resolve("state"), crashed.resolve("state"));
  }

  @BeforeEach
  void copyDirectory() throws IOException {
    data = home.resolve("data");
    copy(crashed, data);
  }

  @Test
  void mergesTablesJournalAndHintsWithoutChangingTheDirectory() throws IOException {
    assertThat(export(data)).as(aitta.err()).isZero();
    assertThat(exported())
        .containsExactly("flushed=" + LARGE, "hint=hinted", "journal=replica", "journal=sibling");
    assertThat(files(data)).isEqualTo(files(crashed));
    for (Path file : files(data)) {
      if (Files.isRegularFile(data.resolve(file))) {
        assertThat(Files.mismatch(data.resolve(file), crashed.resolve(file))).isEqualTo(-1);
      }
    }
    assertThat(home.toFile().list()).containsExactlyInAnyOrder("data", "out");
    assertThat(export(data)).isEqualTo(2);
    assertThat(aitta.err()).contains("exists already");
  }

  @Test
  void refusesADirectoryInUseButReadsAFolderThatWasSetAsideInIt() throws IOException {
    Path aside = Files.createDirectory(data.resolve("set-aside-1"));
    for (String name : List.of("ring", "journal", "state")) {
      copy(data.resolve(name), aside.resolve(name));
    }
    try (DataDirectory running = DataDirectory.open(data, NODE, "test")) {
      assertThat(export(running.path())).isOne();
      assertThat(aitta.err()).contains("is in use by process");
      assertThat(export(aside)).as(aitta.err()).isZero();
    }
    assertThat(exported()).hasSize(4);
  }

  @Test
  void refusesAFolderWithoutDataOfANode() {
    assertThat(export(home.resolve("mistyped"))).isOne();
    assertThat(aitta.err()).contains("AITTA_DATA_DIR of a stopped node");
    assertThat(home.toFile().list()).containsExactly("data");
  }

  @Test
  void reportsDamageAndExportsTheRest() throws IOException {
    for (File segment : data.resolve("journal").toFile().listFiles(File::isFile)) {
      String bytes = Files.readString(segment.toPath(), StandardCharsets.ISO_8859_1);
      Files.writeString(
          segment.toPath(), bytes.replace("sibling", "damaged"), StandardCharsets.ISO_8859_1);
    }
    assertThat(export(data)).isOne();
    assertThat(aitta.err()).contains("damaged data was skipped");
    assertThat(exported()).contains("flushed=" + LARGE, "journal=replica");
  }

  private int export(Path from) {
    return aitta.run(
        "export", "barn", home.resolve("out").toString(), "--data-dir", from.toString());
  }

  private List<String> exported() throws IOException {
    List<String> found = new ArrayList<>();
    for (String line : Files.readAllLines(home.resolve("out"))) {
      JsonNode item = Json.MAPPER.readTree(line);
      for (JsonNode value : item.findValues("value")) {
        found.add(item.path("key").asText() + "=" + Value.of(value.binaryValue()).asText());
      }
    }
    return found;
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.map(folder::relativize).sorted().toList();
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    for (Path file : files(from)) {
      Files.copy(from.resolve(file), to.resolve(file));
    }
  }
}
