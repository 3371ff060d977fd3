import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.DoubleAccumulator;
import java.util.concurrent.atomic.LongAdder;

/**
 * Runs a steady load through the routine operations of a cluster, and verifies every acknowledged write. It
 * then destroys the cluster, restores the backup, and verifies the writes again.
 *
 * <p>Each key belongs to one worker, which repeats a write until it is acknowledged. The expected state of a key
 * therefore follows from its number of writes, and the program stores no values.
 */
final class Soak {
  private static final int WORKERS = 16;
  private static final int MAX_UNAVAILABLE_SECONDS = 900;
  private static final int OPERATIONS_PER_SECOND = 80;
  private static final int WAIT_SECONDS = LargeData.setting("WAIT_SECONDS", 300);
  private static final double MEAN_VALUE_BYTES = 0.5 * 200 + 0.3 * 4096 + 0.17 * 65_536 + 0.03 * 1_000_000;
  private static final long MIN_FREE_DISK_BYTES = 2L << 30;
  private static final int PAGE_BYTES = 4096;
  private static final int UNIQUE_BYTES_PER_PAGE = 64;
  private static final int SHARED_PAGES = 18;

  interface Work {
    void run(int worker) throws Exception;
  }

  private final Cluster cluster;
  private final double seconds;
  private final int ttlSeconds;
  private final byte[] sharedPages = new byte[SHARED_PAGES * PAGE_BYTES];
  private final int[] versions;
  // A value with a time to live expires between these two times, in seconds since the start.
  private final double[] expiresFrom;
  private final double[] expiresUntil;
  private final long start = System.nanoTime();
  private final LongAdder writes = new LongAdder();
  private final LongAdder reads = new LongAdder();
  private final Map<String, Long> retriesByCause = new ConcurrentSkipListMap<>();
  private final DoubleAccumulator slowestSeconds = new DoubleAccumulator(Math::max, 0);
  private final LongAdder wrong = new LongAdder();
  private double loadedAt; // In seconds since the start. Only the operator's thread uses it.
  private volatile String phase = "loading";
  private volatile boolean isOver;
  private volatile boolean hasOperationFailed;

  Soak(String program, double scale, double minutes) throws Exception {
    this.seconds = 60 * minutes;
    this.ttlSeconds = (int) Math.max(10, seconds / 12);
    // A tenth of the keys expire, and some are deleted at any time, so there are more keys than the size needs.
    this.versions = new int[(int) Math.max(1000, 1.18 * 10e9 * scale / MEAN_VALUE_BYTES)];
    this.expiresFrom = new double[versions.length];
    this.expiresUntil = new double[versions.length];
    new SplittableRandom(0).nextBytes(sharedPages);
    // With the default grace period of a day, the soak would end before any tombstone is collected.
    this.cluster = new Cluster(program, "aitta.tombstone.grace = " + ttlSeconds + "s");
  }

