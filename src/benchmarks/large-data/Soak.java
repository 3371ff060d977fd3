import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs a quiet and a greedy tenant through the routine operations of a cluster, and verifies every acknowledged write. It
 * then destroys the cluster, restores the backup, and verifies the writes again.
 */
final class Soak {
  private static final int QUIET_WORKERS = 16;
  /** Each worker sends two requests per interval, so the quiet tenant sends up to 80 a second. */
  private static final int QUIET_INTERVAL_MILLIS = 400;
  /** With a multiple of 100, each worker keeps to one size of value, so that few megabytes are in this program's heap. */
  private static final int GREEDY_WORKERS = 400;
  private static final int GREEDY_KEYS = 10 * GREEDY_WORKERS;
  private static final int WAIT_SECONDS = LargeData.setting("WAIT_SECONDS", 300);
  /** An overloaded owner can miss a write until the next run of anti-entropy, which is due every 10 minutes. */
  private static final int REPAIR_SECONDS = Math.min(WAIT_SECONDS, 1200);
  private static final long MIN_FREE_DISK_BYTES = 2L << 30;
  private static final long START = System.nanoTime();

  interface Work {
    void run(int worker) throws Exception;
  }

  private final String program;
  private final Cluster cluster;
  private final double seconds;
  private final int ttlSeconds;
  private final SoakTenant quiet;
  private final SoakTenant greedy;
  private final List<SoakTenant> tenants;
  // One thread at a time uses these fields. The times are in seconds since the start.
  private final Map<String, Double> secondsByEvent = new LinkedHashMap<>();
  private double enteredAt;
  private double loadedAt;
  private boolean hasOperationFailed;
  private volatile String event = "loading";

  Soak(String program, double scale, double minutes) throws Exception {
    this.program = program;
    this.seconds = 60 * minutes;
    this.ttlSeconds = (int) Math.max(10, seconds / 12);
    // With the default grace period of a day, the soak would end before any tombstone is collected.
    this.cluster = new Cluster(program, createCredentials(program), "aitta.tombstone.grace = " + ttlSeconds + "s");
    // A tenth of the keys expire, and some are deleted at any time, so there are more keys than the size needs.
    int keys = (int) Math.max(1000, 1.18 * 10e9 * scale / SoakTenant.MEAN_VALUE_BYTES);
    this.quiet = new SoakTenant(cluster, "quiet", "redis-0", keys, ttlSeconds, () -> event);
    this.greedy = new SoakTenant(cluster, "greedy", "redis-1", GREEDY_KEYS, ttlSeconds, () -> event);
    this.tenants = List.of(quiet, greedy);
  }

  /** Writes a secret and a tokens file, and returns the settings that name them. */
  private static String createCredentials(String program) throws Exception {
    Path folder = Cluster.WORK.resolveSibling("soak-credentials");
    Cluster.delete(folder);
    Path secret = Files.createDirectories(folder).resolve("secret");
    Cluster.run(program, "secret", "--file", secret.toString());
    Path tokens = Files.write(folder.resolve("tokens"), List.of(
        Fairness.tokenLine("admin", "admin", ""),
        Fairness.tokenLine("quiet", "writer", "quiet-", "redis-0"),
        Fairness.tokenLine("greedy", "writer", "greedy-", "redis-1")));
    Http.token = Fairness.token("admin");
    return "aitta.security { secret-file = \"" + secret + "\", tokens-file = \"" + tokens + "\" }";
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
    Thread reporter = new Thread(this::reportRegularly);
    reporter.setDaemon(true);
    reporter.start();
    quiet.writeAll();
    loadedAt = now();
    enter("backup");
    try {
      inParallel(3, part -> {
        switch (part) {
          case 0 -> quiet.serve(QUIET_WORKERS, QUIET_INTERVAL_MILLIS, () -> true);
          case 1 -> greedy.serve(GREEDY_WORKERS, 0, this::isFloodDue);
          default -> {
            attempt(unused -> operate());
            tenants.forEach(SoakTenant::stop);
          }
        }
      });
    } finally {
      enter("settling");
      printOutcomes();
    }
    double lastWrite = now();
    attempt(unused -> {
      Cluster.require("a healthy cluster after the load", REPAIR_SECONDS, cluster::isHealthy);
      // These alerts last until an operator accepts a loss.
      Cluster.require("a cluster without evidence of an undeclared restore", 10,
          () -> Cluster.matches("\"kind\":\"(rolled-back|diverged)\"", clusterReport()).findAny().isEmpty());
    });
    verifyAll();
    // The metric is rounded down to whole seconds.
    Cluster.require("a backup of the last write", WAIT_SECONDS, () -> isBackedUpWithin(now() - lastWrite - 2));
    enter("restore backup");
    LargeData.print("%s", cluster.rebuildFrom("soak"));
    verifyAll();
    return !hasOperationFailed && quiet.wrong.sum() + greedy.wrong.sum() == 0;
  }

