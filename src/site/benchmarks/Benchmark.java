import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;

/** Starts a cluster of each store, measures them alternately, and writes the results table. See run.sh. */
class Benchmark {
  static final int NODES = 3;
  static final int KEYS = 10_000;
  static final int VALUE_BYTES = 1024;
  static final int AT_ONCE = 64;
  static final Path WORK = Path.of("target", "benchmarks").toAbsolutePath();

  enum Workload {
    C("quorum reads", 100),
    A("half reads, half writes", 50),
    W("quorum writes", 0),
    HALF("half and half, at half of what the slowest store did", 50);

    final String title;
    final int readPercent;

    Workload(String title, int readPercent) {
      this.title = title;
      this.readPercent = readPercent;
    }
  }

  /**
   * The result of one measurement.
   *
   * @param cpuMicros CPU time per operation, summed over all servers
   * @param p99Millis the 99th percentile latency of reads or of writes, whichever is higher
   */
  record Result(double cpuMicros, double perSecond, double p99Millis, long failed) {}

  /** The request schedule. Latency counts from the scheduled time, which avoids coordinated omission. */
  static final class Pace {
    final long startNanos = System.nanoTime();
    final double perSecond; // 0 means no rate limit.
    final AtomicLong sent = new AtomicLong();

    Pace(double perSecond) {
      this.perSecond = perSecond;
    }

    /** Returns when the next request is due, which is in the past if the store has fallen behind. */
    long nextNanos() {
      return perSecond == 0
          ? System.nanoTime()
          : startNanos + (long) (sent.getAndIncrement() * 1e9 / perSecond);
    }
  }

  public static void main(String[] arguments) throws Exception {
    int rounds = Integer.parseInt(arguments[1]);
    int seconds = Integer.parseInt(arguments[2]);
    int warmUp = Integer.parseInt(arguments[3]);
    List<Store> stores = new ArrayList<>();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stores.forEach(Store::stop)));
    Map<String, Result> cold = new LinkedHashMap<>();
    Map<String, Map<Workload, List<Result>>> warm = new LinkedHashMap<>();
    for (String name : arguments[0].split(",")) {
      Store store =
          switch (name) {
            case "aitta" -> new Aitta(name, 18080, Path.of("target", "aitta"));
            case "aitta-redis" -> new Aitta(name, 18090, Path.of("target", "aitta"));
            case "aitta-strong" -> new Aitta(name, 18110, Path.of("target", "aitta"));
            case "aitta-learned" -> new Aitta(name, 18100, Aitta.withArchive());
            case "redis" -> new Redis();
            case "etcd" -> new Etcd();
            case "cassandra" -> new Cassandra();
            default -> throw new IllegalArgumentException("no such store: " + name + "; see run.sh");
          };
      stores.add(store);
      store.start();
      cold.put(store.name(), say(store, "first " + seconds + " s", store.measure(Workload.A, seconds, 0)));
      warm.put(store.name(), new EnumMap<>(Workload.class));
    }
    for (Store store : stores) {
      say(store, "warm-up", store.measure(Workload.A, warmUp, 0));
    }
    for (int round = 1; round <= rounds; round++) {
      int last = round - 1;
      for (Workload workload : Workload.values()) {
        double perSecond =
            workload == Workload.HALF
                ? warm.values().stream().mapToDouble(all -> all.get(Workload.A).get(last).perSecond).min().orElseThrow() / 2
                : 0;
        for (Store store : stores) {
          Result result = say(store, workload.title, store.measure(workload, seconds, perSecond));
          warm.get(store.name()).computeIfAbsent(workload, w -> new ArrayList<>()).add(result);
        }
      }
    }
    String table = table(cold, warm, rounds, seconds, warmUp);
    System.out.println(table);
    Path page = Path.of("src", "site", "benchmarks", "results.md");
    String earlier = Files.exists(page) ? Files.readString(page) : "";
    Files.writeString(page, table + (earlier.isEmpty() ? "" : "\n" + earlier));
    System.exit(0);
  }

  static Result say(Store store, String what, Result result) {
    System.out.printf(
        "%-9s %-24s %6.0f us %7.0f/s p99 %6.1f ms %d failed%n",
        store.name(), what, result.cpuMicros, result.perSecond, result.p99Millis, result.failed);
    return result;
  }

  static String table(
      Map<String, Result> cold, Map<String, Map<Workload, List<Result>>> warm, int rounds, int seconds, int warmUp) {
    StringBuilder text = new StringBuilder();
    text.append(
        String.format(
            "## %s%n%n%d cores, %s, Java %s. Medians of %d rounds of %d s in turns, after %d s under load.%n%n",
            LocalDate.now(), Runtime.getRuntime().availableProcessors(), System.getProperty("os.name"),
            System.getProperty("java.version"), rounds, seconds, warmUp));
    text.append("| workload | store | µs of CPU an operation | Aitta to it | operations a second | p99, ms |\n");
    text.append("|---|---|---|---|---|---|\n");
    rows(text, "half and half, the first " + seconds + " s", cold, cold.get("aitta"));
    for (Workload workload : Workload.values()) {
      Map<String, Result> medians = new LinkedHashMap<>();
      warm.forEach((store, results) -> medians.put(store, median(results.get(workload))));
      rows(text, workload.title, medians, medians.get("aitta"));
    }
    return text.toString();
  }

  static void rows(StringBuilder text, String what, Map<String, Result> results, Result own) {
    results.forEach(
        (store, r) ->
            text.append(
                String.format(
                    Locale.ROOT,
                    "| %s | %s | %.0f | %s | %,.0f | %.0f |%n",
                    what, store, r.cpuMicros, own == null ? "" : String.format(Locale.ROOT, "%.2f", own.cpuMicros / r.cpuMicros),
                    r.perSecond, r.p99Millis)));
  }

  static Result median(List<Result> results) {
    Function<Function<Result, Double>, Double> middle =
        of -> results.stream().map(of).sorted(Comparator.naturalOrder()).toList().get(results.size() / 2);
    return new Result(
        middle.apply(Result::cpuMicros), middle.apply(Result::perSecond), middle.apply(Result::p99Millis),
        results.stream().mapToLong(Result::failed).sum());
  }
}

