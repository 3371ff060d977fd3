import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Measures what a quiet tenant notices of a greedy one. See fairness.sh. */
final class Fairness {
  private static final int ROUNDS = LargeData.setting("ROUNDS", 3);
  private static final int FLOOD_SECONDS = LargeData.setting("FLOOD_SECONDS", 12);
  private static final int WARMUP_SECONDS = LargeData.setting("WARMUP_SECONDS", 120);
  private static final int IDLE_SECONDS = LargeData.setting("IDLE_SECONDS", 60);
  private static final int NODES = LargeData.setting("NODES", 3);
  /** A node counts as idle while it uses less than this share of a core. */
  private static final double IDLE_CORES = 0.15;
  /** The warm-up stays below an overload, whose backlog would outlast its short runs. */
  private static final int WARMUP_CONNECTIONS = 40;

  private record Program(String name, Cluster cluster) {}

  /** The quiet tenant's results are empty if the flood ran alone. The CPU times are those of the whole run. */
  private record Result(Flood flood, Program program, QuietTenant.Results http, QuietTenant.Results redis,
      Map<String, Long> greedy, double seconds, double nodeCpuSeconds, double generatorCpuSeconds) {
    long successes() {
      return greedy.getOrDefault(Connection.SUCCESS, 0L);
    }

    long refusals() {
      return greedy.getOrDefault("429", 0L) + greedy.getOrDefault("TRYAGAIN", 0L);
    }

    long otherFailures() {
      return greedy.values().stream().mapToLong(Long::longValue).sum() - successes() - refusals();
    }

    String microsPerSuccess() {
      return successes() == 0 ? "-" : format("%.0f", 1e6 * nodeCpuSeconds / successes());
    }
  }

  private final ExecutorService threads = Executors.newFixedThreadPool(8);
  private final List<Program> programs = new ArrayList<>();
  private final List<Result> results = new ArrayList<>();

