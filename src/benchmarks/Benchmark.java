import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.VirtualMachine;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.instrument.Instrumentation;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.HdrHistogram.ConcurrentHistogram;

/** Starts a cluster of each store, measures them alternately, and prints the results as a table. See run.sh. */
class Benchmark {
  static final int NODES = 3;
  static final Path WORK = Path.of("target", "benchmarks").toAbsolutePath();

  public static void main(String[] arguments) {
    try {
      run(arguments);
      System.exit(0); // The stores' client libraries leave threads running.
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  static void run(String[] arguments) throws Exception {
    List<Workload> workloads = Stream.of(arguments[1].split(",")).map(Workload::named).toList();
    int rounds = Integer.parseInt(arguments[2]);
    int seconds = Integer.parseInt(arguments[3]);
    int warmUp = Integer.parseInt(arguments[4]);

    List<Store> stores = new CopyOnWriteArrayList<>();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stores.forEach(Store::stop)));
    for (String name : arguments[0].split(",")) {
      Store store = Store.named(name, stores.size());
      stores.add(store);
      store.start();
    }
    for (Store store : stores) {
      for (Workload workload : workloads.stream().filter(store::runs).toList()) {
        if (store.filled.add(workload.key(0))) {
          report("fill", store, workload, store.fill(workload));
        }
        // A sequential client sends too few requests to warm up a JVM.
        if (warmUp > 0 && workload.connections > 1) {
          report("warm-up", store, workload, store.measure(workload, store.warmUpSeconds(warmUp)));
        }
      }
    }
    Map<Workload, Map<Store, List<Result>>> results = new LinkedHashMap<>();
    for (int round = 1; round <= rounds; round++) {
      for (Workload workload : workloads) {
        for (Store store : stores.stream().filter(each -> each.runs(workload)).toList()) {
          results
              .computeIfAbsent(workload, absent -> new LinkedHashMap<>())
              .computeIfAbsent(store, absent -> new ArrayList<>())
              .add(report("round " + round, store, workload, store.measure(workload, seconds)));
        }
      }
    }
    System.out.printf(
        "%s, %d cores, Java %s. Medians of %d alternating rounds of %d s, after %d s of warm-up per workload.%n%n",
        LocalDate.now(), Runtime.getRuntime().availableProcessors(), System.getProperty("java.version"),
        rounds, seconds, warmUp);
    printTable(stores.get(0), results);
  }

  static Result report(String phase, Store store, Workload workload, Result result) {
    System.err.printf(
        "%-8s %-17s %-10s %6.0f us %7.1f kB %6.1f tasks %6.0f KiB %7.0f/s  p50 %6.1f ms  p99 %6.1f ms  p99.9 %6.1f ms  %d failed%n",
        phase, workload.label(), store.name, result.cpuMicros(), result.heapKb(), result.tasks(), result.diskKib(),
        result.perSecond(), result.p50Millis(), result.p99Millis(), result.p999Millis(), result.failed());
    return result;
  }

  /** Prints the medians, and for each round the ratio of the first store's CPU time to that of each other store. */
  static void printTable(Store first, Map<Workload, Map<Store, List<Result>>> results) {
    System.out.printf(
        "| Workload | Store | CPU time per operation (µs) | Ratio of %s to it, by round | Operations per second "
            + "| Heap allocated per operation (kB) | Dispatcher tasks per operation | Disk writes per operation (KiB) "
            + "| p50 (ms) | p99 (ms) | p99.9 (ms) | Failed |%n" + "|---".repeat(12) + "|%n",
        first.name);
    for (Workload workload : results.keySet()) {
      List<Result> own = results.get(workload).get(first);
      results.get(workload).forEach((store, all) -> {
        String ratios =
            IntStream.range(0, store == first || own == null ? 0 : all.size())
                .mapToObj(i -> String.format(Locale.ROOT, "%.2f", own.get(i).cpuMicros() / all.get(i).cpuMicros()))
                .collect(Collectors.joining(", "));
        System.out.printf(
            Locale.ROOT, "| `%s` | %s | %,.0f | %s | %,.0f | %s | %s | %,.0f | %.1f | %.1f | %.0f | %d |%n",
            workload.label(), store.name, median(all, Result::cpuMicros), ratios, median(all, Result::perSecond),
            cell(median(all, Result::heapKb)), cell(median(all, Result::tasks)),
            median(all, Result::diskKib), median(all, Result::p50Millis), median(all, Result::p99Millis),
            median(all, Result::p999Millis), all.stream().mapToLong(Result::failed).sum());
      });
    }
  }

