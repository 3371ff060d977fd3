package aitta.cluster;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.testing.Packaged;
import aitta.testing.TestLimits;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A cluster of nodes named {@code n1}, {@code n2}, and so on. Every node is a seed node, and runs
 * in a child JVM unless the cluster is {@linkplain #embedded embedded}.
 *
 * <pre>{@code
 * try (TestCluster cluster = TestCluster.of("carts", 3).start()) {
 *   cluster.node(0).client().put(...);
 * }
 * }</pre>
 */
public final class TestCluster implements AutoCloseable {
  /**
   * Settings that speed up tests. Journal files are small because a node preallocates them at each
   * start. Hints are delivered promptly. The scheduler tick is coarse because idle nodes would
   * otherwise spend a quarter of their time on timers.
   */
  private static final List<String> QUICK =
      List.of(
          "aitta.limits.max-siblings-size = 2MiB",
          "aitta.journal { segment-size = 10MiB, spare-segments = 1, max-size = 64MiB }",
          "aitta.storage.disk-reserve = 64MiB",
          "aitta.hint.delivery-interval = 500ms",
          "pekko.scheduler.tick-duration = 50ms");

  /** Limits for embedded nodes, which would otherwise each plan with the whole heap. */
  private static final List<String> SHARED_MEMORY =
      List.of(
          "aitta.http.max-bytes-in-flight = 80MiB",
          "aitta.storage { memtable-size = 48MiB, block-cache-size = 48MiB, row-cache-percent = 3 }");

  /**
   * JVM options that favour fast startup over peak speed, because most test nodes live for seconds.
   * The JVM compiles a method after few calls, but does not compile all methods of the class
   * archive in advance.
   */
  public static final String FAST_STARTUP_OPTIONS =
      "-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=0.2 -XX:+UseSerialGC -XX:-UsePerfData"
          + " -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining";

  private final String name;
  private final int size;
  private final Map<String, String> settings = new TreeMap<>();
  private final List<TestNode> nodes = new ArrayList<>();
  private Path program = Packaged.LAUNCHER;
  private String heap = "384m";
  private List<String> arguments;
  private List<String> commandPrefix = List.of();
  private String limits = TestLimits.NODE_CONFIG;
  private List<String> config = List.of();
  private TestNetwork network;
  private Path home;
  private boolean embedded;

  private TestCluster(String name, int size) {
    this.name = name;
    this.size = size;
    // Use few ranges, because each range needs actors on all its owners.
    settings.put("AITTA_RANGES", "16");
    // Few tests have a load balancer that would wait for a warm-up or notice a drain.
    settings.put("AITTA_WARM_UP_READS", "0");
    settings.put("AITTA_DRAIN_TIME", "0s");
  }

  /**
   * Begins to configure a cluster of {@code size} nodes.
   *
   * @param name the name of the cluster's log folder; must be unique among all tests
   */
  public static TestCluster of(String name, int size) {
    return new TestCluster(name, size);
  }

  /** Sets the program that every node runs. The file is executed with {@code sh}. */
  public TestCluster program(Path other) {
    program = other.toAbsolutePath();
    return this;
  }

  /** Runs the nodes in the test JVM, as {@link EmbeddedNode}s. They share one log file. */
  public TestCluster embedded() {
    embedded = true;
    return this;
  }

  boolean isEmbedded() {
    return embedded;
  }

  /** Sets an environment variable on every node. */
  public TestCluster with(String variable, String value) {
    settings.put(variable, value);
    return this;
  }

  /** Sets each node's maximum heap size ({@code -Xmx}). */
  public TestCluster heap(String size) {
    heap = size;
    return this;
  }

  /** Sets the soft and the hard limit on the file descriptors of each node. */
  public TestCluster openFiles(int limit) {
    commandPrefix = List.of("sh", "-c", "ulimit -n " + limit + " && exec \"$@\"", "sh");
    return this;
  }

  /** Sets the arguments of {@code aitta node}. No configuration file is generated in that case. */
  public TestCluster arguments(String... words) {
    arguments = List.of(words);
    return this;
  }

  /** Adds lines to every node's configuration file. They override the default test settings. */
  public TestCluster config(String... lines) {
    config = List.of(lines);
    return this;
  }

  /** Leaves {@link TestLimits#NODE_CONFIG} out of the configuration file. */
  public TestCluster withoutTestLimits() {
    limits = "";
    return this;
  }

  /** Puts each node into a network namespace of its own; the network is closed with the cluster. */
  public TestCluster in(TestNetwork separate) {
    network = separate;
    // Without this setting, a node that has no cluster secret refuses to listen on a non-loopback
    // address.
    settings.put("AITTA_INSECURE", "true");
    return this;
  }

  /** Starts all nodes at once and waits until each node is ready to serve requests. */
  public TestCluster start() {
    try {
      prepare();
      nodes.forEach(TestNode::start);
      TestNode.awaitAllReady(nodes);
      return this;
    } catch (RuntimeException | Error e) {
      // Print before closing, so that the output shows which nodes were still running.
      ShowLogs.print("the start of cluster " + name);
      close();
      throw e;
    }
  }

  /** Creates the nodes and their configuration without starting them. */
  public TestCluster prepare() {
    ClusterPool.suspendAll();
    assertThat(program).as("the jar to test; 'mvn -DskipTests package' builds it").exists();
    try {
      home = Files.createTempDirectory("aitta-" + name + "-");
      if (arguments == null) {
        Path file = Files.writeString(home.resolve("nodes.conf"), limits);
        Files.write(file, QUICK, StandardOpenOption.APPEND);
        Files.write(file, embedded ? SHARED_MEMORY : List.of(), StandardOpenOption.APPEND);
        Files.write(file, config, StandardOpenOption.APPEND);
        arguments = List.of("--config", file.toString());
        settings.putIfAbsent("AITTA_BACKUP_DIR", home.resolve("backups").toString());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    for (int i = 0; i < size; i++) {
      addNode("n" + (i + 1));
    }
    nodes.forEach(node -> node.env().put("AITTA_INITIAL_NODES", Integer.toString(size)));
    return this;
  }

  /**
   * Adds a node that uses the others as seeds. The caller starts it, and {@link #close} kills it.
   */
  public TestNode addNode(String id) {
    int index = nodes.size();
    String host = network == null ? "127.0.0.1" : network.address(index);
    int peerPort = network == null ? FreeTestPorts.free() : 7600;
    int httpPort = network == null ? FreeTestPorts.free() : 8080;
    Path log = Path.of("target", "cluster-logs", name, id + ".log").toAbsolutePath();
    TestNode node =
        embedded
            ? new TestNode(
                id,
                host,
                peerPort,
                httpPort,
                home.resolve(id),
                EmbeddedNode.LOG,
                env -> new EmbeddedNode(home.resolve("nodes.conf"), env))
            : new TestNode(
                id,
                host,
                peerPort,
                httpPort,
                home.resolve(id),
                log,
                TestNode.process(command(index), home.resolve(id), log));
    int redisPort = network == null ? FreeTestPorts.free() : 6379;
    int redisClusterPort = network == null ? FreeTestPorts.free() : 7379;
    node.env().put("AITTA_REDIS_PORT", Integer.toString(redisPort));
    node.env().put("AITTA_REDIS_CLUSTER_PORT", Integer.toString(redisClusterPort));
    node.env().put("JAVA_HOME", System.getProperty("java.home"));
    node.env().put("JAVA_OPTS", FAST_STARTUP_OPTIONS + " -Xmx" + heap);
    node.env().putAll(settings);
    nodes.add(node);
    nodes.forEach(other -> other.env().put("AITTA_SEEDS", seeds()));
    try {
      Files.deleteIfExists(log); // Remove the log of an earlier run.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return node;
  }

  /** Restarts the node of a single-node cluster with the setting that lets other nodes join it. */
  public void allowGrowth() {
    TestNode only = nodes.get(0);
    only.term();
    only.env().put("AITTA_INITIAL_NODES", "0");
    only.startAndAwaitReady();
  }

  private List<String> command(int index) {
    List<String> command = new ArrayList<>(commandPrefix);
    if (network != null) {
      command.addAll(network.runIn(index));
    }
    command.addAll(List.of("sh", program.toString(), "node"));
    command.addAll(arguments);
    return command;
  }

  private String seeds() {
    return nodes.stream().map(TestNode::peerAddress).collect(Collectors.joining(","));
  }

  public TestNode node(int index) {
    return nodes.get(index);
  }

  public TestClient client(int index) {
    return nodes.get(index).client();
  }

  public List<TestNode> nodes() {
    return nodes;
  }

  /** Returns the cluster's temporary folder, which is deleted when the cluster is closed. */
  public Path home() {
    return home;
  }

  public TestNetwork network() {
    return network;
  }

  /** Returns each member's status by node id, as {@code observer} reports it. */
  public static Map<String, String> statuses(TestNode observer) {
    Map<String, String> found = new HashMap<>();
    for (JsonNode node : observer.client().get("/v1/cluster").expect(200).json().path("nodes")) {
      found.put(node.path("id").asText(), node.path("status").asText());
    }
    return found;
  }

  /** Waits until every running node sees every node up. */
  public void awaitAllUp() {
    List<TestNode> running = nodes.stream().filter(TestNode::isRunning).toList();
    for (TestNode observer : running) {
      await("all nodes up, as " + observer.id() + " sees them")
          .pollInterval(Duration.ofMillis(200))
          .untilAsserted(() -> {
            Map<String, String> seen = statuses(observer);
            assertThat(seen).hasSize(nodes.size()).containsValue("up");
            assertThat(seen.values()).containsOnly("up");
          });
    }
  }

  /** Returns whether no node reports a node outside its Pekko cluster. */
  public boolean hasNoOutsiders() {
    return nodes.stream()
        .allMatch(node ->
            node.client().get("/v1/cluster").expect(200).json().path("outsiders").isEmpty());
  }

  /** Suspends all nodes with SIGSTOP, so that they use no CPU time. */
  void freeze() {
    signal("STOP");
  }

  /** Resumes all nodes with SIGCONT, including any that were paused individually. */
  void thaw() {
    signal("CONT");
  }

  private void signal(String name) {
    String running =
        nodes.stream()
            .filter(TestNode::isRunning)
            .map(node -> Long.toString(node.pid()))
            .collect(Collectors.joining(" "));
    if (running.isEmpty()) {
      return;
    }
    try {
      ChildProcesses.run(List.of("sh", "-c", "kill -" + name + " " + running));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until all nodes are up, have caught up, hold no hints, and accept writes. */
  public void awaitHealthy() {
    awaitAllUp();
    for (TestNode node : nodes) {
      await(node + " to have caught up and to accept writes")
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(200))
          .ignoreExceptionsInstanceOf(UncheckedIOException.class)
          .until(() -> {
            JsonNode self = self(node);
            // Before a node's first status report, its version is absent and its figures are 0.
            return self.hasNonNull("version")
                && self.path("hintsHeld").asLong(1) == 0
                && self.path("catchingUp").asLong(1) == 0
                && node.client()
                        .delete(Paths.key("whole", "k") + "?w=all&" + SHORT_TIMEOUT)
                        .status()
                    == 204;
          });
    }
  }

  /** Returns the node's own entry in its {@code /v1/cluster} report. */
  public static JsonNode self(TestNode node) {
    for (JsonNode one : node.client().get("/v1/cluster").expect(200).json().path("nodes")) {
      if (one.path("id").asText().equals(node.id())) {
        return one;
      }
    }
    throw new AssertionError(node + " does not report itself");
  }

  /** Waits until every node reports that it holds no hints. */
  public void awaitHintsDelivered() {
    await("all hints to be delivered")
        .pollInterval(Duration.ofMillis(200))
        .until(() -> nodes.stream().allMatch(node -> self(node).path("hintsHeld").asLong(1) == 0));
  }

  /** Waits until {@code observer} sees each of {@code others} as unreachable. */
  public static void awaitUnreachable(TestNode observer, List<TestNode> others) {
    await(observer.id() + " to find " + others + " unreachable")
        .pollInterval(Duration.ofMillis(200))
        .untilAsserted(() -> {
          Map<String, String> seen = statuses(observer);
          assertThat(others)
              .allSatisfy(other -> assertThat(seen).containsEntry(other.id(), "unreachable"));
        });
  }

  /** Sends SIGKILL to all nodes at once and waits for them to exit. */
  public void killAll() {
    nodes.forEach(TestNode::sendKill);
    nodes.forEach(TestNode::kill);
  }

  /** Kills all nodes and deletes their network and data. This method is idempotent. */
  @Override
  public void close() {
    List<TestNode> running = nodes.stream().filter(TestNode::isRunning).toList();
    running.forEach(TestNode::sendKill);
    running.forEach(TestNode::kill);
    if (network != null) {
      network.close();
    }
    if (home != null) {
      TestNode.deleteTree(home);
    }
  }
}
