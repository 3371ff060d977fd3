package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.DelayingProxy;
import aitta.cluster.Paths;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a cluster in three zones, with a round trip of 40 ms between nodes. Each node listens on
 * 127.0.0.1 but advertises another loopback address. At that address, a {@link DelayingProxy}
 * receives and delays the traffic from the node's peers.
 */
@AcceptanceTest
@Tag("external") // macOS has no second loopback address unless root adds one.
class ZonesIT {
  private static final List<String> ZONES = List.of("a", "a", "b", "c");
  private static final String ADVERTISED = "127.0.0.2";
  private static final Duration ONE_WAY = Duration.ofMillis(20);
  private static final int KEYS = 24;
  private static final String STRICT = "?strict=true";

  private final TestCluster cluster = TestCluster.of("zones", ZONES.size());
  private final List<DelayingProxy> relays = new ArrayList<>();

  @AfterEach
  void stop() {
    cluster.close();
    relays.forEach(DelayingProxy::close);
  }

  @Test
  void twoZonesServeEveryKeyAfterTheThirdIsLost() throws IOException {
    start();
    List<TestNode> lost = cluster.nodes().subList(0, 2);
    List<TestNode> left = cluster.nodes().subList(2, 4);
    List<String> paths = new ArrayList<>();
    for (String bucket : List.of("eventual", cluster.client(0).createStrongBucket("strong"))) {
      for (int i = 0; i < KEYS; i++) {
        paths.add(Paths.key(bucket, "k" + i) + STRICT);
      }
    }
    paths.parallelStream().forEach(path -> cluster.client(0).put(path, "before").expect(204));
    assertThat(relays).allMatch(relay -> relay.passed() > 0);

    // The proxies keep accepting connections, so only the missing heartbeats reveal that the zone
    // is lost.
    lost.forEach(TestNode::kill);
    left.forEach(observer -> TestCluster.awaitUnreachable(observer, lost));

    TestClient b = left.get(0).client();
    TestClient c = left.get(1).client();
    paths.parallelStream()
        .forEach(path -> {
          assertThat(b.get(path).expect(200).text()).isEqualTo("before");
          c.put(path, "after").expect(204);
          assertThat(b.get(path).expect(200).text()).isEqualTo("after");
        });
  }

  private void start() throws IOException {
    cluster.prepare();
    for (int i = 0; i < ZONES.size(); i++) {
      TestNode node = cluster.node(i);
      int port = Integer.parseInt(node.env().get("AITTA_PORT"));
      try {
        relays.add(
            new DelayingProxy(
                ADVERTISED, port, List.of(new InetSocketAddress(node.host(), port)), ONE_WAY));
      } catch (BindException e) {
        fail("This test needs the loopback address " + ADVERTISED + ". Add it, or use Linux.", e);
      }
      node.env().put("AITTA_ZONE", ZONES.get(i));
      node.env().put("AITTA_HOST", ADVERTISED);
      node.env().put("AITTA_BIND", node.host());
    }
    String seeds =
        relays.stream()
            .map(relay -> ADVERTISED + ":" + relay.port())
            .collect(Collectors.joining(","));
    cluster.nodes().forEach(node -> node.env().put("AITTA_SEEDS", seeds));
    cluster.nodes().forEach(TestNode::start);
    TestNode.awaitAllReady(cluster.nodes());
    cluster.awaitHealthy();
  }
}