  /** Formats a count, which is 0 for a store that does not provide it. */
  static String cell(double count) {
    return count == 0 ? "" : String.format(Locale.ROOT, "%,.1f", count);
  }

  static double median(List<Result> results, ToDoubleFunction<Result> figure) {
    double[] sorted = results.stream().mapToDouble(figure).sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }
}

/** How a workload reaches Aitta. The other stores have only one interface, and ignore this. */
enum Access {
  EVENTUAL,
  STRONG,
  TOGETHER,
  REDIS
}

/** A mix of requests to uniformly random keys. The values are random, so they cannot be compressed. */
enum Workload {
  READ(Access.EVENTUAL, 100, 1, 64, 0),
  MIXED(Access.EVENTUAL, 50, 1, 64, 0),
  WRITE(Access.EVENTUAL, 0, 1, 64, 0),
  PACED(Access.EVENTUAL, 50, 1, 64, 1000),
  STRONG_READ(Access.STRONG, 100, 1, 64, 0),
  STRONG_WRITE(Access.STRONG, 0, 1, 64, 0),
  TOGETHER_READ(Access.TOGETHER, 100, 1, 64, 0),
  TOGETHER_WRITE(Access.TOGETHER, 0, 1, 64, 0),
  LONE_READ(Access.EVENTUAL, 100, 1, 1, 0),
  LONE_WRITE(Access.EVENTUAL, 0, 1, 1, 0),
  LONE_STRONG_READ(Access.STRONG, 100, 1, 1, 0),
  LONE_STRONG_WRITE(Access.STRONG, 0, 1, 1, 0),
  REDIS_READ(Access.REDIS, 100, 1, 64, 0),
  REDIS_WRITE(Access.REDIS, 0, 1, 64, 0),
  READ_64K(Access.EVENTUAL, 100, 64, 16, 0),
  WRITE_64K(Access.EVENTUAL, 0, 64, 16, 0),
  READ_512K(Access.EVENTUAL, 100, 512, 16, 0),
  WRITE_512K(Access.EVENTUAL, 0, 512, 16, 0),
  STRONG_WRITE_512K(Access.STRONG, 0, 512, 16, 0);

  final Access access;
  final int readPercent;
  final int valueBytes;
  final int connections;
  final int perSecond; // 0 means that each connection sends its next request as soon as it has a response.
  final int keys;

  Workload(Access access, int readPercent, int valueKib, int connections, int perSecond) {
    this.access = access;
    this.readPercent = readPercent;
    this.valueBytes = valueKib << 10;
    this.connections = connections;
    this.perSecond = perSecond;
    this.keys = Math.min(10_000, 128_000 / valueKib);
  }

  static Workload named(String label) {
    List<String> labels = Stream.of(values()).map(Workload::label).toList();
    if (!labels.contains(label)) {
      throw new IllegalArgumentException("unknown workload " + label + "; use one of " + labels);
    }
    return values()[labels.indexOf(label)];
  }

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns a key. Workloads with the same access and value size share their keys. */
  String key(int index) {
    return access.name().charAt(0) + "" + (valueBytes >> 10) + "-" + (1_000_000_000 + index);
  }
}