/** A local cluster of one of the stores being compared. */
abstract class Store {
  final List<Process> nodes = new ArrayList<>();

  abstract void start() throws Exception;

  /**
   * Runs the workload for the given time.
   *
   * @param perSecond the request rate; 0 means no rate limit
   */
  abstract Benchmark.Result measure(Benchmark.Workload workload, int seconds, double perSecond) throws Exception;

  String name() {
    return getClass().getSimpleName().toLowerCase(Locale.ROOT);
  }

  Path emptyFolder() throws IOException {
    Path folder = Benchmark.WORK.resolve(name());
    if (Files.exists(folder)) {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
    return Files.createDirectories(folder);
  }

  void run(Path log, List<String> command, Map<String, String> environment) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().putAll(environment);
    nodes.add(builder.start());
  }

  void awaitPort(String host, int port) throws Exception {
    for (int i = 0; i < 600; i++) {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(host, port), 200);
        return;
      } catch (IOException notYet) {
        if (nodes.stream().anyMatch(node -> !node.isAlive())) {
          throw new IllegalStateException("a node of " + name() + " has ended; see " + Benchmark.WORK.resolve(name()));
        }
        Thread.sleep(200);
      }
    }
    throw new IllegalStateException(name() + " does not answer on port " + port);
  }

  /** Returns the user and system CPU time of all nodes, in ticks of 10 ms. */
  long cpuTicks() throws IOException {
    long sum = 0;
    for (Process node : nodes) {
      String stat = Files.readString(Path.of("/proc", "" + node.pid(), "stat"));
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
      sum += Long.parseLong(fields[11]) + Long.parseLong(fields[12]);
    }
    return sum;
  }

  void stop() {
    nodes.forEach(Process::destroy);
    for (Process node : nodes) {
      try {
        if (!node.waitFor(20, TimeUnit.SECONDS)) {
          node.destroyForcibly();
        }
      } catch (InterruptedException e) {
        node.destroyForcibly();
      }
    }
  }
}

