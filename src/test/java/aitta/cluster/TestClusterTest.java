package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@link TestCluster} fixture itself, with fake node processes. */
@Tag("extended")
class TestClusterTest {
  @TempDir static Path folder;
  private static Path fake;

  @BeforeAll
  static void launchFakeNode() throws IOException {
    fake = folder.resolve("fake");
    Files.writeString(
        fake,
        "exec \"$JAVA_HOME/bin/java\" $JAVA_OPTS -cp '%s' %s \"$@\""
            .formatted(
                Path.of("target", "test-classes").toAbsolutePath(), FakeNode.class.getName()));
  }

  @Test
  void nodesCanBeKilledStoppedPausedAndRestartedWithTheirData() {
    TestCluster cluster = TestCluster.of("fixture", 2).program(fake).arguments("--config", "x");
    try (cluster) {
      cluster.start();
      TestNode node = cluster.node(0);
      assertThat(node.logSinceStart()).contains("arguments node --config x");

      node.client().put("/kept", "here").expect(204);
      node.kill();
      assertThat(node.isRunning()).isFalse();
      assertThat(node.isReady()).isFalse();
      node.startAndAwaitReady();
      assertThat(node.client().get("/kept").text()).isEqualTo("here");

      assertThat(node.term()).isZero();
      node.wipe();
      node.startAndAwaitReady();
      node.client().get("/kept").expect(404);

      node.pause();
      node.resume();
      assertThat(node.isReady()).isTrue();
      assertThat(cluster.node(1).isReady()).isTrue();
    }
    assertThat(cluster.nodes()).noneMatch(TestNode::isRunning);
    assertThat(cluster.home()).doesNotExist();
  }

  @Test
  void refusedStartIsReportedAtOnceWithItsExitCode() {
    try (TestCluster cluster = TestCluster.of("fixture-refused", 1).program(fake).prepare()) {
      TestNode node = cluster.node(0);
      node.env().put("AITTA_CLUSTER", "other");
      node.start();
      assertThat(node.awaitExit()).isEqualTo(3);
      assertThat(node.logSinceStart()).contains("refused");
      node.start();
      assertThatThrownBy(node::awaitReady).hasMessageContaining("ended instead of getting ready");
    }
  }

  @Test
  void waitForSeveralNodesFailsWithTheLogOfOneThatHasExited() {
    try (TestCluster cluster = TestCluster.of("fixture-one-refused", 2).program(fake).prepare()) {
      cluster.node(0).start();
      cluster.node(0).pause(); // It never gets ready, like a node that waits for the other one.
      cluster.node(1).env().put("AITTA_CLUSTER", "other");
      cluster.node(1).start();
      assertThatThrownBy(() -> TestNode.awaitAllReady(cluster.nodes()))
          .hasMessageContaining("n2 ended instead of getting ready")
          .hasMessageFindingMatch(":\n.*refused");
    }
  }

  @Test
  void requestPathsAreSentVerbatim() throws IOException {
    try (TestCluster cluster = TestCluster.of("fixture-paths", 1).program(fake).start()) {
      TestNode node = cluster.node(0);
      byte[] dots = "..".getBytes(StandardCharsets.US_ASCII);
      for (String path :
          List.of(
              Paths.key("b", "a/b+c.~"),
              Paths.key("b", dots),
              Paths.key("b", new byte[] {0, '%', (byte) 0xff}))) {
        assertThat(node.client().get(path).text()).isEqualTo(path);
      }
      assertThat(Paths.key("b", dots)).isEqualTo("/v1/buckets/b/keys/%2E%2E");
      try (RawHttpConnection connection = node.connect()) {
        connection.send(RawHttpConnection.request("GET", "/one", null));
        connection.send(RawHttpConnection.request("GET", "/two", null));
        assertThat(connection.read().text()).isEqualTo("/one");
        assertThat(connection.read().text()).isEqualTo("/two");
        assertThat(connection.exchange("PUT", "/kept", new byte[3]).status()).isEqualTo(204);
      }
    }
  }

  @Test
  @Tag("external")
  void partitionSeparatesNodesButTheTestStillReachesThem() {
    try (TestCluster cluster =
        TestCluster.of("fixture-cut", 3).program(fake).in(TestNetwork.open(3)).start()) {
      assertThat(reaches(cluster, 0, 2)).isTrue();
      cluster.network().cut(Set.of(0, 1), Set.of(2));
      assertThat(reaches(cluster, 0, 2)).isFalse();
      assertThat(reaches(cluster, 2, 1)).isFalse();
      assertThat(reaches(cluster, 1, 0)).isTrue();
      assertThat(cluster.nodes()).allMatch(TestNode::isReady);
      cluster.network().heal();
      await().until(() -> reaches(cluster, 0, 2));
      assertThat(reaches(cluster, 2, 1)).isTrue();
    }
  }

  private static boolean reaches(TestCluster cluster, int from, int to) {
    return cluster.client(from).get("/reach/" + cluster.node(to).peerAddress()).status() == 200;
  }
}