/**
 * The result of one measurement.
 *
 * @param cpuMicros CPU time per successful operation, summed over all servers
 * @param heapKb the {@linkplain Counts allocated bytes} per successful operation, in units of 1,000
 * @param tasks the {@linkplain Counts dispatcher tasks} per successful operation
 * @param diskKib the data written to files per successful operation, summed over all servers
 */
record Result(
    double cpuMicros, double heapKb, double tasks, double diskKib, double perSecond, double p50Millis, double p99Millis,
    double p999Millis, long failed) {}

/**
 * The work that nodes have done since their start. Unlike CPU time, it hardly depends on the other users of the machine.
 *
 * @param tasks the tasks that Pekko's dispatchers have run. One task processes a run of messages from one actor's mailbox.
 */
record Counts(long heapBytes, long tasks) {
  private static final Path JAR = Benchmark.WORK.resolve("counting-agent.jar");

  static void buildAgent() throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue("Agent-Class", "CountingAgent");
    try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(JAR), manifest);
        InputStream code = CountingAgent.class.getResourceAsStream("CountingAgent.class")) {
      jar.putNextEntry(new JarEntry("CountingAgent.class"));
      code.transferTo(jar);
    }
  }

  static Counts sum(List<Process> nodes) throws Exception {
    Path file = JAR.resolveSibling("counts");
    long[] sums = new long[2];
    for (Process node : nodes) {
      VirtualMachine jvm = VirtualMachine.attach("" + node.pid());
      try {
        jvm.loadAgent(JAR.toString(), file.toString());
      } finally {
        jvm.detach();
      }
      List<String> lines = Files.readAllLines(file);
      sums[0] += Long.parseLong(lines.get(0));
      sums[1] += Long.parseLong(lines.get(1));
    }
    return new Counts(sums[0], sums[1]);
  }
}

/** A Java agent that reads the {@link Counts} inside a node, so that every release can be measured without a change. */
class CountingAgent {
  /** Writes both counts to the file. Pekko does not publish its executors, so this finds them through their threads. */
  public static void agentmain(String file, Instrumentation instrumentation) throws Exception {
    Set<Module> agent = Set.of(CountingAgent.class.getModule());
    instrumentation.redefineModule(
        Thread.class.getModule(), Set.of(), Map.of(), Map.of("java.lang", agent, "java.util.concurrent", agent), Set.of(), Map.of());
    Set<ThreadPoolExecutor> executors = new HashSet<>();
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().contains("dispatcher")) {
        Object worker = field(field(thread, "holder"), "task");
        executors.add((ThreadPoolExecutor) field(worker, "this$0"));
      }
    }
    long heapBytes = ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getTotalThreadAllocatedBytes();
    long tasks = executors.stream().mapToLong(ThreadPoolExecutor::getCompletedTaskCount).sum();
    Files.write(Path.of(file), List.of("" + heapBytes, "" + tasks));
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}

/** A blocking client that one thread uses. Both operations throw an exception unless they succeed. */
interface Connection extends AutoCloseable {
  /** Returns the size of the key's value, or 0 if the key is absent. */
  int read(String key) throws Exception;

  void write(String key, byte[] value) throws Exception;

  /** Closes the socket, if this client has its own. The next operation opens a new one. */
  @Override
  default void close() throws IOException {}
}

/** A local cluster of one of the stores being compared, and the load generator that all stores share. */
abstract class Store {
  static final ExecutorService THREADS = Executors.newCachedThreadPool();

  final String name;
  final List<Process> nodes = new ArrayList<>();
  final Set<String> filled = new HashSet<>(); // The first key of each set of keys that has been written.
  private final Map<Workload, Integer> runs = new LinkedHashMap<>();

  Store(String name) {
    this.name = name;
  }