/** An Aitta cluster. It is measured with {@code aitta load}, which also reports the nodes' CPU time. */
class Aitta extends Store {
  final String name;
  final int port; // The first node's HTTP port. All other ports are offsets from it.
  final String program;
  final boolean isRedis;
  boolean filled;

  Aitta(String name, int port, Path program) {
    this.name = name;
    this.port = port;
    this.program = program.toString();
    this.isRedis = name.endsWith("redis");
  }

  /** Returns a copy of the program that runs on the newest Java with a pre-trained class archive. */
  static Path withArchive() throws Exception {
    Path copy = Files.createDirectories(Benchmark.WORK.resolve("learned")).resolve("aitta.jar");
    Files.copy(Path.of("target", "aitta.jar"), copy, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
    int code = new ProcessBuilder(copy.toString(), "class-archive").inheritIO().start().waitFor();
    if (code != 0) {
      throw new IllegalStateException("aitta class-archive ended with code " + code);
    }
    return copy.resolveSibling("aitta"); // The class-archive command created this link.
  }

  @Override
  String name() {
    return name;
  }

  @Override
  void start() throws Exception {
    Path folder = emptyFolder();
    run(
        folder.resolve("log"),
        List.of(program, "cluster", "--nodes", "3", "--http-port", "" + port, "--port", "" + (port + 1000),
            "--data", folder.resolve("data").toString()),
        Map.of("AITTA_REDIS_PORT", "" + (port + 2000), "AITTA_REDIS_CLUSTER_PORT", "0"));
    for (int node = 0; node < Benchmark.NODES; node++) {
      awaitPort("127.0.0.1", port + node);
      URL health = new URL("http://127.0.0.1:" + (port + node) + "/health/ready");
      for (int i = 0; ((HttpURLConnection) health.openConnection()).getResponseCode() != 200; i++) {
        if (i == 300) {
          throw new IllegalStateException(health + " never said 200");
        }
        Thread.sleep(100);
      }
    }
    if (name.endsWith("strong")) {
      run(List.of("target/aitta", "bucket", "set", "load", "consistency=strong", "--url", "http://127.0.0.1:" + port));
    }
  }

  /** Runs an {@code aitta} subcommand and waits for it to succeed. */
  static void run(List<String> command) throws Exception {
    Path log = Benchmark.WORK.resolve("aitta-verb.log");
    int code = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start().waitFor();
    if (code != 0) {
      throw new IllegalStateException("aitta " + command.get(1) + " ended with code " + code + "; see " + log);
    }
  }

  @Override
  Benchmark.Result measure(Benchmark.Workload workload, int seconds, double perSecond) throws Exception {
    Path json = Benchmark.WORK.resolve("aitta.json");
    String first = isRedis ? "redis://127.0.0.1:" : "http://127.0.0.1:";
    String urls =
        Stream.of(0, 1, 2).map(node -> first + (port + node + (isRedis ? 2000 : 0))).collect(Collectors.joining(","));
    List<String> command =
        new ArrayList<>(
            List.of("target/aitta", "load", "--url", urls, "--workload", workload == Benchmark.Workload.HALF ? "A" : workload.name(),
                "--rate", "" + Math.round(perSecond), "--warmup", "0s",
                "--duration", seconds + "s", "--quiet", "--json", json.toString()));
    if (filled) {
      command.add("--no-fill");
    }
    filled = true;
    run(command);
    String report = Files.readString(json);
    double p99 = 0;
    Matcher latency = Pattern.compile("\"p99\":([0-9.]+)").matcher(report);
    while (latency.find()) {
      p99 = Math.max(p99, Double.parseDouble(latency.group(1)) / 1000);
    }
    return new Benchmark.Result(
        number(report, "cpuMicrosPerOperation"), number(report, "operationsPerSecond"), p99, (long) number(report, "failed"));
  }

  static double number(String report, String field) {
    Matcher found = Pattern.compile("\"" + field + "\":([0-9.Ee]+)").matcher(report);
    if (!found.find()) {
      throw new IllegalStateException("aitta load reports no " + field);
    }
    return Double.parseDouble(found.group(1));
  }
}

/** A store with an asynchronous client. Up to 64 requests are in flight; each response starts the next. */
abstract class Asynchronous extends Store {
  static final String[] NAMES =
      Stream.iterate(0, i -> i + 1).limit(Benchmark.KEYS).map(i -> String.format("key%010d", i)).toArray(String[]::new);

