package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.DataDirectoryCopy;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that tombstones are garbage-collected only when no owner, hint or late message could
 * resurrect the deleted value. The causal context of a 404 shows whether a replica still has the
 * tombstone.
 */
@AcceptanceTest
@Tag("extended")
class TombstoneIT {
  private static final int KEYS = 40;
  private final String bucket = Paths.fresh("reclaim");
  // Maps each key's path to its causal context from before the first write.
  private final Map<String, String> untouched = new TreeMap<>();

  @Test
  @FaultyCluster(nodes = 3)
  void tombstonesAreGarbageCollectedOnlyWhenAllOwnersAreUp(Faults faults) {
    TestCluster cluster = faults.cluster();
    writeAll(cluster);
    TestNode away = cluster.node(2);
    away.kill();
    TestCluster.awaitUnreachable(cluster.node(0), cluster.nodes().subList(2, 3));
    deleteEven(cluster);
    await("tombstones to be kept while an owner is down")
        .during(Duration.ofSeconds(5))
        .until(() ->
            // Check both live nodes, because either may be the first owner or hold the hint.
            evenFrom(0).allMatch(i -> hasTombstone(cluster.node(0), i))
                && evenFrom(0).allMatch(i -> hasTombstone(cluster.node(1), i)));

    away.startAndAwaitReady();
    cluster.client(1).put(path(0), "again").expect(204);
    awaitTombstonesCollected(cluster, 2);
    expectOddAt(cluster);
    for (TestNode node : cluster.nodes()) {
      assertThat(node.client().get(path(0)).expect(200).text()).isEqualTo("again");
    }
  }

  @Test
  @FaultyCluster(nodes = 3, discardAfterTest = true) // The alert about the rollback remains.
  @Tag("endurance")
  void ownerRestoredFromAnOldCopyResurrectsNoDeletedKeys(Faults faults) {
    TestCluster cluster = faults.cluster();
    writeAll(cluster);
    TestNode old = cluster.node(2);
    assertThat(old.term()).isZero();
    DataDirectoryCopy copy = DataDirectoryCopy.of(old);
    old.startAndAwaitReady();
    cluster.awaitAllUp();
    deleteEven(cluster);
    awaitTombstonesCollected(cluster, 0);

    old.kill();
    copy.rollBackInPlace();
    old.startAndAwaitReady();
    await("the restored node to rebuild its replicas")
        .until(() -> old.logSinceStart().contains("it missed a tombstone collection"));
    // An empty replica has no tombstones either, so first wait until it has been refilled.
    await("the remaining keys to be readable").untilAsserted(() -> expectOddAt(cluster));
    awaitTombstonesCollected(cluster, 0);
  }

  private void writeAll(TestCluster cluster) {
    for (int i = 0; i < KEYS; i++) {
      untouched.put(path(i), cluster.client(0).get(path(i)).expect(404).context());
      cluster.client(i % 3).put(path(i) + "?w=all", "v" + i).expect(204);
    }
  }

  private void deleteEven(TestCluster cluster) {
    for (int i = 0; i < KEYS; i += 2) {
      cluster.client(i / 2 % 2).delete(path(i)).expect(204);
    }
  }

  /**
   * Returns whether the key's tombstone has not been garbage-collected yet. Also returns true if
   * the read finds a value, because that value may come from an owner that has just restarted.
   */
  private boolean hasTombstone(TestNode node, int i) {
    Reply reply = node.client().get(path(i) + "?r=one");
    return reply.status() != 404 || !reply.context().equals(untouched.get(path(i)));
  }

  private void awaitTombstonesCollected(TestCluster cluster, int from) {
    for (TestNode node : cluster.nodes()) {
      await("tombstones to be collected on " + node.id())
          .pollInterval(Duration.ofMillis(200))
          .until(() -> evenFrom(from).noneMatch(i -> hasTombstone(node, i)));
    }
  }

  private static IntStream evenFrom(int from) {
    return IntStream.iterate(from, i -> i < KEYS, i -> i + 2);
  }

  private void expectOddAt(TestCluster cluster) {
    for (TestNode node : cluster.nodes()) {
      for (int i = 1; i < KEYS; i += 2) {
        String path = path(i) + "?r=one";
        assertThat(node.client().get(path).expect(200).text()).isEqualTo("v" + i);
      }
    }
  }

  private String path(int i) {
    return Paths.key(bucket, "k" + i);
  }
}
