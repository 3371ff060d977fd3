package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cli.CommandLineRun;
import aitta.server.frontend.redis.RespClient;
import aitta.testing.TestLimits;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A node that tests can kill, pause and restart on the same data directory. Its environment can be
 * changed between starts. It runs in a child JVM, or is an {@link EmbeddedNode}.
 */
public final class TestNode {
  /** Starts a node with the given environment variables. */
  public interface Launcher {
    Process start(Map<String, String> environment) throws IOException;
  }

  private final String id;
  private final String host;
  private final int peerPort;
  private final int httpPort;
  private final Path home;
  private final Path log;
  private final Launcher launcher;
  private final Map<String, String> env = new TreeMap<>();
  private final TestClient client;
  private Process process;
  private long logStart;

  public TestNode(
      String id, String host, int peerPort, int httpPort, Path home, Path log, Launcher launcher) {
    this.id = id;
    this.host = host;
    this.peerPort = peerPort;
    this.httpPort = httpPort;
    this.home = home;
    this.log = log;
    this.launcher = launcher;
    this.client = new TestClient(host, httpPort);
    env.put("AITTA_NODE_ID", id);
    env.put("AITTA_HOST", host);
    env.put("AITTA_PORT", Integer.toString(peerPort));
    env.put("AITTA_HTTP_PORT", Integer.toString(httpPort));
    env.put("AITTA_DATA_DIR", home.resolve("data").toString());
  }

  /** Returns a launcher that runs a command in the folder {@code home} and appends to the log. */
  public static Launcher process(List<String> command, Path home, Path log) {
    return environment -> {
      ProcessBuilder builder =
          new ProcessBuilder(Stream.concat(receivingHangUps().stream(), command.stream()).toList());
      builder.environment().keySet().removeIf(name -> name.startsWith("AITTA_"));
      builder.environment().putAll(environment);
      // Stray files and the default data directory end up in the node's home.
      builder.directory(home.toFile());
      builder
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
      return ChildProcesses.start(builder);
    };
  }

  public String id() {
    return id;
  }

  public String host() {
    return host;
  }

  /** Returns the peer address in the {@code host:port} format of {@code AITTA_SEEDS}. */
  public String peerAddress() {
    return host + ":" + peerPort;
  }

  /** Returns the base URL of the node's HTTP API. */
  public String url() {
    return "http://" + host + ":" + httpPort;
  }

  public Path dataDir() {
    return Path.of(env.get("AITTA_DATA_DIR"));
  }

  public Path home() {
    return home;
  }

  public Path log() {
    return log;
  }

  /**
   * Returns the mutable environment for the next start. The node inherits no other {@code AITTA_*}
   * variable.
   */
  public Map<String, String> env() {
    return env;
  }

  public TestClient client() {
    return client;
  }

  /** Runs a command line against this node, and fails the test unless the command succeeds. */
  public void run(String line) {
    CommandLineRun aitta = new CommandLineRun(url());
    assertThat(aitta.run(line)).as("aitta %s: %s", line, aitta.err()).isZero();
  }

  public int redisPort() {
    return Integer.parseInt(env.get("AITTA_REDIS_PORT"));
  }

  /** Opens a connection to the node's standalone Redis port. */
  public RespClient redis() {
    return new RespClient(host, redisPort());
  }

  /** Returns the port for Redis Cluster clients. */
  public int redisClusterPort() {
    return Integer.parseInt(env.get("AITTA_REDIS_CLUSTER_PORT"));
  }

  /** Opens a connection to the node's Redis Cluster port. */
  public RespClient redisCluster() {
    return new RespClient(host, redisClusterPort());
  }

  public String redisUrl() {
    return "redis://" + host + ":" + env.get("AITTA_REDIS_PORT");
  }

  public RawHttpConnection connect() throws IOException {
    return new RawHttpConnection(host, httpPort);
  }

  /** Opens an HTTP connection whose reads time out after {@code limit}. */
  public RawHttpConnection connect(Duration limit) throws IOException {
    return new RawHttpConnection(host, httpPort, (int) limit.toMillis());
  }

