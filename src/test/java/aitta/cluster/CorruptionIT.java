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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Corrupts, truncates or deletes files of a stopped node. Two outcomes are allowed: the node
 * starts, serves no wrong data and repairs itself; or the node exits with an error that names the
 * damaged file.
 *
 * <p>{@code DataDirectoryTest}, {@code StateDamageTest} and {@code RandomDamageTest} cover more
 * file types and many more offsets.
 */
@AcceptanceTest
class CorruptionIT {
  private static final int KEYS = 60;
  private static final int VICTIM = 2;

  /**
   * How a file is damaged: bits are flipped, it is truncated to half its size, or it is deleted.
   */
  enum Damage {
    FLIPPED,
    CUT,
    GONE
  }

  private final String bucket = Paths.fresh("corruption");

  @Test
  @Tag("extended")
  // Damage in a block that this test does not read would surface in a later test.
  @FaultyCluster(nodes = 3, discardAfterTest = true)
  void damagedSstOrJournalFileIsRepairedOrReportedAtStartup(Faults faults) {
    damageAndRestart("CUT journal/.*\\.segment", faults);
    faults.repair();
    damageAndRestart("FLIPPED state/.*\\.sst", faults);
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
  void otherDamagedFilesAreRepairedOrReportedAtStartup(String damageAndKind, Faults faults) {
    damageAndRestart(damageAndKind, faults);
  }

  /**
   * Deletes the RocksDB state of a node whose journal has already been truncated, so that replay
   * cannot rebuild the state.
   */
  @Test
  @Tag("extended")
  @FaultyCluster(nodes = 3)
  void nodeThatLostItsStateRecoversStrongObjectsFromPeers(Faults faults) {
    TestCluster cluster = faults.cluster();
    cluster.client(0).putJson(Paths.bucket(bucket), "{\"consistency\":\"strong\"}").expect(200);
    String large = "x".repeat(1_000_000);
    for (int i = 0; i < 100; i++) {
      cluster.client(i % 3).put(path(i % 10), large).expect(204);
    }
    TestNode node = cluster.node(VICTIM);
    await("the periodic truncation of the journal")
        .until(() -> NodeContents.metric(node, "aitta_journal_in_use_bytes") <= 64 << 20);
    assertThat(node.term()).isZero();
    TestNode.deleteTree(node.dataDir().resolve("state"));
    node.startAndAwaitReady();

    await("all replicas to be repaired on " + node.id())
        .pollInterval(Duration.ofMillis(300))
        .untilAsserted(
            () -> {
              for (int i = 0; i < 10; i++) {
                assertThat(NodeContents.of(node, path(i)))
                    .hasSize(3)
                    .allSatisfy(copy -> assertThat(copy.versions()).hasSize(1));
              }
            });
    assertThat(node.logSinceStart()).contains("the Raft log is damaged");
  }

  private void damageAndRestart(String damageAndKind, Faults faults) {
    TestCluster cluster = faults.cluster();
    for (int i = 0; i < KEYS; i++) {
      cluster.client(i % 3).put(path(i) + "?w=all", value(i)).expect(204);
    }
    cluster.client(0).putJson(Paths.bucket(bucket), "{\"r\":\"quorum\"}").expect(200);
    String[] parts = damageAndKind.split(" ");
    TestNode node = cluster.node(VICTIM);
    assertThat(node.term()).isZero(); // A clean shutdown flushes all data to files.
    DataDirectoryCopy whole = DataDirectoryCopy.of(node);
    List<Path> files =
        DataDirectoryCopy.filesOf(node).stream()
            .filter(file -> node.dataDir().relativize(file).toString().matches(parts[1]))
            .toList();
    assertThat(files).as("files like " + parts[1]).isNotEmpty();
    files.forEach(file -> damageFile(file, Damage.valueOf(parts[0]), faults.random()));

    node.start();
    if (awaitReadyOrExit(node)) {
      requireNothingWrong(node);
    } else {
      assertThat(node.awaitExit()).as("exit code").isNotZero();
      String name = files.get(0).getFileName().toString();
      assertThat(node.logSinceStart()).contains(name);
      whole.rollBackInPlace();
      node.startAndAwaitReady();
    }
    awaitHealed(node);
  }

  private static void damageFile(Path file, Damage damage, Random random) {
    try {
      if (damage == Damage.GONE) {
        Files.delete(file);
      } else if (damage == Damage.CUT) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
          channel.truncate(channel.size() / 2);
        }
      } else {
        DataDirectoryCopy.flipBits(file, 8, random);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until the node is ready or has exited, and returns whether it is ready. */
  private static boolean awaitReadyOrExit(TestNode node) {
    await(node.id() + " to become ready or to exit")
        .pollInterval(Duration.ofMillis(100))
        .until(() -> !node.isRunning() || node.isReady());
    return node.isRunning();
  }

  /**
   * Checks that every value that the node returns is correct. With {@code r=one}, the node may
   * still report a key as missing.
   */
  private void requireNothingWrong(TestNode node) {
    for (int i = 0; i < KEYS; i++) {
      requireNothingWrong(node, i, "?r=one", 200, 404, 503);
      requireNothingWrong(node, i, "?strict=true", 200, 503);
    }
  }

  private void requireNothingWrong(
      TestNode node, int key, String query, Object... allowedStatuses) {
    try {
      Reply reply = node.client().get(path(key) + query);
      assertThat(reply.status()).as("%s", reply).isIn(allowedStatuses);
      if (reply.status() == 200) {
        assertThat(reply.text()).isEqualTo(value(key));
      }
    } catch (UncheckedIOException e) {
      // The node is restarting to discard the damaged data, and serves no requests meanwhile.
    }
  }

  private void awaitHealed(TestNode node) {
    await("all replicas to be repaired on " + node.id())
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .untilAsserted(
            () -> {
              for (JsonNode one :
                  node.client().get("/v1/cluster").expect(200).json().path("nodes")) {
                assertThat(one.path("catchingUp").asInt()).as("%s", one).isZero();
              }
              for (int i = 0; i < KEYS; i++) {
                // A healthy owner would mask an unreadable replica, so each replica is checked
                // separately.
                Reply read = node.client().get(path(i) + "?r=one").expect(200);
                assertThat(read.text()).isEqualTo(value(i));
                assertThat(NodeContents.of(node, path(i)))
                    .hasSize(3)
                    .allSatisfy(copy -> assertThat(copy.versions()).containsExactly(read.etag()));
              }
            });
  }

  private String path(int key) {
    return Paths.key(bucket, "k" + key);
  }

  /**
   * Returns the value for a key. Every fourth value is large enough to be stored in a RocksDB blob
   * file.
   */
  private static String value(int key) {
    return "v" + key + (key % 4 == 0 ? "x".repeat(6000) : "");
  }
}
