package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.multijvm.workload.BucketFollower;
import aitta.multijvm.workload.SteadyWorkload;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Reads the change feed of a bucket while nodes are killed and paused. At the end, the state that
 * each client built from the feed must equal a listing of the bucket.
 */
@AcceptanceTest
@Tag("extended")
class FeedIT {
  private static final int READERS = 3;

  @Test
  @FaultyCluster(nodes = 3)
  void readersOfABucketMissNothingWhileNodesAreKilledAndFrozen(Faults faults) {
    follow(faults, Paths.fresh("followed"), false);
  }

  @Test
  @FaultyCluster(nodes = 3)
  void readersOfAStrongBucketMissNothingWhileNodesAreKilledAndFrozen(Faults faults) {
    String bucket = Paths.fresh("followed");
    faults
        .cluster()
        .client(0)
        .putJson(Paths.bucket(bucket), "{\"consistency\":\"strong\"}")
        .expect(200);
    follow(faults, bucket, true);
  }

  private static void follow(Faults faults, String bucket, boolean isStrong) {
    TestCluster cluster = faults.cluster();
    List<BucketFollower> readers = new ArrayList<>();
    for (int i = 0; i < READERS; i++) {
      readers.add(new BucketFollower(cluster.nodes(), bucket, i));
    }
    AtomicBoolean stopped = new AtomicBoolean();
    SteadyWorkload work = new SteadyWorkload(bucket, cluster.nodes(), Duration.ofSeconds(4));
    try (Workers.Running<Integer> writing = work.start(4, faults.random());
        Workers.Running<Boolean> reading =
            Workers.start(READERS, i -> follow(readers.get(i), stopped))) {
      awaitMore(work, writing);
      TestNode killed = cluster.node(2);
      work.avoid(killed); // Otherwise the writers would spend their time waiting for the dead node.
      killed.kill();
      awaitMore(work, writing);
      killed.startAndAwaitReady();
      work.use(killed);
      TestNode frozen = cluster.node(1);
      work.avoid(frozen);
      frozen.pause();
      awaitMore(work, writing);
      frozen.resume();
      work.use(frozen);
      awaitMore(work, writing);
      work.finish(writing);
      cluster.awaitHealthy();
      stopped.set(true);
      reading.join();
    }
    Map<String, String> listed = listed(cluster.client(0), bucket);
    assertThat(listed).hasSizeGreaterThan(100);
    for (BucketFollower reader : readers) {
      if (!isStrong) {
        // The feed reads one owner of each range, and that owner may still be receiving hints.
        await("the feed's owners to have all writes")
            .untilAsserted(() -> {
              reader.follow("0s");
              assertThat(reader.etags()).isEqualTo(listed);
            });
      }
      await("the end of a feed").until(() -> reader.follow("0s"));
      System.out.println("a reader of " + listed.size() + " keys had " + reader);
      assertThat(reader.etags()).isEqualTo(listed);
    }
  }

  private static boolean follow(BucketFollower reader, AtomicBoolean stopped) {
    while (!stopped.get()) {
      Workers.think();
      reader.follow("2s");
    }
    return true;
  }

  private static void awaitMore(SteadyWorkload work, Workers.Running<Integer> running) {
    int before = work.operations();
    await("operations").until(() -> running.isDone() || work.operations() > before + 300);
  }

  private static Map<String, String> listed(TestClient client, String bucket) {
    Map<String, String> etags = new TreeMap<>();
    JsonNode page =
        client
            .get(Paths.bucket(bucket) + "/keys?include=meta&strict=true&limit=10000")
            .expect(200)
            .json();
    page.path("keys")
        .forEach(key -> etags.put(key.path("key").asText(), key.path("etag").asText()));
    return etags;
  }
}
