package aitta.cli.local;

import aitta.server.support.config.SecuritySettings;
import aitta.server.support.config.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Nodes of a local cluster and their settings.
 *
 * @param nodes 1 to 9
 * @param firstPeerPort port for peers of n1; the others have the next ones
 * @param firstHttpPort HTTP port of n1; the others have the next ones
 * @param data parent of all nodes' folders
 * @param authorities PEM file of the authorities that sign the nodes' certificates; null without
 *     encryption
 * @param asksForTokens whether access control is on
 * @param firstRedisPort port of n1 for clients of Redis; the others have the next ones; 0 for none
 * @param firstRedisClusterPort the same for clients of a Redis cluster
 */
public record ClusterPlan(
    int nodes,
    int firstPeerPort,
    int firstHttpPort,
    Path data,
    Path authorities,
    boolean asksForTokens,
    int firstRedisPort,
    int firstRedisClusterPort) {
  public static final int MAX_NODES = 9;

  /** Port of Redis itself, and one that is like it. */
  private static final int REDIS_PORT = 6379;

  private static final int REDIS_CLUSTER_PORT = 7379;

  /** Number of seeds: enough that one of them is up when a node comes back. */
  private static final int SEEDS = 3;

  /**
   * Checks the plan.
   *
   * @throws IllegalArgumentException naming the flag, if a number is out of bounds
   */
  public ClusterPlan {
    if (nodes < 1 || nodes > MAX_NODES) {
      throw new IllegalArgumentException("--nodes must be from 1 to " + MAX_NODES);
    }
    checkPorts("--port", firstPeerPort, nodes);
    checkPorts("--http-port", firstHttpPort, nodes);
    if (Math.abs(firstPeerPort - firstHttpPort) < nodes) {
      throw new IllegalArgumentException(
          "--port and --http-port must be at least " + nodes + " apart for " + nodes + " nodes");
    }
  }

  /** Makes a plan without encryption and access control. */
  public ClusterPlan(int nodes, int firstPeerPort, int firstHttpPort, Path data) {
    this(nodes, firstPeerPort, firstHttpPort, data, null, false, 0, 0);
  }

  private static void checkPorts(String flag, int first, int count) {
    if (first < 1 || first + count - 1 > 65535) {
      throw new IllegalArgumentException(
          flag + " must be from 1 to " + (65536 - count) + " for " + count + " nodes");
    }
  }

  /** All nodes, in the order of their numbers. */
  public List<NodePlan> list() {
    return IntStream.range(0, nodes)
        .mapToObj(
            i -> {
              String id = "n" + (i + 1);
              return new NodePlan(
                  id, firstPeerPort + i, firstHttpPort + i, data.resolve(id), authorities != null);
            })
        .toList();
  }

  /** Folders of nodes that an earlier plan had beyond this one. */
  List<Path> leftOut() {
    return IntStream.rangeClosed(nodes + 1, MAX_NODES)
        .mapToObj(i -> data.resolve("n" + i))
        .filter(Files::isDirectory)
        .toList();
  }

  /**
   * Environment variables that the plan sets for a node. Others, such as {@code AITTA_REPLICAS},
   * are inherited.
   */
  public Map<String, String> environment(NodePlan node) {
    Map<String, String> environment = new HashMap<>();
    environment.put("AITTA_NODE_ID", node.id());
    environment.put("AITTA_HOST", NodePlan.HOST);
    environment.put("AITTA_BIND", NodePlan.HOST);
    environment.put("AITTA_PORT", Integer.toString(node.peerPort()));
    environment.put("AITTA_HTTP_PORT", Integer.toString(node.httpPort()));
    if (firstRedisPort != 0) {
      environment.put("AITTA_REDIS_PORT", Integer.toString(portOf(node, firstRedisPort)));
    }
    if (firstRedisClusterPort != 0) {
      environment.put(
          "AITTA_REDIS_CLUSTER_PORT", Integer.toString(portOf(node, firstRedisClusterPort)));
    }
    environment.put(
        "AITTA_SEEDS",
        list().stream().limit(SEEDS).map(NodePlan::peerAddress).collect(Collectors.joining(",")));
    environment.put("AITTA_INITIAL_NODES", Integer.toString(nodes));
    environment.put("AITTA_DATA_DIR", node.data().toString());
    environment.put("AITTA_LOG_FILE", node.logFile().toString());
    return environment;
  }

  /** Port of a node among those in a row, of which n1 has the first. */
  int portOf(NodePlan node, int first) {
    return first + node.httpPort() - firstHttpPort;
  }

  /**
   * Reads the settings as the nodes will, so that a wrong variable causes one error instead of one
   * per node.
   *
   * @return this plan with the encryption, access control and Redis ports of the settings
   * @throws aitta.server.support.config.InvalidSettingException if the nodes would not start with
   *     them
   */
  public ClusterPlan under(Map<String, String> inherited) {
    Settings settings = null;
    for (NodePlan node : list()) {
      Map<String, String> environment = new HashMap<>(inherited);
      environment.putAll(environment(node));
      settings = Settings.load(Optional.empty(), environment);
    }
    SecuritySettings security = settings.security();
    return new ClusterPlan(
        nodes,
        firstPeerPort,
        firstHttpPort,
        data,
        security.tls().map(SecuritySettings.Tls::authorities).orElse(null),
        security.tokensFile().isPresent(),
        settings.redis().port(),
        settings.redis().clusterPort());
  }

  /**
   * Adds ports for clients of Redis that nobody uses.
   *
   * @param inherited variables of the nodes; where one chooses such a port, or none, that holds
   */
  public ClusterPlan offeringRedis(Map<String, String> inherited) {
    boolean hasPort = inherited.containsKey("AITTA_REDIS_PORT");
    boolean hasClusterPort = inherited.containsKey("AITTA_REDIS_CLUSTER_PORT");
    ClusterPlan plan =
        withRedis(
            hasPort ? firstRedisPort : FreePorts.findRow(REDIS_PORT, this), firstRedisClusterPort);
    return hasClusterPort
        ? plan
        : plan.withRedis(plan.firstRedisPort, FreePorts.findRow(REDIS_CLUSTER_PORT, plan));
  }

  private ClusterPlan withRedis(int port, int clusterPort) {
    return new ClusterPlan(
        nodes, firstPeerPort, firstHttpPort, data, authorities, asksForTokens, port, clusterPort);
  }
}