  /** Creates the store that is at {@code position} in the list on the command line. */
  static Store named(String name, int position) {
    String[] nameAndProgram = name.split("=", 2);
    return switch (name) {
      case "aitta" -> new Aitta(name, "target/aitta", position);
      case "secured" -> new SecuredAitta(position);
      case "etcd" -> new Etcd();
      case "cassandra" -> new Cassandra();
      case "redis" -> new Redis();
      default -> {
        if (nameAndProgram.length < 2) {
          throw new IllegalArgumentException("unknown store " + name + "; use aitta, secured, etcd, cassandra, redis or NAME=PROGRAM");
        }
        yield new Aitta(nameAndProgram[0], nameAndProgram[1], position);
      }
    };
  }

  abstract void start() throws Exception;

  /** Opens the connection with the given number. Connections are spread evenly over the nodes. */
  abstract Connection connect(Access access, int number);

  boolean runs(Workload workload) {
    return true;
  }

  Counts counts() throws Exception {
    return new Counts(0, 0);
  }

  /** Returns how long to warm up a workload. Only stores that run on a JVM need the time that was requested. */
  int warmUpSeconds(int requested) {
    return requested;
  }

  /** Runs the workload, whose keys must have been filled. */
  Result measure(Workload workload, int seconds) throws Exception {
    Measurement measurement = new Measurement();
    AtomicLong sent = new AtomicLong();
    long start = System.nanoTime();
    long end = start + TimeUnit.SECONDS.toNanos(seconds);
    onEachConnection(workload, (connection, number) -> {
      ThreadLocalRandom random = ThreadLocalRandom.current();
      byte[] value = new byte[workload.valueBytes];
      while (System.nanoTime() - end < 0) {
        // In a paced workload, latency counts from the scheduled time, which avoids coordinated omission.
        long due = workload.perSecond == 0 ? System.nanoTime() : start + sent.getAndIncrement() * 1_000_000_000 / workload.perSecond;
        LockSupport.parkNanos(due - System.nanoTime());
        String key = workload.key(random.nextInt(workload.keys));
        measurement.attempt(connection, key, random.nextInt(100) < workload.readPercent, value, due);
      }
    });
    return measurement.finish();
  }

  /** Writes every key once. A failed write is counted, and repeated up to 1,000 times. */
  Result fill(Workload workload) throws Exception {
    Measurement measurement = new Measurement();
    onEachConnection(workload, (connection, number) -> {
      byte[] value = new byte[workload.valueBytes];
      for (int key = number; key < workload.keys; key += workload.connections) {
        for (int attempt = 1; !measurement.attempt(connection, workload.key(key), false, value, System.nanoTime()); attempt++) {
          if (attempt == 1000) {
            throw new IllegalStateException(name + " does not accept writes; see " + Benchmark.WORK.resolve(name));
          }
        }
      }
    });
    return measurement.finish();
  }

  /** Counts the operations of all connections, and the resources that the nodes use from its creation. */
  private class Measurement {
    private final ConcurrentHistogram latencies = new ConcurrentHistogram(3);
    private final AtomicLong failed = new AtomicLong();
    private final Counts counts;
    private final long ticks;
    private final long diskBytes;
    private final long start;

    Measurement() throws Exception {
      counts = counts();
      ticks = cpuTicks();
      diskBytes = diskBytes();
      start = System.nanoTime();
    }

    /** Runs an operation that was due at {@code dueNanos}, and returns whether it succeeded. */
    boolean attempt(Connection connection, String key, boolean isRead, byte[] value, long dueNanos) throws Exception {
      try {
        if (!isRead) {
          connection.write(key, randomize(value));
        } else if (connection.read(key) != value.length) {
          throw new IOException("the value of " + key + " is missing or has the wrong size");
        }
        latencies.recordValue(Math.max(0, System.nanoTime() - dueNanos));
        return true;
      } catch (Exception e) {
        if (failed.getAndIncrement() == 0) {
          System.err.println("The first failure of " + name + " in this measurement: " + e);
        }
        connection.close();
        Thread.sleep(10);
        return false;
      }
    }

