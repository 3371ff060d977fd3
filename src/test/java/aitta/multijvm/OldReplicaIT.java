package aitta.multijvm;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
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
import aitta.multijvm.workload.RegisterLedger;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Restarts a node from an older copy of its data directory. The node must neither serve stale data
 * nor reuse the dots (version ids) of writes that it has forgotten.
 */
@AcceptanceTest
@Tag("extended")
class OldReplicaIT {
  private static final int KEYS = 30;

  private final String bucket = Paths.fresh("old-copy");
  private final List<RegisterLedger> ledgers = new ArrayList<>();

  @Test
  @FaultyCluster(nodes = 3)
  void nodeRestoredFromAnOldCopyLosesNoAcknowledgedWrite(Faults faults) {
    TestNode node = faults.node(0);
    TestNode other = faults.node(1);
    TestNode behind = faults.node(2);
    for (int i = 0; i < KEYS; i++) {
      ledgers.add(new RegisterLedger(Paths.key(bucket, "k" + i), true));
    }
    writeAll(node, "first");
    node.kill();
    DataDirectoryCopy copy = DataDirectoryCopy.of(node);
    node.startAndAwaitReady();
    writeAll(node, "second");
    faults.cluster().awaitAllUp();
    behind.pause();
    TestCluster.awaitUnreachable(node, List.of(behind));
    // Only the node that will be restored and the node that will be killed have this write.
    writeAll(node, "third");
    node.kill();
    copy.replaceOriginal();
    node.startAndAwaitReady();
    await(other.id() + " to report that it has seen a later state")
        .until(() -> node.logSinceStart().contains("has seen a later state"));
    other.kill();
    behind.resume();
    // Every read is expected to fail with 503.
    assertThat(readAll(node)).as("successful reads while no up-to-date owner is running").isZero();
    other.startAndAwaitReady();
    // Each read must be correct or get a 503. An overwrite can replace the third write only once
    // the one owner that still has it responds.
    await("every key to be readable again").until(() -> readAll(node) == KEYS);
    writeAll(node, "fourth");

    faults.cluster().awaitAllUp();
    for (TestNode observer : faults.cluster().nodes()) {
      await("every key to be readable through " + observer.id())
          .pollInterval(Duration.ofMillis(500))
          .until(() -> readAll(observer) == KEYS);
      await("every copy of " + observer.id())
          .untilAsserted(() -> {
            for (RegisterLedger ledger : ledgers) {
              Reply reply = observer.client().get(ledger.key() + "?r=one");
              assertThat(reply.expect(200).text()).isEqualTo("fourth");
            }
          });
    }
  }

  private void writeAll(TestNode node, String value) {
    for (RegisterLedger ledger : ledgers) {
      int number = ledger.write(value);
      // A node that has just started responds with 503 until it has found its peers.
      await("a write through " + node.id()).until(() -> isWritten(node, ledger, value));
      ledger.acknowledge(number);
    }
  }

  /** Reads every key, validates the results, and returns how many reads succeeded. */
  private int readAll(TestNode node) {
    int succeeded = 0;
    for (RegisterLedger ledger : ledgers) {
      int before = ledger.lastAcknowledged();
      Reply reply = tried(node, "GET", ledger, null);
      if (reply != null && reply.status() != 503) {
        assertThat(reply.status()).as("%s", reply).isIn(200, 300, 404);
        succeeded++;
        List<String> seen =
            reply.status() == 404
                ? List.of()
                : reply.status() == 300 ? reply.siblingTexts() : List.of(reply.text());
        assertThat(ledger.violations(before, seen)).as("%s", reply).isEmpty();
      }
    }
    return succeeded;
  }

  private static boolean isWritten(TestNode node, RegisterLedger ledger, String value) {
    Reply reply = tried(node, "PUT", ledger, value);
    return reply != null && reply.status() == 204;
  }

  /** Sends a request with a strict quorum. Returns null if the node does not respond. */
  private static Reply tried(TestNode node, String method, RegisterLedger ledger, String value) {
    byte[] body = value == null ? null : value.getBytes(StandardCharsets.UTF_8);
    // A write that timed out could become a sibling of a later one, so only reads give up early.
    String query = value == null ? "?strict=true&" + SHORT_TIMEOUT : "?strict=true";
    try {
      return node.client().trySend(method, ledger.key() + query, body);
    } catch (IOException e) {
      return null;
    }
  }
}