  /** Starts the process and returns at once. */
  public void start() {
    assertThat(isRunning()).as("%s is started twice", id).isFalse();
    try {
      Files.createDirectories(home);
      Files.createDirectories(log.getParent());
      logStart = Files.exists(log) ? Files.size(log) : 0;
      process = launcher.start(env);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + id, e);
    }
    ShowLogs.remember(this);
  }

  public void startAndAwaitReady() {
    start();
    awaitReady();
  }

  /** Waits until the node is ready to serve requests. Fails immediately if the process exits. */
  public void awaitReady() {
    awaitReady(TestLimits.NODE_START);
  }

  /** Like {@link #awaitReady()}, with another time limit. */
  public void awaitReady(Duration limit) {
    awaitReady(limit, List.of(this));
  }

  private void awaitReady(Duration limit, List<TestNode> starting) {
    await(id + " to be ready, see " + log)
        .atMost(limit)
        .pollInterval(Duration.ofMillis(100))
        .failFast(() -> starting.forEach(TestNode::checkIsStarting))
        .until(this::isReady);
  }

  /** Waits until all nodes are ready. Fails once one exits, because the others may wait for it. */
  public static void awaitAllReady(List<TestNode> nodes) {
    for (int i = 0; i < nodes.size(); i++) {
      nodes.get(i).awaitReady(TestLimits.NODE_START, nodes.subList(i, nodes.size()));
    }
  }

  /** Fails with the node's log if it has exited. */
  void checkIsStarting() {
    if (!isRunning()) {
      throw new AssertionError(
          id + " ended instead of getting ready, see " + log + ":\n" + logSinceStart());
    }
  }

  public boolean isReady() {
    try {
      return client.get("/health/ready").status() == 200;
    } catch (UncheckedIOException e) {
      return false; // The node is not listening yet.
    }
  }

  public boolean isRunning() {
    return process != null && process.isAlive();
  }

  public long pid() {
    return process.pid();
  }

  /** Kills the process with SIGKILL and waits until it has exited. */
  public void kill() {
    sendKill();
    awaitExit();
  }

  /** Sends SIGKILL without waiting for the process to exit. */
  public void sendKill() {
    process.destroyForcibly();
  }

  /** Sends SIGTERM and returns the exit code. */
  public int term() {
    sendTerm();
    return awaitExit();
  }

  /** Sends SIGTERM without waiting. */
  public void sendTerm() {
    process.destroy();
  }

  /** Waits for the process to exit and returns its exit code. */
  public int awaitExit() {
    try {
      boolean ended = process.waitFor(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS);
      assertThat(ended).as("%s has exited, see %s", id, log).isTrue();
      return process.exitValue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(
          "the test was interrupted while it waited for " + id + " to exit", e);
    }
  }

  /** Freezes the process with SIGSTOP. Its sockets stay open, but it does not respond. */
  public void pause() {
    signal("STOP");
    // Each thread keeps serving until it has noticed the signal.
    File threads = new File("/proc/" + pid() + "/task");
    await(this + " to stop")
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(2))
        .until(() ->
            Stream.ofNullable(threads.listFiles())
                .flatMap(Stream::of)
                .allMatch(TestNode::isStopped));
  }

  private static boolean isStopped(File thread) {
    try {
      return Files.readAllLines(thread.toPath().resolve("status")).stream()
          .anyMatch(line -> line.matches("State:\\s+[TtZ].*"));
    } catch (IOException e) {
      return true; // The thread has exited.
    }
  }

  /**
   * Continues the process. For up to 1 s, the pause counts towards the timeouts of new requests.
   */
  public void resume() {
    signal("CONT");
  }

  /** Sends SIGHUP, as a closed terminal or a log rotation would. */
  public void hangUp() {
    signal("HUP");
  }

  /**
   * Returns the command prefix that lets a child process receive SIGHUP. Under {@code nohup},
   * children inherit an ignored SIGHUP, and a JVM then never handles the signal.
   */
  private static List<String> receivingHangUps() {
    Path status = Path.of("/proc/self/status");
    try {
      boolean ignored =
          Files.exists(status)
              && Files.readAllLines(status).stream()
                  .anyMatch(
                      // SigIgn is a hexadecimal bit mask of ignored signals, and SIGHUP is its
                      // lowest bit.
                      line -> line.matches("SigIgn:.*[13579bdf]"));
      return ignored ? List.of("env", "--default-signal=HUP") : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes the node's data directory to simulate a replaced disk. */
  public void wipe() {
    assertThat(isRunning()).as("%s is wiped while it runs", id).isFalse();
    deleteTree(dataDir());
  }

  /** Returns the node's log output since its last start. */
  public String logSinceStart() {
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
      file.seek(logStart);
      byte[] bytes = new byte[(int) (file.length() - logStart)];
      file.readFully(bytes);
      return new String(bytes, StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + log, e);
    }
  }

  private void signal(String name) {
    try {
      ChildProcesses.run(List.of("sh", "-c", "kill -" + name + " " + pid()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes a directory recursively, if it exists. */
  public static void deleteTree(Path top) {
    if (!Files.exists(top)) {
      return;
    }
    try (Stream<Path> below = Files.walk(top)) {
      // Deepest first: a directory can only be deleted once it is empty.
      for (Path path : below.sorted((a, b) -> b.compareTo(a)).toList()) {
        Files.delete(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + top, e);
    }
  }

  @Override
  public String toString() {
    return id + " at " + host + ":" + httpPort;
  }
}