  /**
   * The greedy tenant floods the cluster for a third of the time, so that each long operation meets the start and the end of a
   * flood. Transfers yield to requests, and would take hours on two cores during a constant flood.
   */
  private boolean isFloodDue() {
    return (int) ((now() - loadedAt) / (seconds / 60)) % 3 == 0;
  }

  /** Reports a failure and continues, because the writes are still worth verifying. */
  private void attempt(Work work) throws Exception {
    try {
      work.run(0);
    } catch (IOException | RuntimeException e) {
      hasOperationFailed = true;
      log("FAILED during \"%s\": %s", event, e);
      Cluster.await(10, () -> {
        log("%s", clusterReport());
        return true;
      });
    }
  }

  private String clusterReport() throws IOException {
    return Http.get(cluster.first().url + "/v1/cluster").successful().text();
  }

  private void verifyAll() throws Exception {
    enter("verifying");
    for (SoakTenant tenant : tenants) {
      // The owners come first, because reads would repair them.
      tenant.checkOwners(REPAIR_SECONDS);
      tenant.verifyAll();
    }
    report();
    for (SoakTenant tenant : tenants) {
      log("%s: %d acknowledged writes, %d verified reads, %d WRONG%s", tenant.name, tenant.writes.sum(), tenant.reads.sum(),
          tenant.wrong.sum(), hasOperationFailed ? "; an operation has FAILED" : "");
    }
  }

  // The operator

  /** Starts the operations in the first 60 % of the time, so that the rest shows whether the nodes stay level. */
  private void operate() throws Exception {
    String schedule = String.format("{\"name\":\"soak\",\"every\":\"%ds\",\"keep\":\"%ds\"}",
        (int) Math.max(5, seconds / 60), ttlSeconds);
    Cluster.require("the backup to start", secondsLeft(),
        () -> Http.json("POST", cluster.first().url + "/v1/cluster/backup", schedule).status() / 100 == 2);
    // A restart would discard an unfinished full backup, but the other operations need their time too.
    boolean isSaved = Cluster.await(0.2 * seconds, () -> isBackedUpWithin(ttlSeconds));
    log("the full backup %s", isSaved ? "is complete" : "is still running");

    steadyUntil(0.1);
    for (Node node : cluster.nodes) {
      enter("restart " + node.name);
      node.stop();
      start(List.of(node));
      awaitRecovery();
    }

    steadyUntil(0.15);
    crash(List.of(cluster.first()));
    awaitRecovery();
    crash(cluster.nodes);
    awaitRecovery();

    steadyUntil(0.2);
    restoreFromSnapshot(cluster.first());

    steadyUntil(0.3);
    enter("replace disk");
    cluster.third().loseDisk();
    start(List.of(cluster.third()));
    awaitRecovery();

    steadyUntil(0.4);
    enter("join");
    Node added = cluster.add();
    added.start();
    await("the new node's first ranges", () -> added.metric("aitta_ring_ranges_owned") > 0);
    crash(List.of(cluster.third()));
    enter("join");
    // The cluster also looks recovered between two transfers, so wait until the new node has about its share.
    await("the new node's share",
        () -> added.metric("aitta_ring_ranges_owned") >= 0.9 * cluster.first().metric("aitta_ring_ranges_owned")
            && cluster.hasRecovered());

    steadyUntil(0.6);
    enter("leave");
    cluster.retire(cluster.nodes.get(1), secondsLeft());

    // Even if the operations have overrun, the table needs a period without any.
    steadyUntil(Math.max(1, (now() - loadedAt) / seconds + 0.1));
    await("a recent backup on every node", () -> isBackedUpWithin(ttlSeconds));
  }

  /** Rolls a node back by a twentieth of the soak, as "Restore from volume snapshots" in operations.md describes. */
  private void restoreFromSnapshot(Node node) throws Exception {
    enter("snapshot " + node.name);
    VolumeSnapshot snapshot = VolumeSnapshot.of(node);
    long copiedAt = System.currentTimeMillis();
    log("%s resumes", node.name);
    Thread.sleep((long) (1000 * seconds / 20));

    enter("restore " + node.name);
    snapshot.restore();
    log("the fingerprint is unchanged: %s", snapshot.fingerprint());
    log("%s", Cluster.run(program, "mark-restored", node.directory.toString()).strip());
    long startedAt = System.currentTimeMillis();
    List<Integer> quietKeys = quiet.watchWrites(copiedAt, startedAt);
    // The greedy tenant soon overwrites its keys, so they are checked only at the end.
    greedy.watchWrites(copiedAt, startedAt);
    start(List.of(node));
    awaitRecovery();
    log("%s has caught up", node.name);
    quiet.checkReplicasOf(node, startedAt, quietKeys, Math.min(REPAIR_SECONDS, secondsLeft()));
  }