  final ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor(
      task -> {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        return thread;
      });
  boolean filled;

  /** Reads a key and completes with the size of its value, or 0 if the key is absent. */
  abstract CompletionStage<Integer> read(String key);

  abstract CompletionStage<?> write(String key, byte[] value);

  @Override
  Benchmark.Result measure(Benchmark.Workload workload, int seconds, double perSecond) throws Exception {
    if (!filled) {
      fill();
      filled = true;
    }
    Run run = new Run(workload.readPercent, new Benchmark.Pace(perSecond));
    long cpu = cpuTicks();
    long start = System.nanoTime();
    for (int i = 0; i < Benchmark.AT_ONCE; i++) {
      run.next();
    }
    Thread.sleep(seconds * 1000L);
    run.stopping = true;
    double took = (System.nanoTime() - start) / 1e9;
    long operations = run.reads.getTotalCount() + run.writes.getTotalCount();
    double micros = (cpuTicks() - cpu) * 10_000.0 / operations;
    run.ended.await(30, TimeUnit.SECONDS);
    double p99 = Math.max(run.reads.getValueAtPercentile(99), run.writes.getValueAtPercentile(99)) / 1e6;
    return new Benchmark.Result(micros, operations / took, p99, run.failed.sum());
  }

  void fill() throws InterruptedException {
    AtomicInteger next = new AtomicInteger();
    CountDownLatch left = new CountDownLatch(Benchmark.KEYS);
    for (int i = 0; i < Benchmark.AT_ONCE; i++) {
      fill(next.getAndIncrement(), next, left);
    }
    if (!left.await(120, TimeUnit.SECONDS)) {
      throw new IllegalStateException(left.getCount() + " keys could not be written to " + name());
    }
  }

  void fill(int key, AtomicInteger next, CountDownLatch left) {
    if (key < Benchmark.KEYS) {
      write(NAMES[key], value())
          .whenComplete(
              (done, failure) -> {
                if (failure == null) {
                  left.countDown();
                  fill(next.getAndIncrement(), next, left);
                } else {
                  later.schedule(() -> fill(key, next, left), 100, TimeUnit.MILLISECONDS);
                }
              });
    }
  }

  static byte[] value() {
    byte[] bytes = new byte[Benchmark.VALUE_BYTES];
    ThreadLocalRandom.current().nextBytes(bytes);
    return bytes;
  }

  class Run {
    final int readPercent;
    final Benchmark.Pace pace;
    final ConcurrentHistogram reads = new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(1), 3);
    final ConcurrentHistogram writes = new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(1), 3);
    final LongAdder failed = new LongAdder();
    final CountDownLatch ended = new CountDownLatch(Benchmark.AT_ONCE);
    volatile boolean stopping;

    Run(int readPercent, Benchmark.Pace pace) {
      this.readPercent = readPercent;
      this.pace = pace;
    }

    void next() {
      long due = pace.nextNanos();
      long early = due - System.nanoTime();
      if (early > 0) {
        later.schedule(() -> send(due), early, TimeUnit.NANOSECONDS);
      } else {
        send(due);
      }
    }

