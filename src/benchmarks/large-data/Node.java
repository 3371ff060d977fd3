import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One node process. Node number 3 is named n3, and has the address 127.0.0.13, or 127.0.1.13 in subnet 1. */
final class Node {
  static final int HTTP_PORT = 8080;
  static final int REDIS_PORT = 6379;

  /** One response of /metrics. */
  record Metrics(String text) {
    /** Returns the sum of a metric over all its labels. */
    long sum(String metric) {
      return sumOf(line -> line.startsWith(metric + " ") || line.startsWith(metric + "{"));
    }

    long oldGenerationBytes() {
      return sumOf(line -> line.startsWith("jvm_memory_used_bytes{") && line.matches(".*(Old|Tenured) Gen.*"));
    }

    /** Returns the states of the node, and the kinds of alerts that it sees in the cluster. */
    List<String> statesAndAlerts() {
      return Cluster.matches("aitta_(?:node_state|alerts)\\{.*(?:state|kind)=\"([^\"]*)\".*} 1", text)
          .map(match -> match.group(1)).distinct().toList();
    }

    private long sumOf(Predicate<String> lines) {
      return (long) text.lines().filter(lines).mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1))).sum();
    }
  }

  final String name;
  final String host;
  final String url;
  final Path directory;
  private final String program;
  private final String network;
  private volatile Process process;

  Node(String program, int subnet, int number) {
    this.program = program;
    this.name = "n" + number;
    this.network = "127.0." + subnet + ".";
    this.host = network + (10 + number);
    this.url = "http://" + host + ":" + HTTP_PORT;
    this.directory = Cluster.DATA.resolve(subnet == 0 ? name : name + "-" + subnet);
  }

  void start() throws IOException {
    ProcessBuilder builder = new ProcessBuilder(program, "node", "--config", Cluster.CONFIG.toString());
    Map<String, String> environment = builder.environment();
    environment.put("JAVA_OPTS", System.getenv().getOrDefault("NODE_OPTS", "-Xmx512m"));
    environment.put("AITTA_NODE_ID", name);
    environment.put("AITTA_HOST", host);
    environment.put("AITTA_DATA_DIR", directory.toString());
    environment.put("AITTA_BACKUP_DIR", Cluster.BACKUPS.toString());
    environment.put("AITTA_SEEDS", network + "11:7600," + network + "12:7600," + network + "13:7600");
    environment.put("AITTA_REDIS_PORT", Integer.toString(REDIS_PORT));
    File log = Cluster.WORK.resolve(directory.getFileName() + ".log").toFile();
    process = builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log)).start();
  }

  void awaitReady() throws Exception {
    Cluster.require(name + " to become ready", 300, () -> {
      requireRunning();
      return Http.get(url + "/health/ready").status() == 200;
    });
  }

  boolean isRunning() {
    return process != null && process.isAlive();
  }

  void requireRunning() {
    if (!isRunning()) {
      throw new IllegalStateException(name + " has exited with code " + process.exitValue() + "; see its log in " + Cluster.WORK);
    }
  }

  void stop() throws InterruptedException {
    process.destroy();
    if (!process.waitFor(30, TimeUnit.SECONDS)) {
      kill();
    }
  }

  void kill() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  /** Sends the process a signal, such as STOP. */
  void signal(String signal) throws Exception {
    Cluster.run("sh", "-c", "kill -" + signal + " " + process.pid());
  }

  /** Returns whether all threads have obeyed the signal STOP. A thread first finishes its current write to a file. */
  boolean isFrozen() throws IOException {
    try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(process.pid()), "task"))) {
      for (Path thread : threads.toList()) {
        if (!Files.readString(thread.resolve("status")).contains("State:\tT")) {
          return false;
        }
      }
      return true;
    }
  }

  /** Kills the node and deletes its data. */
  void loseDisk() {
    kill();
    Cluster.delete(directory);
  }

  Metrics metrics() throws IOException {
    return new Metrics(Http.get(url + "/metrics").successful().text());
  }

  long metric(String metric) throws IOException {
    return metrics().sum(metric);
  }

  /** Returns the size of the live values in all the node's replicas. */
  long liveBytes() throws IOException {
    String report = Http.get(url + "/v1/cluster").successful().text();
    return Cluster.matches("\"id\":\"" + name + "\"[^}]*\"bytes\":(\\d+)", report)
        .mapToLong(match -> Long.parseLong(match.group(1)))
        .sum();
  }

  double cpuSeconds() {
    return process.info().totalCpuDuration().orElseThrow().toNanos() / 1e9;
  }

  /** Returns the bytes that the process has read from files, including the page cache, and from sockets. */
  long readBytes() {
    return procField("io", "rchar:");
  }

  long residentBytes() {
    return 1024 * procField("status", "VmRSS:");
  }

  private long procField(String file, String field) {
    try {
      return Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), file)).stream()
          .filter(line -> line.startsWith(field))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
          .sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