  /** Kills the nodes, and starts them again once they have missed some writes. */
  private void crash(List<Node> nodes) throws Exception {
    enter("kill " + String.join(",", nodes.stream().map(node -> node.name).toList()));
    nodes.forEach(Node::kill);
    Thread.sleep((long) (1000 * seconds / 120));
    start(nodes);
  }

  private void start(List<Node> nodes) throws Exception {
    for (Node node : nodes) {
      node.start();
    }
    for (Node node : nodes) {
      await(node.name + " to serve", () -> Http.get(node.url + "/health/serving").status() == 200);
    }
  }

  /** Does not wait for the hints, because an overloaded cluster keeps creating new ones. */
  private void awaitRecovery() throws Exception {
    await("the cluster to recover", cluster::hasRecovered);
  }

  /** Waits for a condition, unless a node exits. */
  private void await(String what, Callable<Boolean> condition) throws Exception {
    Cluster.require(what, secondsLeft(), () -> {
      cluster.nodes.forEach(Node::requireRunning);
      return condition.call();
    });
  }

  /** All operations share one deadline, which bounds the length of the soak. */
  private double secondsLeft() {
    return Math.max(1, loadedAt + seconds + WAIT_SECONDS - now());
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
    long millis = (long) (1000 * (loadedAt + fraction * seconds - now()));
    if (millis > 0) {
      enter("steady");
      Thread.sleep(millis);
    }
  }

  // Reporting

  private static double now() {
    return Cluster.secondsSince(START);
  }

  /** Prints a line with the seconds since the start, and with the time in UTC, by which it can be found in the nodes' logs. */
  static void log(String format, Object... values) {
    LargeData.print("%6.0f s  %tT  %s", now(), LocalTime.now(ZoneOffset.UTC), String.format(Locale.ROOT, format, values));
  }

  private void enter(String next) {
    log("event: %s", next);
    secondsByEvent.merge(event, now() - enteredAt, Double::sum);
    enteredAt = now();
    event = next;
  }

  private void printOutcomes() {
    Map<String, Double> rows = new LinkedHashMap<>(secondsByEvent);
    rows.put(SoakTenant.TOTAL, now() - loadedAt);
    for (SoakTenant tenant : tenants) {
      LargeData.print("%nThe %s tenant. A success is late after 300 ms, and the total omits the loading.", tenant.name);
      rows.forEach((name, length) -> LargeData.print("%-14s %5.0f s %s", name, length, tenant.outcomes(name)));
    }
    LargeData.print("");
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
    String current = event;
    StringBuilder lines = new StringBuilder();
    for (SoakTenant tenant : tenants) {
      lines.append(String.format("%n          %-6s %s", tenant.name, tenant.outcomes(current)));
    }
    for (Node node : cluster.nodes) {
      lines.append("\n          ").append(node.name).append(": ").append(describe(node));
    }
    log("during \"%s\": backups %d MB, free %d MB; the tenants' CPU %.0f s%s", current,
        Cluster.diskBytes(Cluster.BACKUPS) / 1_000_000, Cluster.DATA.toFile().getUsableSpace() / 1_000_000,
        Fairness.generatorCpuSeconds(), lines);
  }

  /** Returns a node's use of resources and the progress of its recovery, and appends all its metrics to a file. */
  private static String describe(Node node) throws Exception {
    long disk = Cluster.diskBytes(node.directory);
    try {
      Node.Metrics metrics = node.metrics();
      Files.writeString(Cluster.WORK.resolve(node.name + ".metrics"),
          String.format(Locale.ROOT, "# After %.0f s%n%s", now(), metrics.text()), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      long live = node.liveBytes();
      return String.format(Locale.ROOT,
          "disk %d MB, live %d MB (%.2f times), journal %d MB; resident %d MB, old generation %d MB; CPU %.0f s; backup age %d s%n"
              + "              %d ranges, %d catching up, %d keys repaired; %d arriving, %d MB left at up to %d MB/s; %d hints; %d queued; %s",
          disk / 1_000_000, live / 1_000_000, 1.0 * disk / live, Cluster.diskBytes(node.directory.resolve("journal")) / 1_000_000,
          node.residentBytes() / 1_000_000, metrics.oldGenerationBytes() / 1_000_000, node.cpuSeconds(),
          metrics.sum("aitta_backup_age_seconds"), metrics.sum("aitta_ring_ranges_owned"),
          metrics.sum("aitta_replica_ranges_catching_up"), metrics.sum("aitta_antientropy_keys_repaired_total"),
          metrics.sum("aitta_handoff_ranges"), metrics.sum("aitta_handoff_bytes_left") / 1_000_000,
          metrics.sum("aitta_handoff_pace_bytes") / 1_000_000, metrics.sum("aitta_hint_held"), metrics.sum("aitta_admission_queued"),
          metrics.statesAndAlerts());
    } catch (IOException | RuntimeException e) {
      return "disk " + disk / 1_000_000 + " MB; " + (node.isRunning() ? "not responding: " + e.toString().strip() : "down");
    }
  }
}
