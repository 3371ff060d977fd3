package aitta.server.node;

import static org.awaitility.Awaitility.await;

import aitta.cluster.FreeTestPorts;
import aitta.server.cluster.membership.view.MemberStage;
import aitta.testing.TestLimits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A test cluster whose nodes {@code n1}, {@code n2}, … run in one process. Every node is a seed.
 */
public final class InProcessCluster implements AutoCloseable {

  private final Path home;
  private final List<Integer> ports;
  private final String seeds;
  private final List<InProcessNode> nodes = new ArrayList<>();

  public InProcessCluster(Path home, int size) {
    this.home = home;
    ports = freePorts(size);
    seeds = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    for (int i = 0; i < size; i++) {
      nodes.add(new InProcessNode(home, "n" + (i + 1), ports.get(i), seeds));
    }
  }

  /** Keeps the nodes from suspecting a slow peer, for a test in which no member fails. */
  public InProcessCluster faultless() {
    nodes.forEach(node -> node.withConfig(TestLimits.FAULTLESS_CLUSTER_CONFIG));
    return this;
  }

  public InProcessCluster start() {
    try {
      nodes.forEach(InProcessNode::start);
      awaitMembers();
    } catch (RuntimeException | AssertionError e) {
      close(); // The caller has no cluster to close yet.
      throw e;
    }
    return this;
  }

  /** Returns the node {@code n<number>}. Numbers start at 1. */
  public InProcessNode node(int number) {
    return nodes.get(number - 1);
  }

  public List<InProcessNode> nodes() {
    return nodes;
  }

  String seeds() {
    return seeds;
  }

  Path home() {
    return home;
  }

  /**
   * Adds a node with the same seeds, without starting it. Closing the cluster also stops this node.
   */
  InProcessNode addNode(String id) {
    InProcessNode node = new InProcessNode(home, id, freePorts(1).get(0), seeds);
    node.with("AITTA_INITIAL_NODES", Integer.toString(ports.size()));
    nodes.add(node);
    return node;
  }

  void awaitReady() {
    nodes.forEach(InProcessCluster::awaitReady);
  }

  static void awaitReady(InProcessNode node) {
    await(node + " is ready").until(node::isReady);
  }

  /** Waits until every running node is ready and sees exactly the running nodes as reachable. */
  public void awaitConnected() {
    List<String> all =
        nodes.stream()
            .filter(InProcessNode::isAlive)
            .map(InProcessNode::toString)
            .sorted()
            .toList();
    for (InProcessNode node : nodes) {
      if (node.isAlive()) {
        await(node + " sees " + all).until(() -> node.isReady() && node.reachable().equals(all));
      }
    }
  }

  /** Waits until all running nodes are up in one Pekko cluster. */
  void awaitMembers() {
    awaitConnected();
    List<InProcessNode> running = nodes.stream().filter(InProcessNode::isAlive).toList();
    for (InProcessNode node : running) {
      await(node + " sees all nodes up")
          .until(() ->
              node.view().members().present().stream()
                      .filter(member -> member.status() == MemberStage.UP)
                      .count()
                  == running.size());
    }
  }

  static List<Integer> freePorts(int count) {
    return Stream.generate(FreeTestPorts::free).limit(count).toList();
  }

  @Override
  public void close() {
    nodes.forEach(InProcessNode::askToEnd);
    nodes.forEach(InProcessNode::close);
  }
}