    /** Returns the result, which includes the flushes and compactions that continue after the last request. */
    Result finish() throws Exception {
      double elapsed = (System.nanoTime() - start) / 1e9;
      long operations = latencies.getTotalCount();
      double cpuMicros = (awaitIdle() - ticks) * 10_000.0;
      Counts now = counts();
      return new Result(
          cpuMicros / operations, (now.heapBytes() - counts.heapBytes()) / 1000.0 / operations,
          (double) (now.tasks() - counts.tasks()) / operations, (diskBytes() - diskBytes) / 1024.0 / operations,
          operations / elapsed, millisAt(50), millisAt(99), millisAt(99.9), failed.get());
    }

    private double millisAt(double percentile) {
      return latencies.getValueAtPercentile(percentile) / 1e6;
    }
  }

  private static byte[] randomize(byte[] value) {
    ByteBuffer buffer = ByteBuffer.wrap(value);
    while (buffer.hasRemaining()) {
      buffer.putLong(ThreadLocalRandom.current().nextLong());
    }
    return value;
  }

  interface Task {
    void run(Connection connection, int number) throws Exception;
  }

  private void onEachConnection(Workload workload, Task task) throws Exception {
    List<Callable<Void>> calls = new ArrayList<>();
    int first = runs.merge(workload, 1, Integer::sum); // A lone client uses another node in each round.
    for (int i = 0; i < workload.connections; i++) {
      int number = i;
      calls.add(() -> {
        try (Connection connection = connect(workload.access, first + number)) {
          task.run(connection, number);
          return null;
        }
      });
    }
    for (Future<Void> call : THREADS.invokeAll(calls)) {
      call.get();
    }
  }

  /** Waits for up to 10 s until the nodes use less than 40 % of a core, and returns {@link #cpuTicks} of that moment. */
  private long awaitIdle() throws Exception {
    long ticks = cpuTicks();
    for (int i = 0; i < 100; i++) {
      Thread.sleep(100);
      long next = cpuTicks();
      if (next - ticks < 4) {
        break;
      }
      ticks = next;
    }
    return ticks;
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

  /** Returns the bytes that all nodes have written to files. */
  long diskBytes() throws IOException {
    long sum = 0;
    for (Process node : nodes) {
      for (String line : Files.readAllLines(Path.of("/proc", "" + node.pid(), "io"))) {
        sum += line.startsWith("write_bytes: ") ? Long.parseLong(line.split(" ")[1]) : 0;
      }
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

  Path emptyFolder() throws IOException {
    Path folder = Benchmark.WORK.resolve(name);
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
          throw new IllegalStateException("a node of " + name + " has exited; see " + Benchmark.WORK.resolve(name));
        }
        Thread.sleep(200);
      }
    }
    throw new IllegalStateException(name + " does not listen on port " + port);
  }
}

/** A socket for a protocol that consists of lines and of bodies with a known length. */
class LineSocket {
  private final SocketFactory sockets;
  private final int port;
  private final byte[] discarded = new byte[64 << 10];
  private Socket socket;
  private InputStream in;
  private OutputStream out;

  LineSocket(SocketFactory sockets, int port) {
    this.sockets = sockets;
    this.port = port;
  }

  /** Sends a request, and connects first if necessary. */
  void send(String head, byte[] body, String tail) throws IOException {
    if (socket == null) {
      socket = sockets.createSocket("127.0.0.1", port);
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(30_000);
      in = new BufferedInputStream(socket.getInputStream());
      out = new BufferedOutputStream(socket.getOutputStream());
    }
    out.write(head.getBytes(StandardCharsets.US_ASCII));
    out.write(body);
    out.write(tail.getBytes(StandardCharsets.US_ASCII));
    out.flush();
  }

