package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Deletes are forgotten when no owner, hint or late message could bring back what they deleted, and
 * not before. Whether a copy remembers one shows in the context of its 404.
 */
@AcceptanceTest
class TombstoneIT {
  private static final int KEYS = 40;
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private final String bucket = Paths.fresh("reclaim");
  private final Map<String, String> untouched = new TreeMap<>(); // contexts of keys nobody wrote

  @Test
  @FaultyCluster(nodes = 3)
  void deletesAreForgottenByAllOwnersOnlyWhenAllAreThereAndWhatWasWrittenAgainStays(Faults faults) {
    TestCluster cluster = faults.cluster();
    writeAll(cluster);
    TestNode away = cluster.node(2);
    away.kill();
    TestCluster.awaitUnreachable(cluster.node(0), cluster.nodes().subList(2, 3));
    deleteEven(cluster);
    await("deletes to be remembered as long as an owner is away")
        .during(Duration.ofSeconds(5))
        .atMost(LIMIT)
        .until(
            () ->
                // Whichever of the two is the first owner, and whichever keeps the hint.
                evenFrom(0).allMatch(i -> remembers(cluster.node(0), i))
                    && evenFrom(0).allMatch(i -> remembers(cluster.node(1), i)));

    away.startAndAwaitReady();
    cluster.client(1).put(path(0), "again").expect(204);
    awaitForgotten(cluster, 2);
    expectOddAt(cluster);
    for (TestNode node : cluster.nodes()) {
      assertThat(node.client().get(path(0)).expect(200).text()).isEqualTo("again");
    }
  }

  @Test
  @FaultyCluster(nodes = 3)
  void ownerWhoseDiskIsSetBackBehindAReclaimRevivesNothing(Faults faults) {
    TestCluster cluster = faults.cluster();
    writeAll(cluster);
    TestNode old = cluster.node(2);
    assertThat(old.term()).isZero();
    DataCopy copy = DataCopy.of(old);
    old.startAndAwaitReady();
    cluster.awaitAllUp();
    deleteEven(cluster);
    awaitForgotten(cluster, 0);

    old.kill();
    copy.turnBack();
    old.startAndAwaitReady();
    await("the copies to be built anew")
        .atMost(LIMIT)
        .until(() -> old.logSinceStart().contains("it missed a tombstone collection"));
    // An empty copy remembers no delete either: first there has to be something in it.
    await("what was not deleted").atMost(LIMIT).untilAsserted(() -> expectOddAt(cluster));
    awaitForgotten(cluster, 0);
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

  /** For a moment an owner that has just come back may be the one that is asked. */
  private boolean remembers(TestNode node, int i) {
    Reply reply = node.client().get(path(i) + "?r=one");
    return reply.status() != 404 || !reply.context().equals(untouched.get(path(i)));
  }

  private void awaitForgotten(TestCluster cluster, int from) {
    for (TestNode node : cluster.nodes()) {
      await("deletes to be forgotten by " + node.id())
          .atMost(LIMIT)
          .pollInterval(Duration.ofMillis(200))
          .until(() -> evenFrom(from).noneMatch(i -> remembers(node, i)));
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