    void send(long start) {
      if (stopping) {
        ended.countDown();
        return;
      }
      String key = NAMES[ThreadLocalRandom.current().nextInt(Benchmark.KEYS)];
      boolean reading = ThreadLocalRandom.current().nextInt(100) < readPercent;
      CompletionStage<Boolean> right =
          reading ? read(key).thenApply(size -> size == Benchmark.VALUE_BYTES) : write(key, value()).thenApply(x -> true);
      right.whenComplete(
          (isRight, failure) -> {
            if (failure == null && isRight) {
              (reading ? reads : writes).recordValue(Math.min(System.nanoTime() - start, TimeUnit.MINUTES.toNanos(1)));
              next();
            } else {
              failed.increment();
              later.schedule(this::next, 10, TimeUnit.MILLISECONDS);
            }
          });
    }
  }
}

/** etcd with its defaults: reads are linearizable, and writes are fsynced on a majority. */
class Etcd extends Asynchronous {
  final List<KV> clients = new ArrayList<>();

  @Override
  void start() throws Exception {
    Path folder = emptyFolder();
    List<String> peers = new ArrayList<>();
    for (int n = 1; n <= Benchmark.NODES; n++) {
      peers.add("n" + n + "=http://127.0.0.1:" + (23800 + n));
    }
    for (int n = 1; n <= Benchmark.NODES; n++) {
      String client = "http://127.0.0.1:" + (23790 - 10 * n);
      String peer = "http://127.0.0.1:" + (23800 + n);
      run(
          folder.resolve("n" + n + ".log"),
          List.of("etcd", "--name", "n" + n, "--data-dir", folder.resolve("n" + n).toString(),
              "--listen-client-urls", client, "--advertise-client-urls", client,
              "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
              "--initial-cluster", String.join(",", peers), "--log-level", "error",
              "--quota-backend-bytes", "8000000000", "--auto-compaction-mode", "periodic", "--auto-compaction-retention", "1m"),
          Map.of());
    }
    for (int n = 1; n <= Benchmark.NODES; n++) {
      awaitPort("127.0.0.1", 23790 - 10 * n);
      for (int i = 0; i < 2; i++) {
        clients.add(
            Client.builder()
                .endpoints("http://127.0.0.1:" + (23790 - 10 * n))
                .keepaliveTime(Duration.ofHours(1)) // etcd closes connections that ping more often.
                .build()
                .getKVClient());
      }
    }
  }

  KV client() {
    return clients.get(ThreadLocalRandom.current().nextInt(clients.size()));
  }

  @Override
  CompletionStage<Integer> read(String key) {
    return client()
        .get(ByteSequence.from(key, StandardCharsets.UTF_8))
        .thenApply(found -> found.getKvs().isEmpty() ? 0 : found.getKvs().get(0).getValue().size());
  }

  @Override
  CompletableFuture<?> write(String key, byte[] value) {
    return client().put(ByteSequence.from(key, StandardCharsets.UTF_8), ByteSequence.from(value));
  }
}

/**
 * A Redis primary with one replica. Each client waits until its write is on both disks before it sends the next. A failover would lose writes that are still being replicated.
 */
class Redis extends Store {
  static final int PORT = 26400;

  @Override
  void start() throws Exception {
    Path folder = emptyFolder();
    for (int node = 0; node < 2; node++) {
      Path data = Files.createDirectories(folder.resolve("n" + node));
      List<String> command =
          new ArrayList<>(
              List.of("redis-server", "--port", "" + (PORT + node), "--dir", data.toString(), "--save", "",
                  "--appendonly", "yes", "--appendfsync", "always", "--repl-diskless-sync-delay", "0"));
      if (node > 0) {
        command.addAll(List.of("--replicaof", "127.0.0.1 " + PORT));
      }
      run(data.resolve("out.txt"), command, Map.of());
      awaitPort("127.0.0.1", PORT + node);
    }
    try (Connection first = new Connection()) {
      while (first.write(0) < 1) {
        Thread.sleep(100);
      }
      for (int key = 0; key < Benchmark.KEYS; key++) {
        first.write(key);
      }
    }
  }

