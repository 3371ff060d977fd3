package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Files of a stopped node are damaged, cut short or gone: it starts, serves nothing wrong and
 * heals, or it ends and says which file is the matter.
 *
 * <p>{@code DataDirectoryTest}, {@code StateDamageTest} and {@code RandomDamageTest} damage all
 * kinds of files in many more places.
 */
@AcceptanceTest
class CorruptionIT {
  private static final int KEYS = 60;
  private static final int VICTIM = 2;
  private static final Duration LIMIT = Duration.ofSeconds(90);

  /** What becomes of a file. */
  enum Damage {
    FLIPPED,
    CUT,
    GONE
  }

  private final String bucket = Paths.fresh("corruption");

  @ParameterizedTest
  @ValueSource(strings = {"FLIPPED state/.*\\.sst", "CUT journal/.*\\.segment"})
  @FaultyCluster(nodes = 3)
  void damagedNodeHealsOrSaysWhatIsTheMatter(String damageAndKind, Faults faults) {
    harmAndStart(damageAndKind, faults);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GONE state/.*\\.sst",
        "CUT state/MANIFEST.*",
        "GONE state/CURRENT",
        "FLIPPED state/.*\\.blob",
        "GONE journal/.*\\.segment",
        "FLIPPED identity",
        "CUT ring"
      })
  @Tag("endurance")
  @FaultyCluster(nodes = 3)
  void otherDamageToo(String damageAndKind, Faults faults) {
    harmAndStart(damageAndKind, faults);
  }

  /** The journal stays, but has lost its beginning by then. */
  @Test
  @FaultyCluster(nodes = 3)
  void nodeWithoutItsTablesGetsStrongObjectsAgain(Faults faults) {
    TestCluster cluster = faults.cluster();
    cluster.client(0).putJson(Paths.bucket(bucket), "{\"consistency\":\"strong\"}").expect(200);
    String large = "x".repeat(1_000_000);
    for (int i = 0; i < 100; i++) {
      cluster.client(i % 3).put(path(i % 10) + "?timeout=30s", large).expect(204);
    }
    TestNode node = cluster.node(VICTIM);
    await("the journal to be shortened, which a timer does")
        .atMost(LIMIT)
        .until(() -> Holdings.metric(node, "aitta_journal_in_use_bytes") <= 64 << 20);
    assertThat(node.term()).isZero();
    TestNode.deleteTree(node.dataDir().resolve("state"));
    node.startAndAwaitReady();

    await("all copies of " + node.id())
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(300))
        .untilAsserted(
            () -> {
              for (int i = 0; i < 10; i++) {
                assertThat(Holdings.of(node, path(i)))
                    .hasSize(3)
                    .allSatisfy(copy -> assertThat(copy.versions()).hasSize(1));
              }
            });
    assertThat(node.logSinceStart()).contains("this node's log, table");
  }

  private void harmAndStart(String damageAndKind, Faults faults) {
    TestCluster cluster = faults.cluster();
    for (int i = 0; i < KEYS; i++) {
      cluster.client(i % 3).put(path(i) + "?w=all&timeout=30s", value(i)).expect(204);
    }
    cluster.client(0).putJson(Paths.bucket(bucket), "{\"r\":\"quorum\"}").expect(200);
    String[] parts = damageAndKind.split(" ");
    TestNode node = cluster.node(VICTIM);
    assertThat(node.term()).isZero(); // all is in files now
    DataCopy whole = DataCopy.of(node);
    List<Path> files =
        DataCopy.filesOf(node).stream()
            .filter(file -> node.dataDir().relativize(file).toString().matches(parts[1]))
            .toList();
    assertThat(files).as("files like " + parts[1]).isNotEmpty();
    files.forEach(file -> harm(file, Damage.valueOf(parts[0]), faults.random()));

    node.start();
    if (isReadyInTheEnd(node)) {
      requireNothingWrong(node);
    } else {
      assertThat(node.awaitExit(LIMIT)).as("exit code").isNotZero();
      String name = files.get(0).getFileName().toString();
      assertThat(node.logSinceStart()).contains(name);
      whole.turnBack();
      node.startAndAwaitReady();
    }
    awaitHealed(node);
  }

  private static void harm(Path file, Damage damage, Random random) {
    try {
      if (damage == Damage.GONE) {
        Files.delete(file);
      } else if (damage == Damage.CUT) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
          channel.truncate(channel.size() / 2);
        }
      } else {
        DataCopy.flipBits(file, 8, random);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** False where it ends instead. */
  private static boolean isReadyInTheEnd(TestNode node) {
    await(node.id() + " to be ready or to end")
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(100))
        .until(() -> !node.isRunning() || node.isReady());
    return node.isRunning();
  }

  /** By its own word alone it may not know a key yet; what it does tell is right. */
  private void requireNothingWrong(TestNode node) {
    for (int i = 0; i < KEYS; i++) {
      requireNothingWrong(node, i, "?r=one", 200, 404, 503);
      requireNothingWrong(node, i, "?strict=true", 200, 503);
    }
  }

  private void requireNothingWrong(TestNode node, int key, String query, Object... right) {
    try {
      Reply reply = node.client().get(path(key) + query);
      assertThat(reply.status()).as("%s", reply).isIn(right);
      if (reply.status() == 200) {
        assertThat(reply.text()).isEqualTo(value(key));
      }
    } catch (UncheckedIOException e) {
      // It starts itself anew without what is damaged, and tells nothing meanwhile.
    }
  }

  private void awaitHealed(TestNode node) {
    await("all copies of " + node.id())
        .atMost(LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .untilAsserted(
            () -> {
              for (JsonNode one :
                  node.client().get("/v1/cluster").expect(200).json().path("nodes")) {
                assertThat(one.path("catchingUp").asInt()).as("%s", one).isZero();
              }
              for (int i = 0; i < KEYS; i++) {
                // A copy that cannot be read is hidden by another owner's: so each is asked alone.
                Reply read = node.client().get(path(i) + "?r=one").expect(200);
                assertThat(read.text()).isEqualTo(value(i));
                assertThat(Holdings.of(node, path(i)))
                    .hasSize(3)
                    .allSatisfy(copy -> assertThat(copy.versions()).containsExactly(read.etag()));
              }
            });
  }

  private String path(int key) {
    return Paths.key(bucket, "k" + key);
  }

  /** Some of them large enough to lie in files of their own. */
  private static String value(int key) {
    return "v" + key + (key % 4 == 0 ? "x".repeat(6000) : "");
  }
}