  String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int b = in.read(); b != '\n'; b = in.read()) {
      if (b < 0) {
        throw new EOFException();
      }
      line.append((char) b);
    }
    return line.toString().strip();
  }

  void discard(int bytes) throws IOException {
    for (int left = bytes; left > 0; left -= discarded.length) {
      int wanted = Math.min(left, discarded.length);
      if (in.readNBytes(discarded, 0, wanted) < wanted) {
        throw new EOFException();
      }
    }
  }

  public void close() throws IOException {
    if (socket != null) {
      socket.close();
      socket = null;
    }
  }
}

/** A minimal HTTP/1.1 client for one bucket. It leaves more of the shared CPU to the servers than the JDK's client. */
class HttpConnection extends LineSocket implements Connection {
  private final String credentials;
  private final String path;

  /** Creates a client that adds the header lines in {@code credentials} to each request. */
  HttpConnection(SocketFactory sockets, int port, String credentials, String bucket) {
    super(sockets, port);
    this.credentials = credentials;
    this.path = "/v1/buckets/" + bucket;
  }

  @Override
  public int read(String key) throws IOException {
    return exchange("GET " + path + "/keys/" + key, "", new byte[0]);
  }

  @Override
  public void write(String key, byte[] value) throws IOException {
    put("/keys/" + key, "application/octet-stream", value);
  }

  void put(String suffix, String type, byte[] body) throws IOException {
    exchange("PUT " + path + suffix, "Content-Type: " + type + "\r\nContent-Length: " + body.length + "\r\n", body);
  }

  /** Returns the size of the response's body, and throws an exception unless the status is 2xx. */
  int exchange(String request, String headers, byte[] body) throws IOException {
    send(request + " HTTP/1.1\r\nHost: 127.0.0.1\r\n" + credentials + headers + "\r\n", body, "");
    String status = readLine();
    int length = 0;
    for (String header = readLine(); !header.isEmpty(); header = readLine()) {
      if (header.startsWith("Content-Length: ")) {
        length = Integer.parseInt(header.substring("Content-Length: ".length()));
      }
    }
    discard(length);
    if (!status.startsWith("HTTP/1.1 2")) {
      throw new IOException(request + " returned " + status);
    }
    return length;
  }
}

/** A minimal client for the Redis protocol. */
class RedisConnection extends LineSocket implements Connection {
  private final boolean waitsForReplica;

  RedisConnection(int port, boolean waitsForReplica) {
    super(SocketFactory.getDefault(), port);
    this.waitsForReplica = waitsForReplica;
  }

  @Override
  public int read(String key) throws IOException {
    send("*2\r\n$3\r\nGET\r\n$" + key.length() + "\r\n" + key + "\r\n", new byte[0], "");
    int length = Integer.parseInt(readLine().substring(1));
    discard(length < 0 ? 0 : length + 2);
    return Math.max(length, 0);
  }

  @Override
  public void write(String key, byte[] value) throws IOException {
    String wait = waitsForReplica ? "*3\r\n$4\r\nWAIT\r\n$1\r\n1\r\n$3\r\n500\r\n" : "";
    send("*3\r\n$3\r\nSET\r\n$" + key.length() + "\r\n" + key + "\r\n$" + value.length + "\r\n", value, "\r\n" + wait);
    String reply = readLine();
    String replicas = waitsForReplica ? readLine() : ":1";
    if (!reply.equals("+OK") || !replicas.equals(":1")) {
      throw new IOException("SET returned " + reply + ", and WAIT returned " + replicas);
    }
  }
}

/** Aitta with its defaults and a heap of 512 MiB. Its eventual bucket keeps the last write, as Cassandra does. */
class Aitta extends Store {
  final String program;
  final int httpPort; // The HTTP port of the first node. Peer ports are 1,000 higher, and Redis ports 2,000.

  Aitta(String name, String program, int position) {
    super(name);
    this.program = program;
    this.httpPort = 18100 + 10 * position;
  }

