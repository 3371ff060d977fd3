package aitta.server.node;

import static org.awaitility.Awaitility.await;

import aitta.cluster.FreeTestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Cluster of nodes {@code n1}, {@code n2}, … in one process. Each has all of them as seeds. */
public final class InProcessCluster implements AutoCloseable {
  /** Limit for conditions; longer than all timeouts in {@link InProcessNode}. */
  public static final Duration PATIENCE = Duration.ofSeconds(30);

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

  public InProcessCluster start() {
    nodes.forEach(InProcessNode::start);
    awaitReady();
    return this;
  }

  /** Node {@code n<number>}, counted from 1. */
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

  /** Adds a node with the same seeds, which is stopped with the others. */
  InProcessNode another(String id) {
    InProcessNode node = new InProcessNode(home, id, freePorts(1).get(0), seeds);
    node.with("AITTA_INITIAL_NODES", Integer.toString(ports.size()));
    nodes.add(node);
    return node;
  }

  void awaitReady() {
    nodes.forEach(InProcessCluster::awaitReady);
  }

  static void awaitReady(InProcessNode node) {
    await(node + " is ready").atMost(PATIENCE).until(node::isReady);
  }

  /** Waits until each running node can reach exactly the running nodes. */
  public void awaitTogether() {
    List<String> all =
        nodes.stream()
            .filter(InProcessNode::isAlive)
            .map(InProcessNode::toString)
            .sorted()
            .toList();
    for (InProcessNode node : nodes) {
      if (node.isAlive()) {
        await(node + " sees " + all)
            .atMost(PATIENCE)
            .until(() -> node.isReady() && node.reachable().equals(all));
      }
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
