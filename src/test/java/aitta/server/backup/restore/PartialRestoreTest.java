package aitta.server.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cli.CommandLineRun;
import aitta.core.model.Key;
import aitta.core.strong.ObjectStore;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.backup.SavedNode;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.cluster.settings.BucketSamples;
import aitta.server.frontend.http.TestHttpServer;
import aitta.server.strong.table.WrittenRaftLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a restore into a running cluster changes only what the operator has named. */
class PartialRestoreTest {
  @RegisterExtension static final TestHttpServer EDGE = TestHttpServer.start();
  private static final Map<String, String> SAVED = Map.of("ttl", "5s", "conflicts", "latest");
  private static final Siblings VALUE =
      Siblings.of(new Version(new Dot(-5, 1), 1, false, false, 0, "a/b", "", new byte[1]));
  @TempDir static Path home;

  private final CommandLineRun aitta =
      new CommandLineRun("http://127.0.0.1:" + EDGE.server.address().getPort());

  @BeforeAll
  static void save() throws IOException {
    try (SavedNode node = new SavedNode(home, home, "n1", Clock.systemUTC())) {
      node.put(Key.of("baskets", "ilona"), VALUE);
      node.settings = BucketSamples.stored("baskets", SAVED);
      node.save("monday", "n1");
      node.settings = BucketSamples.stored("baskets", Map.of("consistency", "strong"));
      WrittenRaftLog log = new WrittenRaftLog(node.store(), 0);
      log.append(
          store -> store.setValue(Key.of("baskets", "ilona"), new byte[1], ObjectStore.NEVER));
      log.append(store -> {}); // This entry causes the previous one to be applied.
      node.save("strong", "n1");
    }
  }

  @BeforeEach
  void reset() {
    EDGE.backend.reset();
    EDGE.backend.administration.restored.clear();
  }

  private int restore(String arguments) {
    String[] words = ("restore " + arguments).split(" ", -1);
    words[1] = home.resolve(words[1]).toString();
    return aitta.run(words);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--bucket baskets --prefix ilona", "--bucket baskets --merge", "--merge"})
  void bucketWithKeysKeepsItsProperties(String options) {
    EDGE.backend.state.put(Key.of("baskets", "juha"), VALUE);
    assertThat(restore("monday " + options)).as(aitta.err()).isZero();
    assertThat(EDGE.backend.properties).isEmpty();
    assertThat(aitta.err())
        .contains("keeps conflicts=siblings ttl=none; the backup has conflicts=latest ttl=5s");
    assertThat(EDGE.backend.administration.restored).hasSize(1);
  }

  @Test
  void restoreOfAPrefixChangesNoPropertiesEvenOfAnEmptyBucket() {
    assertThat(restore("strong --bucket baskets --prefix ilona")).isOne();
    assertThat(aitta.err()).contains("aitta bucket create baskets --strong");
    assertThat(EDGE.backend.administration.restored).isEmpty();
    assertThat(restore("monday --bucket baskets --prefix ilona")).isZero();
    assertThat(EDGE.backend.properties).isEmpty();
  }

  @Test
  void configuredBucketKeepsItsPropertiesUnlessTheWholeClusterIsRestored() {
    BucketProperties own = BucketProperties.of(Map.of("w", "all"));
    EDGE.backend.properties.put("baskets", own);
    assertThat(restore("monday --bucket baskets")).isZero();
    assertThat(EDGE.backend.properties).containsEntry("baskets", own);
    assertThat(restore("monday")).as(aitta.err()).isZero();
    assertThat(EDGE.backend.properties).containsEntry("baskets", BucketProperties.of(SAVED));
  }

  @Test
  void newBucketGetsTheSavedProperties() {
    assertThat(restore("monday --bucket baskets --prefix ilona --as copy")).isZero();
    assertThat(EDGE.backend.properties).isEqualTo(Map.of("copy", BucketProperties.of(SAVED)));
    assertThat(aitta.err()).contains("conflicts=siblings ttl=none -> conflicts=latest ttl=5s");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--prefix ", "--as ", "--as a/b"})
  void emptyPrefixAndInvalidTargetAreUsageErrors(String option) {
    assertThat(restore("monday --merge --bucket baskets " + option)).isEqualTo(2);
    assertThat(EDGE.backend.administration.restored).isEmpty();
  }
}