  @Override
  void start() throws Exception {
    Path folder = emptyFolder();
    String seeds =
        IntStream.range(0, Benchmark.NODES).mapToObj(n -> "127.0.0.1:" + (httpPort + 1000 + n)).collect(Collectors.joining(","));
    Map<String, String> environment = new HashMap<>(prepareCredentials(folder));
    Counts.buildAgent();
    for (int n = 0; n < Benchmark.NODES; n++) {
      environment.putAll(
          Map.of("AITTA_NODE_ID", "n" + n, "AITTA_DATA_DIR", folder.resolve("n" + n).toString(), "AITTA_SEEDS", seeds,
              "AITTA_HTTP_PORT", "" + (httpPort + n), "AITTA_PORT", "" + (httpPort + 1000 + n),
              "AITTA_REDIS_PORT", "" + (httpPort + 2000 + n),
              "JAVA_OPTS", System.getenv().getOrDefault("NODE_OPTS", "-Xms512m -Xmx512m")));
      run(folder.resolve("n" + n + ".log"), List.of(program, "node"), environment);
    }
    for (int n = 0; n < Benchmark.NODES; n++) {
      awaitPort("127.0.0.1", httpPort + n);
      awaitReady(httpPort + n);
    }
  }

  /** Creates the files that protect the nodes, and returns the environment variables that name them. */
  Map<String, String> prepareCredentials(Path folder) throws Exception {
    return Map.of();
  }

  HttpConnection http(int port, String bucket) {
    return new HttpConnection(SocketFactory.getDefault(), port, "", bucket);
  }

  @Override
  Counts counts() throws Exception {
    return Counts.sum(nodes);
  }

  private void awaitReady(int port) throws Exception {
    for (int attempt = 1; ; attempt++) {
      try (HttpConnection connection = http(port, "")) {
        connection.exchange("GET /health/ready", "", new byte[0]);
        return;
      } catch (IOException e) {
        if (attempt == 600) {
          throw e;
        }
        Thread.sleep(100);
      }
    }
  }

  @Override
  Result fill(Workload workload) throws Exception {
    switch (workload.access) {
      case EVENTUAL -> configure(Access.EVENTUAL, "{\"conflicts\":\"latest\"}");
      case STRONG -> configure(Access.STRONG, "{\"consistency\":\"strong\"}");
      case TOGETHER -> configure(Access.TOGETHER, "{\"consistency\":\"strong\",\"together\":true}");
      case REDIS -> {}
    }
    return super.fill(workload);
  }

  private void configure(Access access, String properties) throws IOException {
    try (HttpConnection connection = http(httpPort, bucket(access))) {
      connection.put("", "application/json", properties.getBytes(StandardCharsets.US_ASCII));
    }
  }

  private static String bucket(Access access) {
    return access.name().toLowerCase(Locale.ROOT);
  }

  @Override
  Connection connect(Access access, int number) {
    int port = httpPort + number % Benchmark.NODES;
    return access == Access.REDIS ? new RedisConnection(port + 2000, false) : http(port, bucket(access));
  }
}

/** Aitta as it runs in production: nodes share a secret and encrypt their traffic, and clients use TLS and a token. */
class SecuredAitta extends Aitta {
  private SocketFactory sockets;
  private String token;

  SecuredAitta(int position) {
    super("secured", "target/aitta", position);
  }

  @Override
  boolean runs(Workload workload) {
    return workload.access != Access.REDIS;
  }

  @Override
  Map<String, String> prepareCredentials(Path folder) throws Exception {
    output(program, "secret", "--file", folder + "/secret");
    token = output(program, "token", "benchmark", "admin", "--file", folder + "/tokens");
    output("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-subj", "/CN=aitta",
        "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", folder + "/tls.key", "-out", folder + "/tls.crt");
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (InputStream in = Files.newInputStream(folder.resolve("tls.crt"))) {
      trusted.setCertificateEntry("aitta", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);
    sockets = tls.getSocketFactory();
    return Map.of("AITTA_SECRET_FILE", folder + "/secret", "AITTA_TOKENS_FILE", folder + "/tokens",
        "AITTA_TLS_CERT", folder + "/tls.crt", "AITTA_TLS_KEY", folder + "/tls.key", "AITTA_TLS_CA", folder + "/tls.crt");
  }

  @Override
  HttpConnection http(int port, String bucket) {
    return new HttpConnection(sockets, port, "Authorization: Bearer " + token + "\r\n", bucket);
  }

  /** Runs a command to its end, and returns its standard output. */
  private static String output(String... command) throws Exception {
    Process process = new ProcessBuilder(command).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IllegalStateException(String.join(" ", command) + " failed: " + errors);
    }
    return output.strip();
  }
}

