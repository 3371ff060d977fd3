package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.RingChecks;
import aitta.cluster.SlowLinks;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNetwork;
import aitta.cluster.TestNode;
import aitta.core.ring.ReplicationPlan;
import aitta.testing.TestLimits;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A cluster with one node for each replica of a replication plan. Every node has its own network
 * namespace, and the links between regions are slow.
 */
final class RegionalCluster implements AutoCloseable {
  static final int PEER_PORT = 7600;

  private final String plan;
  private final List<String> regions = new ArrayList<>(); // by index of the node
  private final TestCluster cluster;
  private SlowLinks links;

  /**
   * Configures the cluster without starting it.
   *
   * @param config lines of the nodes' configuration file
   */
  RegionalCluster(String name, String plan, String... config) {
    this.plan = plan;
    for (ReplicationPlan.Region region : ReplicationPlan.parse(plan).regions()) {
      regions.addAll(Collections.nCopies(region.replicas(), region.name()));
    }
    cluster = TestCluster.of(name, regions.size()).heap("256m").config(config);
    // The plan then only reorders the owners, which shortens the start.
    cluster.with("AITTA_REPLICAS", Integer.toString(regions.size()));
  }

  /** Starts the nodes, sets the plan, and waits until every node owns every range. */
  void start(Duration roundTrip) {
    cluster.in(TestNetwork.open(regions.size())).prepare();
    links =
        SlowLinks.between(
            cluster.network(),
            (from, to) -> !regions.get(from).equals(regions.get(to)),
            PEER_PORT,
            roundTrip.dividedBy(2));
    for (int i = 0; i < regions.size(); i++) {
      cluster.node(i).env().put("AITTA_ZONE", regions.get(i) + "-" + i);
      cluster.node(i).start();
    }
    cluster.nodes().forEach(node -> node.awaitReady(TestLimits.WAIT.multipliedBy(2)));
    cluster.awaitAllUp();
    cluster.node(0).run("replicas " + plan + " --wait 4m");
    awaitOwners(cluster.nodes());
    cluster.awaitHealthy();
  }

  TestCluster cluster() {
    return cluster;
  }

  /** Returns the links between the regions. */
  SlowLinks links() {
    return links;
  }

  List<TestNode> nodesIn(String... names) {
    List<TestNode> all = cluster.nodes();
    return all.stream()
        .filter(node -> List.of(names).contains(regions.get(all.indexOf(node))))
        .toList();
  }

  /** Waits until these nodes agree that they are the only members, and own every range. */
  static void awaitOwners(List<TestNode> nodes) {
    nodes.forEach(node -> RingChecks.awaitAtTarget(node, ids(nodes), nodes.size()));
  }

  /** Waits until every range that has a Raft log is led by a node in the given region. */
  void awaitLeadersIn(String region) {
    List<TestNode> nodes = nodesIn(region);
    await("all leaders to be in " + region)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() ->
            assertThat(raftGroups(nodes.get(0)))
                .isNotEmpty()
                .allMatch(range -> ids(nodes).contains(range.path("leader").asText())));
  }

  static JsonNode raftGroups(TestNode observer) {
    return observer.client().get("/v1/cluster/leaders").expect(200).json().path("ranges");
  }

  private static Set<String> ids(List<TestNode> nodes) {
    return nodes.stream().map(TestNode::id).collect(Collectors.toSet());
  }

  @Override
  public void close() {
    try (cluster) {
      if (links != null) {
        links.close();
      }
    }
  }
}
