import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Measures what clients notice of restarts, membership changes, faults and imports. See always-on.sh. */
final class AlwaysOn {
  private static final List<String> EVENTS =
      List.of("none", "restart", "rolling", "join", "leave", "freeze", "kill", "isolate", "silence", "import");
  private static final List<String> FAULTS = List.of("freeze", "kill", "isolate", "silence");
  private static final int WAIT_SECONDS = LargeData.setting("WAIT_SECONDS", 600);
  private static final int FAULT_MILLIS = 8000;
  private static final int DROP_MILLIS = 20_000;
  private static final int PEER_PORT = 7600;
  private static final Path IMPORT_FILE = Cluster.DATA.resolve("import.ndjson");

  private final Timeline timeline = new Timeline();
  private final String program;
  private final Cluster cluster;

  private AlwaysOn(String program) throws Exception {
    this.program = program;
    this.cluster = new Cluster(program);
  }

  public static void main(String[] arguments) {
    List<String> events = arguments.length == 1 ? EVENTS : Arrays.asList(arguments).subList(1, arguments.length);
    if (!EVENTS.containsAll(events)) {
      System.err.println("unknown event in " + events + "; the events are " + EVENTS);
      System.exit(2);
    }
    try {
      System.exit(new AlwaysOn(arguments[0]).run(events) ? 0 : 1);
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  /** Returns whether the planned events failed no request. */
  private boolean run(List<String> events) throws Exception {
    cluster.createBucket("eventual", false);
    cluster.createBucket("strong", true);
    if (events.contains("import")) {
      writeImportFile();
    }
    awaitHealth();
    String jar = System.getenv("CLIENT_JAR");
    SteadyLoad load = new SteadyLoad(jar == null
        ? new Balancer(3 + Collections.frequency(events, "join"), timeline::mark)
        : new JavaClient(Path.of(jar), cluster.nodes));
    load.start(warmUp(load), timeline);
    // The backlog of the warm-up must not count against the first event.
    Thread.sleep(3000);
    try {
      for (String event : events) {
        measure(event);
      }
    } finally {
      load.stop();
      timeline.report();
    }
    return FAULTS.containsAll(timeline.eventsWithFailures());
  }

  /** Returns the rate for the events. */
  private int warmUp(SteadyLoad load) throws Exception {
    int seconds = LargeData.setting("WARMUP_SECONDS", 120);
    load.fill();
    load.saturate(0.75 * seconds);
    double cpuBefore = cpuSeconds();
    double capacity = load.saturate(0.25 * seconds);
    long micros = Math.round(1e6 * (cpuSeconds() - cpuBefore) / (capacity * 0.25 * seconds));
    timeline.mark("the client needs " + micros + " microseconds of CPU time per request");
    int rate = LargeData.setting("RATE", (int) Math.max(1, Math.min(300, capacity / 4)));
    timeline.mark("the warm capacity is " + Math.round(capacity) + " requests a second; sending " + rate);
    return rate;
  }

  private static double cpuSeconds() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos() / 1e9;
  }

  private void measure(String event) throws Exception {
    double start = timeline.now();
    timeline.mark("event: " + event);
    try {
      cause(event);
      awaitHealth();
      Thread.sleep(1000L * LargeData.setting("AFTER_SECONDS", 15));
    } finally {
      timeline.addEvent(event, start);
    }
  }

  private void cause(String event) throws Exception {
    Node newest = cluster.nodes.get(cluster.nodes.size() - 1);
    switch (event) {
      case "restart" -> restart(newest);
      case "rolling" -> {
        for (Node node : cluster.nodes) {
          restart(node);
        }
      }
      case "join" -> start(cluster.add());
      case "leave" -> {
        cluster.retire(newest, WAIT_SECONDS);
        timeline.mark(newest.name + " has exited");
      }
      case "freeze" -> {
        newest.signal("STOP");
        Thread.sleep(FAULT_MILLIS);
        newest.signal("CONT");
        timeline.mark(newest.name + " resumes");
      }
      case "kill" -> {
        newest.kill();
        Thread.sleep(FAULT_MILLIS);
        start(newest);
      }
      case "isolate" -> dropPackets(newest, PEER_PORT);
      case "silence" -> dropPackets(newest, Node.HTTP_PORT);
      case "import" -> Cluster.run(program, "import", "imported", IMPORT_FILE.toString(), "--url", cluster.first().url);
      default -> {}
    }
  }

  private void dropPackets(Node node, int port) throws Exception {
    String rule = " INPUT -p tcp -d " + node.host + " --dport " + port + " -j DROP";
    Cluster.run(("iptables -A" + rule).split(" "));
    Thread.sleep(DROP_MILLIS);
    Cluster.run(("iptables -D" + rule).split(" "));
    timeline.mark("port " + port + " of " + node.name + " is open again");
  }

  /** Follows the documented procedure, in which only ok-to-stop waits for the node that restarted before. */
  private void restart(Node node) throws Exception {
    Cluster.require("permission to stop " + node.name, WAIT_SECONDS, () -> {
      String url = node.url + "/v1/cluster/nodes/" + node.name + "/ok-to-stop";
      var reserved = Http.json("POST", url, "");
      // Release 2.0.0 can only check.
      return (reserved.status() == 405 ? Http.get(url) : reserved).text().contains("\"ok\":true");
    });
    timeline.mark(node.name + " gets SIGTERM");
    node.stop();
    start(node);
  }

  private void start(Node node) throws IOException {
    timeline.mark(node.name + " starts");
    node.start();
  }

  private void awaitHealth() throws Exception {
    for (Node node : cluster.nodes) {
      Cluster.require(node.name + " to pass its check", WAIT_SECONDS, () -> Http.get(node.url + Balancer.CHECK_PATH).status() == 200);
    }
    Cluster.require("the cluster to become healthy", WAIT_SECONDS, () -> {
      // Frequent cluster reports would be a load of their own.
      Thread.sleep(1000);
      return cluster.isHealthy();
    });
    timeline.mark("the cluster is healthy");
  }

  private static void writeImportFile() throws IOException {
    byte[] value = new byte[SteadyLoad.VALUE_BYTES];
    try (Writer out = Files.newBufferedWriter(IMPORT_FILE)) {
      for (int key = LargeData.setting("IMPORT_KEYS", 30_000); key > 0; key--) {
        ThreadLocalRandom.current().nextBytes(value);
        out.write("{\"key\":\"key" + key + "\",\"value\":\"" + Base64.getEncoder().encodeToString(value) + "\"}\n");
      }
    }
  }
}
