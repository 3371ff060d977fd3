package aitta.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.ClusterReport;
import aitta.api.ClusterReport.Status;
import aitta.api.RingReport;
import aitta.core.model.Key;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TopologyTest {
  private static final Key KEY = Key.of("b", "k");
  private static final int RANGE = KEY.range(16);
  private static final Observed SERVING = new Observed(Map.of(), Map.of());

  private record Observed(Map<String, NodeHealth.State> states, Map<String, Integer> load)
      implements NodeOrder.Nodes {
    @Override
    public NodeHealth.State state(URI address) {
      return states.getOrDefault(address.getHost(), NodeHealth.State.SERVING);
    }

    @Override
    public int load(URI address) {
      return load.getOrDefault(address.getHost(), 0);
    }
  }

  @Test
  void keyIsRoutedToTheReplicasOfItsHashRange() {
    Topology topology = known();
    assertThat(topology.owners(KEY)).containsExactly(uri("h2:2"), uri("h3:3"));
  }

  @Test
  void ownerIsKeptEvenIfTheReportingNodeCannotReachIt() {
    Topology topology =
        known()
            .with(
                report(node("n2", "h2:2", Status.UNREACHABLE), node("n3", "h3:3", Status.UP)),
                "http");
    assertThat(topology.owners(KEY)).containsExactly(uri("h2:2"), uri("h3:3"));
  }

  @Test
  void hashRingWithAnOlderVersionIsIgnored() {
    Topology topology = known();
    assertThat(topology.with(ring(6, "n1"))).isSameAs(topology);
    assertThat(topology.with(ring(8, "n1")).owners(KEY)).containsExactly(uri("h1:1"));
  }

  @Test
  void hashRingWithMissingKeyRangesIsIgnored() {
    Topology topology = known();
    RingReport ring = ring(9, "n1");
    assertThat(topology.with(new RingReport("id", 9, 3, List.of(), "3"))).isSameAs(topology);
    assertThat(topology.with(new RingReport("id", 9, 3, ring.ranges().subList(0, 15), "3")))
        .isSameAs(topology);
    assertThat(topology.with(new RingReport("id", 9, 3, ring.ranges().subList(8, 16), "3")))
        .isSameAs(topology);
  }

  @Test
  void nodesWithAMalformedAddressAreIgnored() {
    Topology topology =
        Topology.unknown(null)
            .with(
                report(
                    node("n1", "", Status.UP),
                    node("n2", "no port", Status.UP),
                    node("n3", "h3:3", Status.UP)),
                "https");
    assertThat(topology.nodes()).containsExactly(Map.entry("n3", URI.create("https://h3:3")));
  }

  @Test
  void healthyReplicasOfAKeyAreTriedBeforeAllOtherNodes() {
    HttpCall call = HttpCall.read("/").on(KEY, true);
    List<URI> given = List.of(uri("seed:9"), uri("h1:1"));
    assertThat(NodeOrder.order(call, known(), given, 0, SERVING))
        .startsWith(uri("h2:2"), uri("h3:3"))
        .containsExactlyInAnyOrder(uri("h1:1"), uri("h2:2"), uri("h3:3"), uri("seed:9"));
    assertThat(
            NodeOrder.order(
                call,
                known(),
                given,
                0,
                new Observed(Map.of("h2", NodeHealth.State.NOT_SERVING), Map.of())))
        .startsWith(uri("h3:3"))
        .endsWith(uri("h2:2"));
  }

  @Test
  void conditionalWritesGoToTheFirstReplicaWhileOtherRequestsAreLoadBalanced() {
    Set<URI> conditional = new HashSet<>();
    Set<URI> plain = new HashSet<>();
    for (int salt = 0; salt < 16; salt++) {
      HttpCall call = HttpCall.read("/");
      List<URI> given = List.of(uri("seed:9"));
      conditional.add(NodeOrder.order(call.on(KEY, true), known(), given, salt, SERVING).get(0));
      plain.add(NodeOrder.order(call.on(KEY, false), known(), given, salt, SERVING).get(0));
    }
    assertThat(conditional).containsExactly(uri("h2:2"));
    assertThat(plain).containsExactlyInAnyOrder(uri("h2:2"), uri("h3:3"));
  }

  @Test
  void seedNodesAreUsedUntilTheTopologyIsKnown() {
    HttpCall call = HttpCall.read("/").on(KEY, false);
    assertThat(NodeOrder.order(call, Topology.unknown(null), List.of(uri("seed:9")), 5, SERVING))
        .containsExactly(uri("seed:9"));
  }

  @Test
  void ownerWithFewerRequestsInFlightIsPreferred() {
    Observed nodes = new Observed(Map.of(), Map.of("h2", 2, "h3", 1));
    for (int salt = 0; salt < 2; salt++) {
      assertThat(
              NodeOrder.order(HttpCall.read("/").on(KEY, false), known(), List.of(), salt, nodes))
          .containsExactly(uri("h3:3"), uri("h2:2"), uri("h1:1"));
    }
  }

  @Test
  void whileANodeIsServingNoCallUsesADeadNodeAndNoListingAnIsolatedOne() {
    Observed nodes =
        new Observed(
            Map.of("h2", NodeHealth.State.DOWN, "h3", NodeHealth.State.NOT_SERVING), Map.of());
    HttpCall call = HttpCall.read("/");
    assertThat(NodeOrder.order(call, known(), List.of(), 0, nodes)).containsExactly(uri("h1:1"));
    assertThat(NodeOrder.order(call.on(KEY, false), known(), List.of(), 0, nodes))
        .containsExactly(uri("h1:1"), uri("h3:3"));
  }

  @Test
  void ownersInTheRegionOfTheFirstContactAreTriedFirstAndShareTheLoad() {
    Topology topology = Topology.unknown(null).with(twoRegions("us1", "eu", "us"), "http");
    topology = topology.with(ring(7, "eu1", "eu2", "us1", "us2"));
    List<String> first = new ArrayList<>();
    for (int salt = 0; salt < 4; salt++) {
      List<String> hosts = hosts(topology, salt);
      first.add(hosts.get(0));
      assertThat(hosts.subList(2, 4)).containsExactlyInAnyOrder("eu1", "eu2");
      assertThat(hosts).endsWith("us3", "eu3");
    }
    assertThat(first).containsExactlyInAnyOrder("us1", "us1", "us2", "us2");
  }

  @Test
  void clientKeepsItsZoneWhenThePlanChangesAndARemoteNodeReports() {
    Topology topology =
        Topology.unknown(null).with(twoRegions("us1", "*", "*"), "http").with(ring(7, "eu1"));
    assertThat(hosts(topology, 0)).startsWith("eu1");
    topology =
        topology.with(twoRegions("eu1", "eu", "us"), "http").with(ring(8, "eu1", "eu2", "us2"));
    assertThat(hosts(topology, 0)).startsWith("us2").endsWith("eu3");
  }

  @Test
  void namedRegionOverridesTheFirstContactEvenIfOnlyTheWildcardMatchesIt() {
    for (String eu : List.of("eu", "*")) {
      Topology topology =
          Topology.unknown("eu")
              .with(twoRegions("us1", eu, "us"), "http")
              .with(ring(7, "us1", "eu2"));
      assertThat(hosts(topology, 0)).startsWith("eu2", "us1", "eu1", "eu3");
    }
  }

  private static List<String> hosts(Topology topology, int salt) {
    return NodeOrder.order(HttpCall.read("/").on(KEY, false), topology, List.of(), salt, SERVING)
        .stream()
        .map(URI::getHost)
        .toList();
  }

  /** Returns a report on six nodes, each of which has its id as its zone and its host name. */
  private static ClusterReport twoRegions(String reporter, String regionOfEu, String regionOfUs) {
    List<ClusterReport.Node> nodes = new ArrayList<>();
    for (String id : List.of("eu1", "eu2", "eu3", "us1", "us2", "us3")) {
      nodes.add(node(id, id + ":1", Status.UP, id.startsWith("eu") ? regionOfEu : regionOfUs));
    }
    return new ClusterReport(
        reporter, 4, 16, 7, nodes, List.of(), List.of(), List.of(), null, List.of(), null);
  }

  private static Topology known() {
    return Topology.unknown(null)
        .with(
            report(
                node("n1", "h1:1", Status.UP),
                node("n2", "h2:2", Status.UP),
                node("n3", "h3:3", Status.UP)),
            "http")
        .with(ring(7, "n2", "n3", "gone"));
  }

  private static RingReport ring(long version, String... owners) {
    List<RingReport.Range> ranges = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      List<String> ids = i == RANGE ? List.of(owners) : List.of("n1");
      ranges.add(new RingReport.Range(i, "0", "f", ids, List.of(), 1));
    }
    return new RingReport("id", version, 3, ranges, "3");
  }

  private static ClusterReport report(ClusterReport.Node... nodes) {
    return new ClusterReport(
        "n1", 3, 16, 7, List.of(nodes), List.of(), List.of(), List.of(), "3", List.of(), null);
  }

  private static ClusterReport.Node node(String id, String http, Status status) {
    return node(id, http, status, null);
  }

  private static ClusterReport.Node node(String id, String http, Status status, String region) {
    return new ClusterReport.Node(
        id, "p", http, id, 1, status, null, null, 1, 0, 0, 0, Map.of(), 0, false, 0, null, null,
        null, region, null, null, List.of());
  }

  private static URI uri(String address) {
    return URI.create("http://" + address);
  }
}