/** etcd with its defaults: reads are linearizable, and writes are fsynced on a majority. */
class Etcd extends Store {
  final List<KV> clients = new ArrayList<>();

  Etcd() {
    super("etcd");
  }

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
    for (int i = 0; i < 2; i++) {
      for (int n = 1; n <= Benchmark.NODES; n++) {
        awaitPort("127.0.0.1", 23790 - 10 * n);
        clients.add(
            Client.builder()
                .endpoints("http://127.0.0.1:" + (23790 - 10 * n))
                .keepaliveTime(Duration.ofHours(1)) // etcd closes connections that ping more often.
                .build()
                .getKVClient());
      }
    }
  }

  @Override
  int warmUpSeconds(int requested) {
    return Math.min(requested, 3);
  }

  @Override
  Connection connect(Access access, int number) {
    KV client = clients.get(number % clients.size());
    return new Connection() {
      @Override
      public int read(String key) throws Exception {
        List<KeyValue> found = client.get(ByteSequence.from(key, StandardCharsets.UTF_8)).get(30, TimeUnit.SECONDS).getKvs();
        return found.isEmpty() ? 0 : found.get(0).getValue().size();
      }

      @Override
      public void write(String key, byte[] value) throws Exception {
        client.put(ByteSequence.from(key, StandardCharsets.UTF_8), ByteSequence.from(value)).get(30, TimeUnit.SECONDS);
      }
    };
  }
}

/** A Redis primary with one replica. Both fsync every write, and each client sends {@code WAIT 1} after each write. */
class Redis extends Store {
  static final int PORT = 26400;

  Redis() {
    super("redis");
  }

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
  }

  @Override
  int warmUpSeconds(int requested) {
    return Math.min(requested, 3);
  }

  @Override
  Connection connect(Access access, int number) {
    return new RedisConnection(PORT, true);
  }
}

/** Cassandra with its default periodic commit log sync, so writes are acknowledged before they are on disk. */
class Cassandra extends Store {
  CqlSession session;
  PreparedStatement reading;
  PreparedStatement writing;

  Cassandra() {
    super("cassandra");
  }

  /** Cassandra's quorum requests are not linearizable, and it is not meant for values of hundreds of kilobytes. */
  @Override
  boolean runs(Workload workload) {
    return workload.access == Access.EVENTUAL && workload.valueBytes <= 64 << 10;
  }

  @Override
  void start() throws Exception {
    Path folder = emptyFolder();
    Path here = Path.of("src", "benchmarks").toAbsolutePath();
    Path jars = Benchmark.WORK.resolve("lib").resolve("cassandra");
    List<String> options = new ArrayList<>(List.of(System.getenv().getOrDefault("CASSANDRA_JAVA", "java")));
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
    createTable();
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

  void createTable() throws InterruptedException {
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
  Connection connect(Access access, int number) {
    return new Connection() {
      @Override
      public int read(String key) {
        Row row = execute(reading.bind(key));
        return row == null ? 0 : row.getByteBuffer(0).remaining();
      }

      @Override
      public void write(String key, byte[] value) {
        execute(writing.bind(key, ByteBuffer.wrap(value)));
      }
    };
  }

  private Row execute(BoundStatement statement) {
    return session.execute(statement.setConsistencyLevel(ConsistencyLevel.QUORUM)).one();
  }
}