  /** A blocking client connection. Its CPU time is not counted, because only the servers are measured. */
  static class Connection implements AutoCloseable {
    final Socket socket = new Socket("127.0.0.1", PORT);
    final BufferedInputStream in = new BufferedInputStream(socket.getInputStream());

    Connection() throws IOException {
      socket.setTcpNoDelay(true);
    }

    /** Writes the key and returns the number of replicas that acknowledged the write. */
    int write(int key) throws IOException {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      out.writeBytes(ascii("*3\r\n$3\r\nSET\r\n" + name(key) + "$" + Benchmark.VALUE_BYTES + "\r\n"));
      out.writeBytes(Asynchronous.value());
      out.writeBytes(ascii("\r\n*3\r\n$4\r\nWAIT\r\n$1\r\n1\r\n$3\r\n500\r\n"));
      socket.getOutputStream().write(out.toByteArray());
      if (!line().equals("+OK")) {
        throw new IOException("a write was refused");
      }
      return Integer.parseInt(line().substring(1));
    }

    int read(int key) throws IOException {
      socket.getOutputStream().write(ascii("*2\r\n$3\r\nGET\r\n" + name(key)));
      int length = Integer.parseInt(line().substring(1));
      in.readNBytes(length + 2);
      return length;
    }

    static String name(int key) {
      return "$13\r\n" + Asynchronous.NAMES[key] + "\r\n";
    }

    static byte[] ascii(String text) {
      return text.getBytes(StandardCharsets.US_ASCII);
    }

    String line() throws IOException {
      StringBuilder line = new StringBuilder();
      for (int b = in.read(); b != '\n'; b = in.read()) {
        line.append((char) b);
      }
      return line.toString().trim();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  @Override
  Benchmark.Result measure(Benchmark.Workload workload, int seconds, double perSecond) throws Exception {
    ConcurrentHistogram latencies = new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(1), 3);
    LongAdder failed = new LongAdder();
    long cpu = cpuTicks();
    long start = System.nanoTime();
    long end = start + TimeUnit.SECONDS.toNanos(seconds);
    Benchmark.Pace pace = new Benchmark.Pace(perSecond);
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < Benchmark.AT_ONCE; i++) {
      Thread thread = new Thread(() -> work(workload.readPercent, pace, end, latencies, failed));
      thread.start();
      threads.add(thread);
    }
    for (Thread thread : threads) {
      thread.join();
    }
    double took = (System.nanoTime() - start) / 1e9;
    long operations = latencies.getTotalCount();
    return new Benchmark.Result(
        (cpuTicks() - cpu) * 10_000.0 / operations, operations / took, latencies.getValueAtPercentile(99) / 1e6, failed.sum());
  }

  static void work(
      int readPercent, Benchmark.Pace pace, long end, ConcurrentHistogram latencies, LongAdder failed) {
    try (Connection connection = new Connection()) {
      for (long due = pace.nextNanos(); due - end < 0; due = pace.nextNanos()) {
        LockSupport.parkNanos(due - System.nanoTime());
        int key = ThreadLocalRandom.current().nextInt(Benchmark.KEYS);
        boolean right =
            ThreadLocalRandom.current().nextInt(100) < readPercent
                ? connection.read(key) == Benchmark.VALUE_BYTES
                : connection.write(key) >= 1;
        latencies.recordValue(System.nanoTime() - due);
        failed.add(right ? 0 : 1);
      }
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }
}

/** Cassandra with its default periodic commit log sync, so writes are acknowledged before they are on disk. */
class Cassandra extends Asynchronous {
  CqlSession session;
  PreparedStatement reading;
  PreparedStatement writing;

