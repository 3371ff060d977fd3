package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.StallableDisk;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.server.frontend.redis.RespClient;
import aitta.testing.TestLimits;
import java.io.File;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the space of deleted and expired data comes back without further writes. */
@AcceptanceTest
class DiskSpaceIT {
  /** Space comes back only after several periodic tasks of a node have run. */
  private static final Duration LIMIT = TestLimits.WAIT.multipliedBy(3);

  private static final int WRITERS = 8;
  private static final long RESERVE = 64L << 20;

  /** The size of each part of the data. A part is half small values and half blobs. */
  private static final int PART_BYTES = 16 << 20;

  private static final int SMALL = 3900;
  private static final int BLOB = 128 << 10;

  /** The directory may keep 30 % of all four parts, which its journal and any one part exceed. */
  @Test
  @Tag("extended")
  void spaceComesBackAfterFlushDeletionAndExpiryEvenIfANodeIsKilledInBetween() {
    try (TestCluster cluster = TestCluster.of("disk-space", 3).start()) {
      TestNode first = cluster.node(0);
      writePart(first, "redis-0", "");
      writePart(first, "deleted", "");
      writePart(first, "redis-1", "&ttl=10s");
      writePart(first, "expiring", "&ttl=10s");
      flushDatabase(first);
      deleteAllKeys(first, "deleted");
      cluster.node(2).kill();
      cluster.node(2).startAndAwaitReady();
      for (TestNode node : cluster.nodes()) {
        await("the data directory of " + node.id() + " to shrink")
            .atMost(LIMIT)
            .pollInterval(Duration.ofSeconds(1))
            .untilAsserted(() -> {
              assertThat(TestCluster.self(node).path("bytes").asLong()).isZero();
              assertThat(size(node.dataDir().toFile())).isLessThan(4L * PART_BYTES * 3 / 10);
            });
      }
    }
  }

  @Test
  @Tag("external")
  void deletingDataMakesAFullVolumeWritableWithoutARestart() {
    try (StallableDisk disk = StallableDisk.make();
        TestCluster cluster = TestCluster.of("full-volume", 1).prepare()) {
      TestNode node = cluster.node(0);
      node.env().put("AITTA_DATA_DIR", disk.folder().toString());
      node.startAndAwaitReady();
      List.of("redis-0", "deleted").forEach(bucket -> writePart(node, bucket, ""));
      // Without deletions, the journal shrinks promptly only after a start.
      node.kill();
      node.startAndAwaitReady();
      await("the journal to shrink, so that only deletes can free space")
          .atMost(LIMIT)
          .until(() -> size(disk.folder().resolve("journal").toFile()) < 15 << 20);
      // The node may still be deleting obsolete files, so the filler takes what they free.
      await("the disk to stay full")
          .atMost(LIMIT)
          .during(Duration.ofSeconds(10))
          .pollInterval(Duration.ofMillis(500))
          .until(() -> {
            disk.fill(RESERVE - PART_BYTES * 5 / 4);
            return TestCluster.self(node).path("diskFull").asBoolean();
          });
      for (String bucket : List.of("deleted", "redis-0")) {
        assertThat(put(node, bucket, "?timeout=5s").expect(503).json().path("title").asText())
            .contains("disk is full");
      }

      node.client().delete(Paths.key("deleted", SMALL + "-0")).expect(204);
      try (RespClient redis = node.redis()) {
        assertThat(redis.ask("DEL", SMALL + "-0")).contains("1");
      }
      deleteAllKeys(node, "deleted");
      flushDatabase(node);
      awaitWritable(node);
      put(node, "deleted", "").expect(204);
      put(node, "redis-0", "").expect(204);
      assertThat(node.logSinceStart()).doesNotContain("ERROR");
    }
  }

  private static Reply put(TestNode node, String bucket, String query) {
    return node.client().put(Paths.key(bucket, "new") + query, "x");
  }

  private static void awaitWritable(TestNode node) {
    await("the disk to be writable")
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(500))
        .until(() -> !TestCluster.self(node).path("diskFull").asBoolean());
  }

  /** Writes random bytes, which RocksDB cannot compress. */
  private static void writePart(TestNode node, String bucket, String query) {
    Workers.inParallel(
        WRITERS,
        writer -> {
          SplittableRandom random = new SplittableRandom(writer);
          for (int bytes : List.of(SMALL, BLOB)) {
            byte[] value = new byte[bytes];
            for (int key = writer; key < PART_BYTES / 2 / bytes; key += WRITERS) {
              random.nextBytes(value);
              String path = Paths.key(bucket, bytes + "-" + key) + "?timeout=60s" + query;
              node.client().put(path, value).expect(204);
            }
          }
          return null;
        });
  }

  private static void flushDatabase(TestNode node) {
    try (RespClient redis = node.redis()) {
      assertThat(redis.ask("FLUSHDB")).contains("OK");
    }
  }

  private static void deleteAllKeys(TestNode node, String bucket) {
    String progress =
        node.client()
            .delete(Paths.bucket(bucket) + "/keys?all=true")
            .expect(202)
            .requireHeader("Location");
    await("the deletion of " + bucket)
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(500))
        .until(
            () -> node.client().get(progress).expect(200).json().path("state").asText(),
            "done"::equals);
  }

  /**
   * Returns the size of a file or a directory tree, in which files may vanish meanwhile. The
   * unpacked native libraries do not count, because they would dominate at this scale.
   */
  private static long size(File file) {
    if (file.getName().equals("native")) {
      return 0;
    }
    File[] children = file.listFiles();
    long bytes = children == null ? file.length() : 0;
    for (File child : children == null ? new File[0] : children) {
      bytes += size(child);
    }
    return bytes;
  }
}
