import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The nodes under test, with the means to load them, to observe them and to slow a link. */
final class Cluster {
  static final Path WORK = Path.of("target", "large-data", System.getProperty("case").replaceAll("[^a-z]", "-")).toAbsolutePath();
  static final Path DATA = WORK.resolve("data");
  static final Path BACKUPS = DATA.resolve("backups");
  static final Path CONFIG = WORK.resolve("node.conf");

  final List<Node> nodes = new CopyOnWriteArrayList<>();
  private final String program;
  private final int subnet;
  private final int size;
  private int added;

  /** Starts three nodes with the given lines in their configuration file, and waits until they are healthy. */
  Cluster(String program, String... settings) throws Exception {
    this(program, 0, 3, settings);
  }

  /** Starts one of several concurrent clusters. The one in subnet 0 must be first, because it deletes the previous run's files. */
  Cluster(String program, int subnet, int size, String... settings) throws Exception {
    this.program = program;
    this.subnet = subnet;
    this.size = size;
    if (subnet == 0) {
      delete(WORK);
    }
    Files.createDirectories(DATA);
    Files.writeString(CONFIG, String.join("\n", settings) + "\n" + System.getenv().getOrDefault("NODE_CONFIG", ""));
    Runtime.getRuntime().addShutdownHook(new Thread(this::destroy));
    form();
  }

  private void form() throws Exception {
    for (int i = 0; i < size; i++) {
      add().start();
    }
    for (Node node : nodes) {
      node.awaitReady();
    }
    require("the new cluster to become healthy", 300, this::isHealthy);
  }

  private void destroy() {
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    nodes.forEach(Node::kill);
    if (System.getenv("KEEP_DATA") == null) {
      delete(DATA);
    }
  }

  /** Adds a node, which is not started yet. */
  Node add() {
    Node node = new Node(program, subnet, ++added);
    nodes.add(node);
    return node;
  }

  /** Lets a node hand over its ranges, waits until it has exited, and deletes its data. */
  void retire(Node node, double seconds) throws Exception {
    String url = node.url + "/v1/cluster/nodes/" + node.name + "/leave";
    require(node.name + " to begin to leave", 60, () -> Http.json("POST", url, "").status() / 100 == 2);
    require(node.name + " to leave", seconds, () -> !node.isRunning());
    nodes.remove(node);
    node.loseDisk();
  }

  /** Destroys all nodes with their data, restores a backup into three new ones, and returns the command's output. */
  String rebuildFrom(String backup) throws Exception {
    nodes.forEach(Node::kill);
    nodes.forEach(Node::loseDisk);
    nodes.clear();
    added = 0;
    form();
    return run(program, "restore", BACKUPS.resolve(backup).toString(), "--url", first().url);
  }

  Node first() {
    return nodes.get(0);
  }

  Node third() {
    return nodes.get(2);
  }

  /** Returns whether all nodes are up, and no hint, transfer or recovery is pending. */
  boolean isHealthy() throws IOException {
    return isWithout("catchingUp|hintsHeld");
  }

  /** Returns whether all nodes are up, and no transfer or recovery is pending. */
  boolean hasRecovered() throws IOException {
    return isWithout("catchingUp");
  }

  private boolean isWithout(String backlogs) throws IOException {
    if (!Http.get(first().url + "/v1/cluster/replicas").text().contains("\"rangesChanging\":0")) {
      return false;
    }
    for (Node node : nodes) {
      String report = Http.get(node.url + "/v1/cluster").successful().text();
      boolean isSettled =
          matches("\"status\":\"up\"", report).count() == nodes.size()
              && matches("\"(" + backlogs + ")\":[1-9]|\"rangesOwned\":0", report).findAny().isEmpty()
              && report.contains("\"transfers\":[]")
              && report.contains("\"heldUpBy\":[]");
      if (!isSettled || node.metric("aitta_replica_ranges_catching_up") > 0) {
        return false;
      }
    }
    return true;
  }

  /** Creates a strong bucket, or an eventual one in which the last write wins. */
  void createBucket(String name, boolean isStrong) throws Exception {
    String property = isStrong ? "\"consistency\":\"strong\"" : "\"conflicts\":\"latest\"";
    String path = "/v1/buckets/" + name;
    require("the bucket " + name, 60, () -> Http.json("PUT", first().url + path, "{" + property + "}").status() == 200);
    for (Node node : nodes) {
      require("the bucket " + name, 60, () -> Http.get(node.url + path).text().contains(property));
    }
  }

  /** Returns the name that {@link #fill} gives to a key. */
  static String key(int index) {
    return String.format("key%010d", index);
  }