  @Override
  void start() throws Exception {
    Path folder = emptyFolder();
    Path here = Path.of("src", "site", "benchmarks").toAbsolutePath();
    Path jars = Benchmark.WORK.resolve("lib").resolve("cassandra");
    List<String> options = new ArrayList<>(List.of("java"));
    Files.readAllLines(here.resolve("jvm.options")).stream().filter(line -> !line.startsWith("#")).forEach(options::add);
    try (Stream<Path> files = Files.list(jars)) {
      Path agent = files.filter(file -> file.getFileName().toString().startsWith("jamm-")).findFirst().orElseThrow();
      options.add("-javaagent:" + agent);
    }
    for (int n = 1; n <= Benchmark.NODES; n++) {
      Path data = Files.createDirectories(folder.resolve("n" + n));
      Files.writeString(data.resolve("cassandra.yaml"), yaml(n, data));
      List<String> command = new ArrayList<>(options);
      command.addAll(
          List.of("-Dcassandra.config=" + data.resolve("cassandra.yaml").toUri(), "-Dcassandra.storagedir=" + data,
              "-Dcassandra.logdir=" + data, "-Dlogback.configurationFile=" + here.resolve("logback.xml"),
              "-Dcassandra-foreground=yes", "-Dcassandra.skip_wait_for_gossip_to_settle=0", "-Dcassandra.ring_delay_ms=3000",
              "-cp", jars + "/*", "org.apache.cassandra.service.CassandraDaemon"));
      run(data.resolve("out.txt"), command, Map.of());
      awaitPort("127.0.0." + n, 9042);
    }
    connect();
  }

  static String yaml(int n, Path data) {
    return String.join(
        "\n",
        "cluster_name: compare",
        "num_tokens: 16",
        "partitioner: org.apache.cassandra.dht.Murmur3Partitioner",
        "endpoint_snitch: SimpleSnitch",
        "auto_bootstrap: false",
        "listen_address: 127.0.0." + n,
        "rpc_address: 127.0.0." + n,
        "seed_provider: [ { class_name: org.apache.cassandra.locator.SimpleSeedProvider,"
            + " parameters: [ { seeds: \"127.0.0.1,127.0.0.2,127.0.0.3\" } ] } ]",
        "data_file_directories: [ " + data + "/data ]",
        "commitlog_directory: " + data + "/commitlog",
        "saved_caches_directory: " + data + "/saved_caches",
        "hints_directory: " + data + "/hints",
        "cdc_raw_directory: " + data + "/cdc_raw",
        "commitlog_sync: periodic",
        "commitlog_sync_period: 10000ms",
        "");
  }

  void connect() throws InterruptedException {
    DriverConfigLoader config =
        DriverConfigLoader.programmaticBuilder()
            .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Duration.ofSeconds(20))
            .withDuration(DefaultDriverOption.CONNECTION_INIT_QUERY_TIMEOUT, Duration.ofSeconds(20))
            .build();
    session =
        CqlSession.builder()
            .withConfigLoader(config)
            .withLocalDatacenter("datacenter1")
            .addContactPoint(new InetSocketAddress("127.0.0.1", 9042))
            .build();
    for (int i = 0; session.getMetadata().getNodes().size() < Benchmark.NODES; i++) {
      if (i == 300) {
        throw new IllegalStateException("the nodes of Cassandra do not see each other");
      }
      Thread.sleep(200);
    }
    session.execute(
        "CREATE KEYSPACE compare WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
    session.execute("CREATE TABLE compare.kv (k text PRIMARY KEY, v blob)");
    reading = session.prepare("SELECT v FROM compare.kv WHERE k = ?");
    writing = session.prepare("INSERT INTO compare.kv (k, v) VALUES (?, ?)");
  }

  @Override
  CompletionStage<Integer> read(String key) {
    return session
        .executeAsync(reading.bind(key).setConsistencyLevel(ConsistencyLevel.QUORUM))
        .thenApply(rows -> rows.remaining() == 0 ? 0 : rows.one().getByteBuffer(0).remaining());
  }

  @Override
  CompletionStage<?> write(String key, byte[] value) {
    return session.executeAsync(
        writing.bind(key, ByteBuffer.wrap(value)).setConsistencyLevel(ConsistencyLevel.QUORUM));
  }
}
