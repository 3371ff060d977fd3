package aitta.cli.local;

import aitta.core.model.NodeId;
import aitta.core.ring.ReplicationPlan;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.support.config.SecuritySettings;
import aitta.server.support.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a local cluster and their settings. Node n1 uses the first port of each kind, and
 * the other nodes use the consecutive ports.
 *
 * @param nodes the number of nodes, 1 to 9
 * @param firstPeerPort the port of n1 for traffic between nodes
 * @param firstHttpPort the HTTP port of n1
 * @param data the parent of the nodes' data directories
 * @param authorities the PEM file of the CAs that sign the nodes' certificates, or null without TLS
 * @param requiresTokens whether access control is enabled
 * @param firstRedisPort the Redis port of n1, or 0 if disabled
 * @param firstRedisClusterPort the Redis Cluster port of n1, or 0 if disabled
 * @param firstManagementPort the management port of n1, or 0 if disabled
 * @param regions the replication plan, which has one replica per node, or null without regions
 */
public record ClusterPlan(
    int nodes,
    int firstPeerPort,
    int firstHttpPort,
    Path data,
    @Nullable Path authorities,
    boolean requiresTokens,
    int firstRedisPort,
    int firstRedisClusterPort,
    int firstManagementPort,
    @Nullable ReplicationPlan regions) {
  public static final int MAX_NODES = 9;

  /** The standard Redis port, where the search for free Redis ports starts. */
  private static final int REDIS_PORT = 6379;

  private static final int REDIS_CLUSTER_PORT = 7379;

  /** The number of seed nodes; enough that one is likely to be up when a node restarts. */
  private static final int SEEDS = 3;

  /**
   * Validates the node count and the ports.
   *
   * @throws IllegalArgumentException if a value is out of range; the message names the flag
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

  /** Creates a plan without TLS, access control or Redis ports. */
  public ClusterPlan(int nodes, int firstPeerPort, int firstHttpPort, Path data) {
    this(nodes, firstPeerPort, firstHttpPort, data, null, false, 0, 0, 0, null);
  }

  /** Creates a plan with one node for each replica of {@code regions}. */
  public static ClusterPlan inRegions(
      ReplicationPlan regions, int firstPeerPort, int firstHttpPort, Path data) {
    if (regions.replicas() > MAX_NODES
        || regions.regions().stream().anyMatch(region -> !NodeId.isLegal(region.name()))) {
      throw new IllegalArgumentException(
          "--regions must name each region, as in eu=3,us=3, and have at most "
              + MAX_NODES
              + " nodes");
    }
    return new ClusterPlan(
        regions.replicas(), firstPeerPort, firstHttpPort, data, null, false, 0, 0, 0, regions);
  }

  /** Returns the number of nodes of the last run, or 3, less the last ones if they have left. */
  public static int defaultNodes(Path data) throws IOException {
    Path script = data.resolve("start-n1");
    String text = Files.exists(script) ? Files.readString(script) : "";
    Matcher count = Pattern.compile("AITTA_INITIAL_NODES='([1-9])'").matcher(text);
    int nodes = count.find() ? Integer.parseInt(count.group(1)) : 3;
    while (nodes > 1 && Files.exists(data.resolve("n" + nodes).resolve(DataDirectory.LEFT))) {
      nodes--;
    }
    return nodes;
  }

  private static void checkPorts(String flag, int first, int count) {
    if (first < 1 || first + count - 1 > 65535) {
      throw new IllegalArgumentException(
          flag + " must be from 1 to " + (65536 - count) + " for " + count + " nodes");
    }
  }

  /** Returns the plans of all nodes, starting with n1. */
  public List<NodePlan> list() {
    return IntStream.range(0, nodes)
        .mapToObj(i -> {
          String id = "n" + (i + 1);
          return new NodePlan(
              id, firstPeerPort + i, firstHttpPort + i, data.resolve(id), authorities != null);
        })
        .toList();
  }

  /** Returns the data directories that remain from an earlier run with more nodes. */
  List<Path> unusedDataDirectories() {
    return IntStream.rangeClosed(nodes + 1, MAX_NODES)
        .mapToObj(i -> data.resolve("n" + i))
        .filter(Files::isDirectory)
        .toList();
  }

  /**
   * Returns the environment variables that this plan sets for a node. The node inherits all other
   * variables, such as {@code AITTA_REPLICAS}, from this process.
   */
  public Map<String, String> environment(NodePlan node) {
    Map<String, String> environment = new HashMap<>();
    environment.put("AITTA_NODE_ID", node.id());
    environment.put("AITTA_HOST", NodePlan.HOST);
    environment.put("AITTA_BIND", NodePlan.HOST);
    environment.put("AITTA_PORT", Integer.toString(node.peerPort()));
    environment.put("AITTA_HTTP_PORT", Integer.toString(node.httpPort()));
    if (firstManagementPort != 0) {
      environment.put("AITTA_MANAGEMENT_PORT", Integer.toString(portOf(node, firstManagementPort)));
    }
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
    if (regions != null) {
      environment.put("AITTA_ZONE", regionOf(node));
    }
    return environment;
  }

  /** Returns the name of a node's region, which is also its zone. */
  String regionOf(NodePlan node) {
    return Objects.requireNonNull(regions).regions().stream()
        .flatMap(region -> Collections.nCopies(region.replicas(), region.name()).stream())
        .toList()
        .get(list().indexOf(node));
  }

  /** Returns the node's port in a block of consecutive ports that starts at {@code first}. */
  int portOf(NodePlan node, int first) {
    return first + node.httpPort() - firstHttpPort;
  }

  /**
   * Validates the settings of every node in advance, so that an invalid environment variable is
   * reported once instead of by each node.
   *
   * @return a copy of this plan with the TLS settings, access control and Redis ports from the
   *     environment
   * @throws aitta.server.support.config.InvalidSettingException if the settings are invalid
   */
  public ClusterPlan withSettingsFrom(Map<String, String> inherited) {
    Settings settings = null;
    for (NodePlan node : list()) {
      Map<String, String> environment = new HashMap<>(inherited);
      environment.putAll(environment(node));
      settings = Settings.load(Optional.empty(), environment);
    }
    SecuritySettings security = Objects.requireNonNull(settings).security();
    return new ClusterPlan(
        nodes,
        firstPeerPort,
        firstHttpPort,
        data,
        security.tls().map(SecuritySettings.Tls::authorities).orElse(null),
        security.tokensFile().isPresent(),
        settings.redis().port(),
        settings.redis().clusterPort(),
        settings.http().managementPort(),
        regions);
  }

  /**
   * Returns a copy of this plan with free ports assigned for Redis clients.
   *
   * @param inherited the environment that the nodes inherit. If it sets or disables a Redis port,
   *     that choice is kept.
   * @throws CannotStartException if a port that is already planned is in use, in which case no
   *     other port is probed
   */
  public ClusterPlan withFreeRedisPorts(Map<String, String> inherited) {
    FreePorts.check(this);
    return withFreeRedisPorts(inherited, FreePorts::isFree);
  }

  ClusterPlan withFreeRedisPorts(Map<String, String> inherited, IntPredicate isFree) {
    boolean hasPort = inherited.containsKey("AITTA_REDIS_PORT");
    boolean hasClusterPort = inherited.containsKey("AITTA_REDIS_CLUSTER_PORT");
    ClusterPlan plan =
        withRedis(
            hasPort ? firstRedisPort : FreePorts.findConsecutive(REDIS_PORT, this, isFree),
            firstRedisClusterPort);
    return hasClusterPort
        ? plan
        : plan.withRedis(
            plan.firstRedisPort, FreePorts.findConsecutive(REDIS_CLUSTER_PORT, plan, isFree));
  }

  private ClusterPlan withRedis(int port, int clusterPort) {
    return new ClusterPlan(
        nodes,
        firstPeerPort,
        firstHttpPort,
        data,
        authorities,
        requiresTokens,
        port,
        clusterPort,
        firstManagementPort,
        regions);
  }
}