  public static void main(String[] arguments) {
    List<String> words = List.of(arguments);
    List<String> names = words.subList(words.indexOf("--") + 1, words.size());
    List<Flood> floods = names.isEmpty() ? List.of(Flood.values()) : names.stream().flatMap(Fairness::select).distinct().toList();
    try {
      new Fairness().run(words.subList(0, words.indexOf("--")), floods);
      System.exit(0);
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private static Stream<Flood> select(String name) {
    List<Flood> floods = Stream.of(Flood.values())
        .filter(flood -> name.equals(flood.toString()) || name.equals(flood.isAlone() ? "alone" : "floods"))
        .toList();
    if (floods.isEmpty()) {
      System.err.println("unknown flood " + name + "; the floods are " + List.of(Flood.values()));
      System.exit(2);
    }
    return floods.stream();
  }

  private void run(List<String> paths, List<Flood> floods) throws Exception {
    writeTokens();
    Http.token = token("admin");
    for (String path : paths) {
      long start = System.nanoTime();
      Cluster cluster = new Cluster(path, programs.size(), NODES);
      String version = Cluster.run(path, "--version").lines().filter(line -> line.startsWith("Aitta")).findFirst().orElse(path);
      Program program = new Program((char) ('A' + programs.size()) + ": " + version.replaceFirst("^Aitta ", "").split(" ")[0], cluster);
      programs.add(program);
      fill(cluster);
      System.out.println(format("%s is %s; its %d nodes were filled after %.0f s", program.name, path, NODES, Cluster.secondsSince(start)));
      warmUp(program, List.of(Flood.values()));
      warmUp(program, floods);
    }
    for (int round = 0; round < ROUNDS; round++) {
      for (Flood flood : floods) {
        for (int i = 0; i < programs.size(); i++) {
          // Each round begins with another program, so that none always follows the same run.
          Program program = programs.get((round + i) % programs.size());
          awaitIdleness();
          Result result = measure(program, flood, flood.connections, FLOOD_SECONDS);
          results.add(result);
          print(result);
          printMetrics(program.cluster);
        }
      }
    }
    printTable(floods);
  }

  /** Returns the token with a name. It needs no secrecy, because the nodes are in a network namespace of their own. */
  static String token(String name) {
    return name + "." + "x".repeat(43);
  }

  private static void writeTokens() throws Exception {
    List<String> lines = new ArrayList<>(List.of(
        tokenLine("admin", "admin", ""),
        tokenLine("quiet", "writer", "quiet-", "redis-" + QuietTenant.DATABASE),
        tokenLine("greedy", "writer", "greedy-", "redis-" + Flood.DATABASE),
        tokenLine("reader", "reader", "redis-" + QuietTenant.DATABASE)));
    for (int i = 0; i < Flood.SMALL_TENANTS; i++) {
      lines.add(tokenLine("small-" + i, "writer", "greedy-"));
    }
    Files.write(Path.of(System.getenv("AITTA_TOKENS_FILE")), lines);
  }

  static String tokenLine(String name, String role, String... prefixes) throws Exception {
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(token(name).getBytes(StandardCharsets.UTF_8));
    String grants = Stream.of(prefixes)
        .map(prefix -> format("{\"role\":\"%s\",\"buckets\":\"%s\"}", role, prefix))
        .collect(Collectors.joining(","));
    return format("{\"id\":\"%s\",\"sha256\":\"%s\",\"grants\":[%s]}", name, HexFormat.of().formatHex(hash), grants);
  }

  /** Creates the buckets, and stores every key that is read later. */
  private void fill(Cluster cluster) throws Exception {
    for (Flood.Keys keys : List.of(QuietTenant.EVENTUAL_KEYS, QuietTenant.STRONG_KEYS, Flood.SMALL_KEYS, Flood.STRONG_KEYS,
        Flood.MEDIUM_KEYS, Flood.LARGE_KEYS)) {
      cluster.createBucket(keys.bucket(), keys.bucket().endsWith("strong"));
      byte[] value = Request.randomBytes(keys.valueBytes());
      List<Callable<Void>> writes = Flood.times(keys.count(), i -> () -> {
        String url = cluster.nodes.get(i % NODES).url + keys.path(i);
        Cluster.require("a write to " + url, 60, () -> Http.put(url, value).status() / 100 == 2);
        return null;
      });
      for (Future<Void> write : threads.invokeAll(writes)) {
        write.get();
      }
    }
  }

  /** Runs the floods for half of the warm-up. An endless script would outlast its turn, so those are left out. */
  private void warmUp(Program program, List<Flood> floods) throws Exception {
    List<Flood> loads = floods.stream().filter(flood -> flood != Flood.NONE && !flood.isScript()).toList();
    for (Flood flood : loads) {
      measure(program, flood, Math.min(flood.connections, WARMUP_CONNECTIONS), WARMUP_SECONDS / 2.0 / loads.size());
    }
  }

  private void awaitIdleness() throws Exception {
    List<Node> nodes = programs.stream().flatMap(program -> program.cluster.nodes.stream()).toList();
    for (Node node : nodes) {
      if (!node.isRunning()) {
        throw new IllegalStateException("the node at " + node.host + " has exited; see its log in " + Cluster.WORK);
      }
    }
    long start = System.nanoTime();
    double cores;
    do {
      double[] before = nodes.stream().mapToDouble(Node::cpuSeconds).toArray();
      Thread.sleep(1000);
      cores = IntStream.range(0, nodes.size()).mapToDouble(i -> nodes.get(i).cpuSeconds() - before[i]).max().orElseThrow();
    } while (cores > IDLE_CORES && Cluster.secondsSince(start) < IDLE_SECONDS);
    if (cores > IDLE_CORES) {
      System.out.println(format("a node still uses %.2f cores after %d s without load", cores, IDLE_SECONDS));
    }
  }

  private Result measure(Program program, Flood flood, int connections, double seconds) throws Exception {
    Cluster cluster = program.cluster;
    flood.prepare();
    List<Node> targets = flood.targets(cluster);
    try (QuietTenant quiet = new QuietTenant(cluster.nodes)) {
      double nodeCpu = cluster.cpuSeconds();
      double generatorCpu = generatorCpuSeconds();
      long start = System.nanoTime();
      Future<?> quietRun = threads.submit(() -> {
        if (!flood.isAlone()) {
          quiet.run(start, seconds);
        }
        return null;
      });
      try (Flood.Run run = flood.new Run(targets, connections)) {
        Map<String, Long> outcomes = run.until(() -> Cluster.secondsSince(start) >= seconds);
        Result result = new Result(flood, program, quiet.http, quiet.redis, outcomes, Cluster.secondsSince(start),
            cluster.cpuSeconds() - nodeCpu, generatorCpuSeconds() - generatorCpu);
        // The flood continues, so that the quiet tenant's last requests have no advantage.
        run.until(quietRun::isDone);
        quietRun.get();
        return result;
      }
    }
  }

  static double generatorCpuSeconds() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos() / 1e9;
  }

  private static void print(Result result) {
    String quiet = result.flood.isAlone() ? "" : "quiet " + describe(result.http) + " | redis " + describe(result.redis) + " | ";
    System.out.println(format("%-18s %-17s %sgreedy %.0f/s %s | %s us/success, nodes %.2f cores, generator %.2f",
        result.flood, result.program.name, quiet, result.successes() / result.seconds, result.greedy, result.microsPerSuccess(),
        result.nodeCpuSeconds / result.seconds, result.generatorCpuSeconds / result.seconds));
  }

  private static String describe(QuietTenant.Results quiet) {
    return format("%d, failed %d%s, bad %.1f %%, p50 %.0f p99 %.0f ms", quiet.millis.size(), quiet.failed(),
        quiet.failures.isEmpty() ? "" : " " + quiet.failures, quiet.badPercent(), quiet.percentile(50), quiet.percentile(99));
  }

  /** Returns a report of a node, which may refuse requests until it has worked off the previous flood. */
  static String read(String url) throws Exception {
    StringBuilder report = new StringBuilder();
    Cluster.require(url, 60, () -> !report.append(Http.get(url).successful().text()).isEmpty());
    return report.toString();
  }

  private static void printMetrics(Cluster cluster) throws Exception {
    if (System.getenv("METRICS") != null) {
      for (Node node : cluster.nodes) {
        read(node.url + "/metrics").lines()
            .filter(line -> !line.startsWith("#"))
            .filter(Pattern.compile(System.getenv("METRICS")).asPredicate())
            .forEach(line -> System.out.println("    " + node.name + " " + line));
      }
    }
  }

  /** Prints a row for each flood and program. A cell has a figure for each round. */
  private void printTable(List<Flood> floods) {
    System.out.println("\n| Flood | Program | Quiet: failed | failed or over 300 ms, % | p50, ms | p99, ms | Quiet on Redis: failed "
        + "| failed or over 300 ms, % | Greedy: successes/s | 429 or TRYAGAIN | other failures | CPU time per success, us |");
    System.out.println("|---".repeat(12) + "|");
    for (Flood flood : floods) {
      for (Program program : programs) {
        List<Result> runs = results.stream().filter(result -> result.flood == flood && result.program == program).toList();
        List<Result> shared = flood.isAlone() ? List.of() : runs;
        System.out.println("| " + String.join(" | ", flood.toString(), program.name,
            cell(shared, "%d", run -> run.http.failed()),
            cell(shared, "%.1f", run -> run.http.badPercent()),
            cell(shared, "%.0f", run -> run.http.percentile(50)),
            cell(shared, "%.0f", run -> run.http.percentile(99)),
            cell(shared, "%d", run -> run.redis.failed()),
            cell(shared, "%.1f", run -> run.redis.badPercent()),
            cell(runs, "%.0f", run -> run.successes() / run.seconds),
            cell(runs, "%d", Result::refusals),
            cell(runs, "%d", Result::otherFailures),
            cell(runs, "%s", Result::microsPerSuccess)) + " |");
      }
    }
  }

  private static String cell(List<Result> runs, String pattern, Function<Result, Object> figure) {
    return runs.stream().map(run -> format(pattern, figure.apply(run))).collect(Collectors.joining(", "));
  }

  private static String format(String pattern, Object... arguments) {
    return String.format(Locale.ROOT, pattern, arguments);
  }
}