  /** Runs the work in several threads, and throws as soon as one of them fails. */
  static void inParallel(int workers, Work work) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(workers);
    CompletionService<Void> results = new ExecutorCompletionService<>(threads);
    try {
      for (int i = 0; i < workers; i++) {
        int worker = i;
        results.submit(() -> {
          work.run(worker);
          return null;
        });
      }
      for (int i = 0; i < workers; i++) {
        results.take().get();
      }
    } finally {
      threads.shutdownNow();
    }
  }

  boolean run() throws Exception {
    cluster.createBucket("eventual", false);
    cluster.createBucket("strong", true);
    Thread reporter = new Thread(this::reportRegularly);
    reporter.setDaemon(true);
    reporter.start();
    forEachKey(this::write);
    inParallel(WORKERS + 1, worker -> {
      if (worker == WORKERS) {
        try {
          operate();
        } catch (IllegalStateException e) {
          // The writes are still worth verifying.
          LargeData.print("FAILED: %s", e.getMessage());
          hasOperationFailed = true;
        }
        isOver = true;
      } else {
        serve(worker);
      }
    });
    double lastWrite = now();
    int incomplete = verifyAll();
    // The metric is rounded down to whole seconds.
    Cluster.require("a backup of the last write", WAIT_SECONDS, () -> isBackedUpWithin(now() - lastWrite - 2));
    enter("restoring");
    LargeData.print("%s", cluster.rebuildFrom("soak"));
    incomplete += verifyAll();
    LargeData.print("soak: %d keys, %d acknowledged writes, %d verified reads, %d WRONG, %d samples INCOMPLETE",
        versions.length, writes.sum(), reads.sum(), wrong.sum(), incomplete);
    return wrong.sum() == 0 && incomplete == 0 && !hasOperationFailed;
  }

  /** Reads every key, and returns the number of incomplete samples. */
  private int verifyAll() throws Exception {
    enter("verifying");
    // The owners come first, because reads would repair them.
    int incomplete = incompleteSamples();
    forEachKey(this::verify);
    report();
    return incomplete;
  }

  // The operator

  /** Starts the operations in the first 60 % of the time, so that the rest shows whether the nodes stay level. */
  private void operate() throws Exception {
    loadedAt = now();
    enter("backup");
    String schedule = String.format("{\"name\":\"soak\",\"every\":\"%ds\",\"keep\":\"%ds\"}",
        (int) Math.max(5, seconds / 60), ttlSeconds);
    Cluster.require("the backup to start", secondsLeft(),
        () -> Http.json("POST", cluster.first().url + "/v1/cluster/backup", schedule).status() / 100 == 2);
    // A restart would discard an unfinished full backup, but the other operations need their time too.
    boolean isSaved = Cluster.await(0.2 * seconds, () -> isBackedUpWithin(ttlSeconds));
    LargeData.print("%6.0f s  the full backup %s", now(), isSaved ? "is complete" : "is still running");

    steadyUntil(0.1);
    for (Node node : cluster.nodes) {
      enter("restart " + node.name);
      node.stop();
      startAndAwaitHealth(node);
    }

    steadyUntil(0.15);
    crash(List.of(cluster.first()));
    crash(cluster.nodes);

    steadyUntil(0.2);
    enter("replace disk");
    cluster.third().loseDisk();
    startAndAwaitHealth(cluster.third());

    steadyUntil(0.4);
    enter("new node");
    Node added = cluster.add();
    added.start();
    Cluster.require("the new node's first ranges", secondsLeft(), () -> added.metric("aitta_ring_ranges_owned") > 0);
    crash(List.of(cluster.third()));
    // The cluster also looks healthy between two transfers, so wait until the new node has about its share.
    Cluster.require("the new node's share", secondsLeft(),
        () -> added.metric("aitta_ring_ranges_owned") >= 0.9 * cluster.first().metric("aitta_ring_ranges_owned")
            && cluster.isHealthy());

    steadyUntil(0.6);
    enter("leave");
    cluster.retire(cluster.nodes.get(1), secondsLeft());

    steadyUntil(1);
    Cluster.require("a recent backup on every node", secondsLeft(), () -> isBackedUpWithin(ttlSeconds));
  }

  /** All operations share one deadline, which bounds the length of the soak. */
  private double secondsLeft() {
    return Math.max(1, loadedAt + seconds + WAIT_SECONDS - now());
  }

  /** Kills the nodes, and starts them again once they have missed some writes. */
  private void crash(List<Node> nodes) throws Exception {
    enter("kill " + String.join(",", nodes.stream().map(node -> node.name).toList()));
    nodes.forEach(Node::kill);
    Thread.sleep((long) (1000 * seconds / 120));
    for (Node node : nodes) {
      node.start();
    }
    Cluster.require("a healthy cluster after a crash", secondsLeft(), cluster::isHealthy);
  }

  private void startAndAwaitHealth(Node node) throws Exception {
    node.start();
    node.awaitReady();
    Cluster.require("a healthy cluster after the start of " + node.name, secondsLeft(), cluster::isHealthy);
  }

  private boolean isBackedUpWithin(double ageSeconds) throws IOException {
    for (Node node : cluster.nodes) {
      if (node.metric("aitta_backup_age_seconds") > ageSeconds) {
        return false;
      }
    }
    // Until a node's first backup is complete, the age counts from the start of that backup.
    String report = Http.get(cluster.first().url + "/v1/cluster/backup/soak").successful().text();
    return Cluster.matches("\"saved\":", report).count() == cluster.nodes.size();
  }

  private void steadyUntil(double fraction) throws InterruptedException {
    enter("steady");
    Thread.sleep((long) Math.max(0, 1000 * (loadedAt + fraction * seconds - now())));
  }

  private void enter(String next) {
    LargeData.print("%6.0f s  %s", now(), next);
    phase = next;
  }

  // The clients

  private void forEachKey(Work work) throws Exception {
    AtomicInteger next = new AtomicInteger();
    inParallel(WORKERS, worker -> {
      for (int key = next.getAndIncrement(); key < versions.length; key = next.getAndIncrement()) {
        work.run(key);
      }
    });
  }

  /** Verifies a random key and then overwrites it, so that no write is replaced before it has been checked. */
  private void serve(int worker) throws Exception {
    long pauseNanos = 2_000_000_000L * WORKERS / OPERATIONS_PER_SECOND;
    while (!isOver) {
      long began = System.nanoTime();
      int key = worker + WORKERS * ThreadLocalRandom.current().nextInt(versions.length / WORKERS);
      verify(key);
      write(key);
      Thread.sleep(Math.max(0, (pauseNanos - (System.nanoTime() - began)) / 1_000_000));
    }
  }

  private void write(int key) throws Exception {
    versions[key]++;
    byte[] value = value(key);
    String query = "?strict=true" + (value != null && expires(key) ? "&ttl=" + ttlSeconds + "s" : "");
    expiresFrom[key] = now() + ttlSeconds - 2;
    request(key, query, url -> value == null ? Http.delete(url) : Http.put(url, value));
    expiresUntil[key] = now() + ttlSeconds + 2;
    writes.increment();
  }

  private void verify(int key) throws Exception {
    double before = now();
    Http response = request(key, "?strict=true", Http::get);
    byte[] value = value(key);
    boolean mayBeAbsent = value == null || expires(key) && now() > expiresFrom[key];
    boolean mayBePresent = value != null && !(expires(key) && before > expiresUntil[key]);
    reads.increment();
    if (response.status() == 404 ? !mayBeAbsent : !mayBePresent || !Arrays.equals(value, response.body())) {
      wrong.increment();
      LargeData.print("WRONG: after write %d, %s/%s has status %d and %d bytes; its owners have %s", versions[key],
          bucket(key), Cluster.key(key), response.status(), response.body().length, explain(key));
    }
  }

  /** Counts the sampled keys whose three owners lack a common version, since a quorum read would hide an empty replica. */
  private int incompleteSamples() throws Exception {
    List<Integer> samples = new ArrayList<>(new SplittableRandom(0).ints(0, versions.length)
        .filter(key -> value(key) != null && !expires(key)).limit(1000).boxed().toList());
    Cluster.await(60, () -> {
      for (Integer key : List.copyOf(samples)) {
        List<String> tags = Cluster.matches("\"etag\":\"[^\"]*\"", explain(key)).map(match -> match.group()).toList();
        if (tags.size() == 3 && tags.stream().distinct().count() == 1) {
          samples.remove(key);
        }
      }
      return samples.isEmpty();
    });
    for (int key : samples.subList(0, Math.min(10, samples.size()))) {
      LargeData.print("INCOMPLETE: the owners of %s/%s have %s", bucket(key), Cluster.key(key), explain(key));
    }
    return samples.size();
  }

  private String explain(int key) throws Exception {
    return request(key, "?explain=true", Http::get).text();
  }

  private interface Request {
    Http send(String url) throws IOException;
  }

  /** Sends a request to random nodes, until one neither refuses nor fails it. */
  private Http request(int key, String query, Request request) throws Exception {
    long began = System.nanoTime();
    String failure = "";
    while (Cluster.secondsSince(began) < MAX_UNAVAILABLE_SECONDS) {
      List<Node> nodes = List.copyOf(cluster.nodes);
      Node node = nodes.get(ThreadLocalRandom.current().nextInt(nodes.size()));
      try {
        Http response = request.send(node.url + "/v1/buckets/" + bucket(key) + "/keys/" + Cluster.key(key) + query);
        if (response.status() < 400 || response.status() == 404) {
          slowestSeconds.accumulate(Cluster.secondsSince(began));
          return response;
        }
        failure = response.text();
        retriesByCause.merge(Integer.toString(response.status()), 1L, Long::sum);
        if (response.status() == 500) {
          LargeData.print("%6.0f s  INTERNAL ERROR on %s: %s", now(), node.name, failure.strip());
        }
        if (response.status() < 500 && response.status() != 408 && response.status() != 429) {
          throw new IllegalStateException("a request for " + Cluster.key(key) + " was rejected: " + failure);
        }
      } catch (IOException e) {
        failure = e.toString();
        retriesByCause.merge("connection", 1L, Long::sum);
      }
      Thread.sleep(100);
    }
    throw new IOException(
        bucket(key) + "/" + Cluster.key(key) + " was unavailable for " + MAX_UNAVAILABLE_SECONDS + " s: " + failure);
  }

  // The data. A key's size, bucket and time to live depend on different digits of its number.

  private static String bucket(int key) {
    int digit = key / 100 % 10;
    return digit < 6 ? "eventual" : digit < 9 ? "strong" : "redis-0";
  }

  private static boolean expires(int key) {
    return (key + key / 1000) % 10 == 0;
  }

  /**
   * Returns the value of the key's last write, or null if that was a delete, as every twentieth write is.
   *
   * <p>Values share most of their bytes, but no page repeats within the 64 KiB window of RocksDB's compression, which
   * treats each large value separately. The nodes therefore store the full size, while the backups compress well.
   * Otherwise the backups would triple the disk space that the soak needs.
   */
  private byte[] value(int key) {
    SplittableRandom random = new SplittableRandom((long) key << 32 | versions[key]);
    if (random.nextInt(20) == 0) {
      return null;
    }
    int percentile = key % 100;
    ByteBuffer value = ByteBuffer.allocate(percentile < 50 ? 200 : percentile < 80 ? 4096 : percentile < 97 ? 65_536 : 1_000_000);
    byte[] unique = new byte[UNIQUE_BYTES_PER_PAGE];
    for (int page = random.nextInt(SHARED_PAGES); value.hasRemaining(); page = (page + 1) % SHARED_PAGES) {
      random.nextBytes(unique);
      value.put(unique);
      value.put(sharedPages, page * PAGE_BYTES, Math.min(value.remaining(), PAGE_BYTES - unique.length));
    }
    return value.array();
  }

  // Reporting

  private double now() {
    return Cluster.secondsSince(start);
  }

  private void reportRegularly() {
    try {
      while (true) {
        Thread.sleep((long) (1000 * Math.max(10, seconds / 60)));
        report();
        if (Cluster.DATA.toFile().getUsableSpace() < MIN_FREE_DISK_BYTES) {
          LargeData.print("The disk is nearly full. Run the soak at a smaller scale.");
          System.exit(1);
        }
      }
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private void report() throws Exception {
    StringBuilder lines = new StringBuilder();
    for (Node node : cluster.nodes) {
      lines.append("\n          ").append(node.name).append(": ").append(describe(node));
    }
    LargeData.print("%6.0f s  %-12s writes %d, reads %d, retries %s, slowest %.1f s; backups %d MB, free %d MB%s",
        now(), phase, writes.sum(), reads.sum(), retriesByCause, slowestSeconds.getThenReset(),
        Cluster.diskBytes(Cluster.BACKUPS) / 1_000_000, Cluster.DATA.toFile().getUsableSpace() / 1_000_000, lines);
  }

  private static String describe(Node node) throws Exception {
    long disk = Cluster.diskBytes(node.directory);
    try {
      long live = node.liveBytes();
      return String.format(Locale.ROOT,
          "disk %d MB, live %d MB (%.2f times), journal %d MB; resident %d MB, old generation %d MB; CPU %.0f s; backup age %d s",
          disk / 1_000_000, live / 1_000_000, 1.0 * disk / live, Cluster.diskBytes(node.directory.resolve("journal")) / 1_000_000,
          node.residentBytes() / 1_000_000, node.oldGenerationBytes() / 1_000_000, node.cpuSeconds(),
          node.metric("aitta_backup_age_seconds"));
    } catch (IOException | RuntimeException e) {
      return "disk " + disk / 1_000_000 + " MB; " + (node.isRunning() ? "not responding" : "down");
    }
  }
}
