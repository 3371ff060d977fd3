import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Measures recovery, repair and the return of disk space. Each case returns whether it finished. See large-data.sh. */
final class LargeData {
  private static final String BUCKET = "data";
  private static final String REDIS = "redis-0";
  private static final String KEYS_COMPARED = "aitta_antientropy_keys_compared_total";
  private static final String COMPACTION_READS = "aitta_storage_compaction_read_bytes_total";
  private static final int UNLIMITED_MBITS = 100_000;
  private static final int WAIT_SECONDS = setting("WAIT_SECONDS", 300);
  private static final boolean IS_STRONG = System.getenv("STRONG") != null;

  private final String program;
  private final double scale;

  private LargeData(String program, double scale) {
    this.program = program;
    this.scale = scale;
  }

  public static void main(String[] arguments) {
    try {
      LargeData cases = new LargeData(arguments[0], Double.parseDouble(arguments[2]));
      double minutes = arguments.length > 3 ? Double.parseDouble(arguments[3]) : 60;
      boolean hasFinished = switch (arguments[1]) {
        case "catch-up" -> cases.catchUp();
        case "slow-link" -> cases.slowLink();
        case "refill" -> cases.refill();
        case "flushdb" -> cases.space(REDIS, false);
        case "redis-expiry" -> cases.space(REDIS, true);
        case "delete" -> cases.space(BUCKET, false);
        case "expiry" -> cases.space(BUCKET, true);
        case "repair" -> cases.repair();
        case "soak" -> new Soak(cases.program, cases.scale, minutes).run();
        default -> throw new IllegalArgumentException(
            "unknown case " + arguments[1] + "; run large-data.sh without arguments to list the cases");
      };
      System.exit(hasFinished ? 0 : 1);
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  static int setting(String variable, int otherwise) {
    return System.getenv(variable) == null ? otherwise : Integer.parseInt(System.getenv(variable));
  }

  static void print(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }

  private int scaled(double count) {
    return (int) Math.max(1, count * scale);
  }

  private static String outcome(boolean hasFinished) {
    return hasFinished ? "finished" : "NOT FINISHED";
  }

  private boolean catchUp() throws Exception {
    int valueBytes = setting("VALUE_BYTES", 10_000);
    int keys = scaled(1.5e9 / valueBytes);
    Cluster cluster = new Cluster(program);
    writeRandomValues(cluster, REDIS, keys, valueBytes, "");
    AtomicLong written = new AtomicLong();
    cluster.third().stop();
    long stopped = System.nanoTime();
    for (int i = 0; i < 8; i++) {
      Node entry = cluster.nodes.get(i % 2);
      Thread writer = new Thread(() -> writeSteadily(entry, keys, valueBytes, stopped, written));
      writer.setDaemon(true);
      writer.start();
    }
    Thread.sleep(30_000);
    cluster.watchLinkTo(cluster.third(), setting("LINK_MBITS", UNLIMITED_MBITS));
    long start = System.nanoTime();
    cluster.third().start();
    AtomicInteger markers = new AtomicInteger();
    // The node is healthy once a new write reaches it within a second.
    boolean hasFinished = Cluster.await(WAIT_SECONDS, () -> {
      String marker = "marker" + markers.incrementAndGet();
      Http.put(cluster.first().url + "/v1/buckets/" + REDIS + "/keys/" + marker, new byte[1]).successful();
      return Cluster.await(1, () -> cluster.hasArrived(cluster.third(), REDIS, marker));
    });
    long received = cluster.linkBytes();
    print("catch-up of %.0f MB: %s %.1f s after the restart; received %.1f MB for %.1f MB of writes (%.2f times)",
        1e-6 * keys * valueBytes, outcome(hasFinished), Cluster.secondsSince(start), received / 1e6,
        written.get() / 1e6, 1.0 * received / written.get());
    return hasFinished;
  }

  /** Overwrites random keys until the program exits, whenever less than 2 MB a second has been acknowledged. */
  private static void writeSteadily(Node entry, int keys, int valueBytes, long start, AtomicLong written) {
    byte[] value = new byte[valueBytes];
    try {
      while (true) {
        if (written.get() > 2e6 * Cluster.secondsSince(start)) {
          Thread.sleep(20);
          continue;
        }
        ThreadLocalRandom.current().nextBytes(value);
        String key = Cluster.key(ThreadLocalRandom.current().nextInt(keys));
        write(entry.url + "/v1/buckets/" + REDIS + "/keys/" + key, value);
        written.addAndGet(valueBytes);
      }
    } catch (Exception e) {
      e.printStackTrace();
    }
  }

  private static void write(String url, byte[] value) throws Exception {
    Cluster.require("a write to " + url, WAIT_SECONDS, () -> Http.put(url, value).status() == 204);
  }

  private boolean slowLink() throws Exception {
    int valueBytes = setting("VALUE_BYTES", 1000);
    int keys = scaled(50e6 / valueBytes);
    Cluster cluster = new Cluster(program);
    cluster.createBucket(BUCKET, true);
    writeRandomValues(cluster, BUCKET, keys, valueBytes, "");
    Deque<String> missing = oneKeyPerRange(cluster, keys);
    int samples = missing.size();
    cluster.third().loseDisk();
    cluster.watchLinkTo(cluster.third(), setting("LINK_MBITS", 20));
    long start = System.nanoTime();
    cluster.third().start();
    boolean hasFinished = Cluster.await(WAIT_SECONDS, () -> haveArrived(cluster, missing));
    double seconds = Cluster.secondsSince(start);
    long carried = cluster.linkBytes();
    print("slow-link with %.1f MB: %s after %.1f s; the link carried %.1f MB (%.2f times); at least %d of %d ranges arrived",
        1e-6 * keys * valueBytes, outcome(hasFinished), seconds, carried / 1e6, 1.0 * carried / keys / valueBytes,
        samples - missing.size(), samples);
    return hasFinished;
  }

  private static Deque<String> oneKeyPerRange(Cluster cluster, int keys) throws IOException {
    Map<String, String> byRange = new HashMap<>();
    for (int i = keys - 1; i >= Math.max(0, keys - 1000); i--) {
      String url = cluster.first().url + "/v1/cluster/locate?bucket=" + BUCKET + "&key=" + Cluster.key(i);
      String located = Http.get(url).successful().text();
      byRange.putIfAbsent(Cluster.matches("\"range\":\\d+", located).findFirst().orElseThrow().group(), Cluster.key(i));
    }
    return new ArrayDeque<>(byRange.values());
  }

  /** Removes keys that have arrived on the third node, up to the first that has not. That key is checked last next time. */
  private static boolean haveArrived(Cluster cluster, Deque<String> missing) throws IOException {
    while (!missing.isEmpty() && cluster.hasArrived(cluster.third(), BUCKET, missing.peek())) {
      missing.poll();
    }
    if (!missing.isEmpty()) {
      missing.add(missing.poll());
    }
    return missing.isEmpty();
  }

  private boolean refill() throws Exception {
    int valueBytes = setting("VALUE_BYTES", 200);
    int keys = scaled(1e6);
    Cluster cluster = new Cluster(program);
    cluster.createBucket(BUCKET, IS_STRONG);
    double cpuAtStart = cluster.cpuSeconds();
    long loadStart = System.nanoTime();
    if (System.getenv("BATCHES") == null) {
      cluster.fill(BUCKET, keys, valueBytes);
    } else {
      writeInBatches(cluster, keys, valueBytes);
    }
    double loadSeconds = Cluster.secondsSince(loadStart);
    print("loading took the nodes %.0f µs of CPU time per key", 1e6 * (cluster.cpuSeconds() - cpuAtStart) / keys);
    Cluster.require("the hints to be delivered", WAIT_SECONDS, cluster::isHealthy);
    Deque<String> missing = IS_STRONG ? oneKeyPerRange(cluster, keys) : new ArrayDeque<>();
    Node third = cluster.third();
    third.loseDisk();
    cluster.watchLinkTo(third, setting("LINK_MBITS", UNLIMITED_MBITS));
    third.start();
    third.awaitReady();
    long start = System.nanoTime();
    double cpuBefore = cluster.cpuSeconds();
    double ownCpuBefore = third.cpuSeconds();
    boolean hasFinished = Cluster.await(WAIT_SECONDS, () -> IS_STRONG
        ? haveArrived(cluster, missing)
        : third.metric("aitta_replica_ranges_catching_up") == 0 && third.metric("aitta_replica_keys") >= keys);
    double seconds = Cluster.secondsSince(start);
    print("refill of %d keys of %d bytes: %s %.1f s after the node was ready, which is %.2f of the %.1f s of loading; "
            + "%.0f µs of CPU time per key, %.0f of them on the refilled node; the link carried %.1f MB",
        keys, valueBytes, outcome(hasFinished), seconds, seconds / loadSeconds, loadSeconds,
        1e6 * (cluster.cpuSeconds() - cpuBefore) / keys, 1e6 * (third.cpuSeconds() - ownCpuBefore) / keys,
        cluster.linkBytes() / 1e6);
    return hasFinished;
  }

  private boolean repair() throws Exception {
    int valueBytes = setting("VALUE_BYTES", 1024);
    int keys = scaled(1e6);
    int missed = Math.max(1, keys / 100);
    Cluster cluster = new Cluster(program, "aitta.hint.max-age = 1s", "aitta.hint.delivery-interval = 1s");
    cluster.createBucket(BUCKET, false);
    writeInBatches(cluster, keys, valueBytes);
    Node third = cluster.third();
    Cluster.require("all keys on n3", WAIT_SECONDS, () -> third.metric("aitta_replica_keys") == keys);
    awaitEndOfCompactions(cluster);
    third.stop();
    // The new values are one byte longer, so the size of a replica shows how many of them it has.
    writeInBatches(cluster, missed, valueBytes + 1);
    Cluster.require("the hints to expire", WAIT_SECONDS,
        () -> cluster.first().metric("aitta_hint_bytes") + cluster.nodes.get(1).metric("aitta_hint_bytes") == 0);
    cluster.watchLinkTo(third, setting("LINK_MBITS", UNLIMITED_MBITS));
    long comparedBefore = sum(cluster, KEYS_COMPARED);
    third.start();
    third.awaitReady();
    long start = System.nanoTime();
    double cpuBefore = cluster.cpuSeconds();
    long readBefore = cluster.nodes.stream().mapToLong(Node::readBytes).sum();
    long compactedBefore = sum(cluster, COMPACTION_READS);
    long expectedBytes = (long) keys * valueBytes + missed;
    boolean hasFinished = Cluster.await(WAIT_SECONDS, () -> third.metric("aitta_replica_bytes") == expectedBytes);
    print("repair of %d of %d keys of %d bytes: %s %.1f s after the node was ready; %.1f s of CPU time; "
            + "the nodes read %.1f MB (%.1f MB in finished compactions) and compared %d keys; the link carried %.1f MB",
        missed, keys, valueBytes, outcome(hasFinished), Cluster.secondsSince(start), cluster.cpuSeconds() - cpuBefore,
        (cluster.nodes.stream().mapToLong(Node::readBytes).sum() - readBefore) / 1e6,
        (sum(cluster, COMPACTION_READS) - compactedBefore) / 1e6,
        sum(cluster, KEYS_COMPARED) - comparedBefore, cluster.linkBytes() / 1e6);
    return hasFinished;
  }

  /** Keeps the compactions that follow a load out of a measurement. */
  private static void awaitEndOfCompactions(Cluster cluster) throws Exception {
    Cluster.await(WAIT_SECONDS, () -> {
      long before = sum(cluster, COMPACTION_READS);
      Thread.sleep(10_000);
      return sum(cluster, COMPACTION_READS) == before;
    });
  }

  /** Writes random values through the first two nodes. Batches cost the nodes less than the requests of {@code aitta load}. */
  private static void writeInBatches(Cluster cluster, int keys, int valueBytes) throws Exception {
    int batchKeys = Math.max(1, Math.min(500, 500_000 / valueBytes));
    // Every running node must store each key, because the case "repair" lets hints expire.
    long running = cluster.nodes.stream().filter(Node::isRunning).count();
    Soak.inParallel(6, worker -> {
      byte[] value = new byte[valueBytes];
      for (int first = worker * batchKeys; first < keys; first += 6 * batchKeys) {
        StringJoiner batch = new StringJoiner(",", "{\"operations\":[", "]}");
        int count = Math.min(batchKeys, keys - first);
        for (int key = first; key < first + count; key++) {
          ThreadLocalRandom.current().nextBytes(value);
          batch.add("{\"op\":\"put\",\"bucket\":\"" + BUCKET + "\",\"key\":\"" + Cluster.key(key) + "\",\"value\":\""
              + Base64.getEncoder().encodeToString(value) + "\"}");
        }
        String url = cluster.nodes.get(worker % 2).url + "/v1/batch?timeout=15s&w=" + running;
        Cluster.require("a batch of writes", WAIT_SECONDS,
            () -> Cluster.matches("\"status\":20", Http.json("POST", url, batch.toString()).text()).count() == count);
      }
    });
  }

  private static long sum(Cluster cluster, String metric) throws IOException {
    long sum = 0;
    for (Node node : cluster.nodes) {
      sum += node.isRunning() ? node.metric(metric) : 0;
    }
    return sum;
  }

  /** Measures the largest data directory after its data was removed, without any further write. */
  private boolean space(String bucket, boolean expires) throws Exception {
    int valueBytes = setting("VALUE_BYTES", 10_000);
    int keys = scaled(500e6 / valueBytes);
    Cluster cluster = new Cluster(program);
    if (!bucket.equals(REDIS)) {
      cluster.createBucket(bucket, IS_STRONG);
    }
    long empty = largestDirectory(cluster, "");
    // The time to live is long enough for most values to reach RocksDB's files before they expire.
    int ttlSeconds = Math.max(10, scaled(60));
    writeRandomValues(cluster, bucket, keys, valueBytes, expires ? "?ttl=" + ttlSeconds + "s" : "");
    double written = 1.0 * keys * valueBytes;
    print("wrote %.0f MB; a directory has %.0f MB, and had %.0f MB when it was empty",
        written / 1e6, largestDirectory(cluster, "") / 1e6, empty / 1e6);
    if (expires) {
      Thread.sleep(1000L * ttlSeconds);
    } else if (bucket.equals(REDIS)) {
      flushDatabase(cluster.first());
    } else {
      String url = cluster.first().url;
      String progress = url + Http.delete(url + "/v1/buckets/" + bucket + "/keys?all=true").successful().location();
      Cluster.require("the deletion", 1800, () -> Http.get(progress).text().contains("\"state\":\"done\""));
    }
    long start = System.nanoTime();
    while (true) {
      long left = largestDirectory(cluster, "");
      // A node without data takes over 100 MB, so the limit does not shrink with the scale.
      boolean hasFinished = left < 0.3 * Math.max(500e6, written);
      print("after %3.0f s: %.0f MB, of which the journal has %.0f MB; that is %.0f %% of the data",
          Cluster.secondsSince(start), left / 1e6, largestDirectory(cluster, "journal") / 1e6, 100 * left / written);
      if (hasFinished || Cluster.secondsSince(start) > WAIT_SECONDS) {
        print("return of space: %s", outcome(hasFinished));
        return hasFinished;
      }
      Thread.sleep(Math.min(10, Math.max(1, WAIT_SECONDS / 15)) * 1000L);
    }
  }

  private static long largestDirectory(Cluster cluster, String subdirectory) throws Exception {
    long largest = 0;
    for (Node node : cluster.nodes) {
      largest = Math.max(largest, Cluster.diskBytes(node.directory.resolve(subdirectory)));
    }
    return largest;
  }

  /** Writes values that, unlike those of {@code aitta load}, have no bytes in common for RocksDB to compress. */
  private static void writeRandomValues(Cluster cluster, String bucket, int keys, int valueBytes, String query)
      throws Exception {
    Soak.inParallel(24, worker -> {
      byte[] value = new byte[valueBytes];
      for (int key = worker; key < keys; key += 24) {
        ThreadLocalRandom.current().nextBytes(value);
        write(cluster.nodes.get(worker % 3).url + "/v1/buckets/" + bucket + "/keys/" + Cluster.key(key) + query, value);
      }
    });
  }

  private static void flushDatabase(Node node) throws IOException {
    try (Socket socket = new Socket(node.host, Node.REDIS_PORT)) {
      socket.setSoTimeout(600_000);
      socket.getOutputStream().write("FLUSHDB\r\nQUIT\r\n".getBytes(StandardCharsets.US_ASCII));
      String reply = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      if (!reply.startsWith("+OK")) {
        throw new IOException("FLUSHDB failed: " + reply);
      }
    }
  }
}
