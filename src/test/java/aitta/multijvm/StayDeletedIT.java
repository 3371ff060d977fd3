package aitta.multijvm;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.NodeContents;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Deletes keys while two nodes are down: an owner that has an old version, and a fallback node that
 * holds a newer version as a hint. Deleted keys must stay deleted, and rewritten keys must keep
 * their new value. This must hold whichever node returns first, and both before and after
 * tombstones are garbage-collected.
 */
@AcceptanceTest
class StayDeletedIT {
  // The number of keys that each call of keys() marks for deletion, and also the number that it
  // marks for rewriting.
  private static final int KEYS = 6;

  /** A time in which tombstones would be garbage-collected if all nodes were up. */
  private static final Duration SOME_ROUNDS = Duration.ofSeconds(4);

  // Maps each key's path to its causal context from before the first write.
  private final Map<String, String> untouched = new HashMap<>();
  private final List<String> deleted = new ArrayList<>();
  private final List<String> rewritten = new ArrayList<>();

  @Test
  @Tag("endurance") // The simulation covers every order in which nodes return.
  @FaultyCluster(nodes = 4)
  void keysDeletedWhileAnOwnerAndItsFallbackAreDownStayDeleted(Faults faults) {
    TestNode observer = faults.node(0);
    TestNode first = faults.node(2);
    TestNode second = faults.node(3);
    // For ofFirst, the first node is an owner and the second is the fallback node. For ofSecond,
    // the roles are swapped.
    List<String> ofFirst = keys(observer, second, "a");
    List<String> ofSecond = keys(observer, first, "b");
    writeAll(observer, ofFirst, "old");
    writeAll(observer, ofSecond, "old");

    first.pause();
    TestCluster.awaitUnreachable(observer, List.of(first));
    writeAll(observer, ofFirst, "newer");
    awaitHeld(second, first);
    second.kill();
    TestCluster.awaitUnreachable(observer, List.of(second));
    first.resume();
    await("the paused node to be up again")
        .until(() -> TestCluster.statuses(observer).get(first.id()).equals("up"));
    writeAll(observer, ofSecond, "newer");
    awaitHeld(first, second);
    first.kill();
    TestCluster.awaitUnreachable(observer, List.of(first));
    ofFirst.forEach(path -> observer.client().delete(path + "?timeout=10s").expect(204));
    ofSecond.forEach(path -> observer.client().delete(path + "?timeout=10s").expect(204));
    rewritten.forEach(
        path -> observer.client().put(path + "?timeout=10s", "again " + path).expect(204));
    expectStayed(List.of(observer, faults.node(1)));

    first.startAndAwaitReady();
    await("tombstones to be kept while a node with an old version is down")
        .during(SOME_ROUNDS)
        .until(() -> deleted.stream().noneMatch(path -> isTombstoneCollected(observer, path)));
    expectStayed(List.of(observer, faults.node(1), first));

    second.startAndAwaitReady();
    expectStayed(faults.cluster().nodes());
    awaitTombstonesCollected(faults.cluster().nodes());
    expectStayed(faults.cluster().nodes());
  }

  /**
   * Returns keys that {@code noOwner} does not own. Half of them will be rewritten after the
   * delete.
   */
  private List<String> keys(TestNode observer, TestNode noOwner, String prefix) {
    String bucket = Paths.fresh("stay-deleted");
    List<String> paths = new ArrayList<>();
    for (int i = 0; paths.size() < 2 * KEYS; i++) {
      if (!NodeContents.owners(observer, bucket, prefix + i).contains(noOwner.id())) {
        String path = Paths.key(bucket, prefix + i);
        untouched.put(path, observer.client().get(path).expect(404).context());
        (paths.size() < KEYS ? deleted : rewritten).add(path);
        paths.add(path);
      }
    }
    return paths;
  }

  private static void writeAll(TestNode node, List<String> paths, String value) {
    paths.forEach(
        path -> node.client().put(path + "?w=all&timeout=10s", value + " " + path).expect(204));
  }

  private static void awaitHeld(TestNode fallback, TestNode owner) {
    await(fallback.id() + " to hold hints for " + owner.id())
        .until(() -> NodeContents.hintsHeld(fallback, owner.id()) >= 2 * KEYS);
  }

  private void awaitTombstonesCollected(List<TestNode> nodes) {
    for (TestNode node : nodes) {
      await("tombstones to be collected, as " + node.id() + " sees it")
          .pollInterval(Duration.ofMillis(200))
          .until(() -> deleted.stream().allMatch(path -> isTombstoneCollected(node, path)));
    }
    for (String path : deleted) {
      assertThat(NodeContents.of(nodes.get(0), path))
          .as("copies of %s", path)
          .hasSize(3)
          .allSatisfy(copy -> assertThat(copy.versions()).isEmpty());
    }
  }

  /**
   * Returns whether the key's tombstone is garbage-collected. A read then returns 404 with the same
   * causal context as before the key was first written.
   */
  private boolean isTombstoneCollected(TestNode node, String path) {
    Reply reply = node.client().get(path + "?r=one");
    return reply.status() == 404 && reply.context().equals(untouched.get(path));
  }

  private void expectStayed(List<TestNode> nodes) {
    for (TestNode node : nodes) {
      deleted.forEach(path -> answer(node, path).expect(404));
      rewritten.forEach(
          path -> assertThat(answer(node, path).expect(200).text()).isEqualTo("again " + path));
    }
  }

  /**
   * Reads a key, retrying while a restarted node is not listening yet or has not found its peers.
   */
  private static Reply answer(TestNode node, String path) {
    Reply[] answer = new Reply[1];
    await("an answer of " + node.id())
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .until(() -> {
          answer[0] = node.client().get(path + "?" + SHORT_TIMEOUT);
          return answer[0].status() != 503;
        });
    return answer[0];
  }
}