  /** Writes keys with {@code aitta load} through the running nodes. */
  void fill(String bucket, int keys, int valueBytes) throws Exception {
    String urls = nodes.stream().filter(Node::isRunning).map(node -> node.url).collect(Collectors.joining(","));
    // The load generator gives up on a key after two refusals, so few large values may be in flight.
    int connections = Math.max(2, Math.min(64, (1 << 20) / valueBytes));
    run(program, "load", "--quiet", "--url", urls, "--bucket", bucket, "--conflicts", "keep", "--keys", "" + keys,
        "--value-size", "" + valueBytes, "--connections", "" + connections, "--timeout", "30s", "--workload", "C",
        "--warmup", "0s", "--operations", "10");
  }

  /** Returns the report on the versions that each owner has of a key. */
  String explain(String bucket, String key) throws IOException {
    return Http.get(first().url + "/v1/buckets/" + bucket + "/keys/" + key + "?explain=true").successful().text();
  }

  /** Returns whether the node has caught up with the key's range, and has a version of the key. */
  boolean hasArrived(Node node, String bucket, String key) throws IOException {
    String replica = "\"node\":\"" + node.name + "\"[^\\[]*\"catchingUp\":false[^\\[]*\\[\\{";
    return matches(replica, explain(bucket, key)).findAny().isPresent();
  }

  /** Starts to count the bytes that other nodes send to a node, and limits their rate. */
  void watchLinkTo(Node node, int megabits) throws Exception {
    for (String command : List.of(
        "qdisc add dev lo root handle 1: htb",
        "class add dev lo parent 1: classid 1:1 htb rate " + megabits + "mbit burst 128k cburst 128k quantum 65536",
        "filter add dev lo parent 1: protocol ip prio 1 u32 match ip dport " + Node.HTTP_PORT + " 0xffff flowid 1:0",
        "filter add dev lo parent 1: protocol ip prio 2 u32 match ip dst " + node.host + " flowid 1:1")) {
      run(("tc " + command).split(" "));
    }
    run("tc", "qdisc", "add", "dev", "lo", "parent", "1:1", "bfifo", "limit", "" + Math.min(64 << 20, megabits * 50_000L));
  }

  /** Returns the bytes that the watched link has carried, including TCP's headers. */
  long linkBytes() throws Exception {
    Matcher sent = Pattern.compile("Sent (\\d+) bytes").matcher(run("tc", "-s", "class", "show", "dev", "lo"));
    return sent.find() ? Long.parseLong(sent.group(1)) : 0;
  }

  double cpuSeconds() {
    return nodes.stream().mapToDouble(Node::cpuSeconds).sum();
  }

  static Stream<MatchResult> matches(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results();
  }

  static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  /** Polls a condition, and returns whether it became true in time. A failed request counts as false. */
  static boolean await(double seconds, Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (secondsSince(start) < seconds) {
      try {
        if (condition.call()) {
          return true;
        }
      } catch (IOException e) {
        // The node is down or busy, so the next poll tries again.
      }
      // Polling costs the nodes CPU time, so it slows down as a long wait makes precision less important.
      Thread.sleep((long) Math.min(2000, 200 + 20 * secondsSince(start)));
    }
    return false;
  }

  static void require(String what, double seconds, Callable<Boolean> condition) throws Exception {
    if (!await(seconds, condition)) {
      throw new IllegalStateException("waited " + Math.round(seconds) + " s in vain for " + what);
    }
  }

  /** Returns the disk space of a directory. A file with several links in it counts once. */
  static long diskBytes(Path directory) throws Exception {
    // Files vanish while du runs, which it reports with an exit code that is ignored here.
    Process du = new ProcessBuilder("du", "-sk", directory.toString()).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    String kibibytes = new String(du.getInputStream().readAllBytes()).split("\t")[0];
    du.waitFor();
    return kibibytes.isEmpty() ? 0 : 1024 * Long.parseLong(kibibytes);
  }

  static String run(String... command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("JAVA_OPTS", "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
    if (Http.token != null) {
      builder.environment().put("AITTA_TOKEN", Http.token);
    }
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes());
    if (process.waitFor() != 0) {
      throw new IllegalStateException(String.join(" ", command) + " failed: " + output);
    }
    return output;
  }

  static void delete(Path path) {
    List<File> files = new ArrayList<>(List.of(path.toFile()));
    for (int i = 0; i < files.size(); i++) {
      File[] children = files.get(i).listFiles();
      files.addAll(children == null ? List.of() : List.of(children));
    }
    for (int i = files.size() - 1; i >= 0; i--) {
      files.get(i).delete();
    }
  }
}
