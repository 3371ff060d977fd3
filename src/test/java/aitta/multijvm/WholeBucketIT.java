package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cli.CommandLineRun;
import aitta.cli.output.ProgressBar;
import aitta.cli.transfer.Export;
import aitta.cli.transfer.Format;
import aitta.client.AittaClient;
import aitta.client.BatchOperation;
import aitta.client.BatchOptions;
import aitta.client.BatchResult;
import aitta.client.ListOptions;
import aitta.client.Value;
import aitta.client.error.AittaException;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.RingChecks;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.core.model.Key;
import aitta.testing.TestClients;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.commons.io.FileUtils;
import org.apache.commons.io.function.IORunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a reader of a whole bucket gets all of its keys, or an error. */
@AcceptanceTest
@Tag("endurance")
class WholeBucketIT {
  /** More keys than an export reads before it writes the first one. */
  private static final int KEYS = 2_500;

  private static void put(AittaClient client, String bucket, int from, int to, String w) {
    for (int first = from; first < to; first += 100) {
      List<BatchOperation> puts =
          IntStream.range(first, first + 100)
              .mapToObj(i -> BatchOperation.put(Key.of(bucket, "k" + i), Value.text("v")))
              .toList();
      await()
          .until(() ->
              client.batch(puts, BatchOptions.DEFAULT.w(w)).stream()
                  .noneMatch(BatchResult.Failed.class::isInstance));
    }
  }

  private static AittaClient clientOf(TestNode node) {
    return TestClients.builder().node(node.url()).followRing(false).build();
  }

  @Test
  void exportFailsWhileTheOnlyCurrentOwnerIsDown() throws IOException {
    try (TestCluster cluster = TestCluster.of("outdated-owners", 3).start();
        AittaClient client = clientOf(cluster.node(2))) {
      TestNode lagging = cluster.node(0);
      TestNode restored = cluster.node(1);
      put(client, "barn", 0, 100, "all");
      Path copy = cluster.home().resolve("copy");
      restored.pause();
      FileUtils.copyDirectory(restored.dataDir().toFile(), copy.toFile());
      restored.resume();
      lagging.kill();
      put(client, "barn", 100, 200, "2");
      cluster.killAll();
      TestNode.deleteTree(restored.dataDir());
      Files.move(copy, restored.dataDir());
      lagging.start();
      restored.startAndAwaitReady();
      lagging.awaitReady();
      await().until(() -> lagging.client().get("/v1/buckets/barn/keys/k0").status() == 200);

      CommandLineRun aitta = new CommandLineRun(lagging.url());
      String file = cluster.home().resolve("barn.ndjson").toString();
      assertThat(lagging.client().get("/v1/buckets/barn/keys?strict=true&timeout=2s").status())
          .isEqualTo(503);
      assertThat(aitta.run("export", "barn", file, "--verify", "--deadline", "3s")).isNotZero();
      assertThat(aitta.run("export", "barn", "--partial")).as(aitta.err()).isZero();
      assertThat(aitta.out().lines()).hasSize(100);

      cluster.node(2).startAndAwaitReady();
      await().until(() -> aitta.run("export", "barn", file, "--verify") == 0);
      assertThat(Files.readAllLines(Path.of(file))).hasSize(200);
    }
  }

  /** With one replica, no other owner can make up for a range that is read in the wrong table. */
  @Test
  void pausedReadersFollowTheRangesThatMove() throws IOException {
    try (TestCluster cluster =
            TestCluster.of("paused-readers", 2).with("AITTA_REPLICAS", "1").start();
        AittaClient client = clientOf(cluster.node(0))) {
      CommandLineRun aitta = new CommandLineRun(cluster.node(0).url());
      assertThat(aitta.run("bucket create locks --strong")).as(aitta.err()).isZero();
      put(client, "barn", 0, KEYS, "all");
      put(client, "locks", 0, KEYS, "all");
      await().until(() -> sizes(client), List.of(KEYS, KEYS)::equals);
      export(client, "barn", () -> export(client, "locks", () -> grow(cluster, client)));
    }
  }

  private static List<Integer> sizes(AittaClient client) {
    return client.buckets().sizes(null).map(size -> (int) size.keys()).toList();
  }

  /** Lists both buckets until the former owners have deleted what a new node has taken over. */
  private static void grow(TestCluster cluster, AittaClient client) {
    TestNode third = cluster.addNode("n3");
    third.start();
    CompletableFuture<Void> moved =
        CompletableFuture.runAsync(() -> {
          third.awaitReady();
          RingChecks.awaitAtTarget(third, Set.of("n1", "n2", "n3"), 1);
          await()
              .until(() ->
                  cluster.nodes().stream()
                          .mapToLong(node -> TestCluster.self(node).path("keys").asLong())
                          .sum()
                      == 2 * KEYS);
        });
    await()
        .ignoreExceptionsInstanceOf(AittaException.class)
        .until(() -> {
          assertThat(sizes(client)).containsExactly(KEYS, KEYS);
          for (String bucket : List.of("barn", "locks")) {
            assertThat(client.buckets().keys(bucket, ListOptions.DEFAULT).count()).isEqualTo(KEYS);
          }
          return moved.isDone();
        });
    moved.join();
  }

  private static void export(AittaClient client, String bucket, IORunnable atFirstWrite)
      throws IOException {
    OutputStream pausing =
        new OutputStream() {
          private boolean hasPaused;

          @Override
          public void write(int ignored) throws IOException {
            if (!hasPaused) {
              hasPaused = true;
              atFirstWrite.run();
            }
          }
        };
    ProgressBar bar =
        new ProgressBar(System.out, ProgressBar.Style.NONE, "export", "keys", System::nanoTime);
    Export export = new Export(client, bucket, Format.NDJSON, null, false, bar);
    export.to(pausing);
    assertThat(export.items()).isEqualTo(KEYS);
  }
}
