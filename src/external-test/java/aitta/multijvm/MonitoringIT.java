package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.Installed;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.ChildProcesses;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.RingChecks;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.server.frontend.redis.RespClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Scrapes real nodes, checks their metrics against the conventions of Prometheus, and runs the
 * shipped alert rules over each {@link Recording}.
 */
@AcceptanceTest
@Tag("external")
class MonitoringIT {
  /** Longer than the longest {@code for} of any rule. */
  private static final Duration LONG = Duration.ofMinutes(35);

  /** Long enough for the rules on failing requests, whatever the number of failures. */
  private static final Duration FAULT = Duration.ofMinutes(17);

  private static final String DOWN = "AittaNodeDown";
  private static final String UNREACHABLE = "AittaCritical unreachable";
  private static final String DEMANDING = "AittaRequestsTooDemanding demanding";

  @TempDir Path folder;
  private final List<TestNode> targets = new CopyOnWriteArrayList<>();
  private final Map<TestNode, Scrape> latest = new HashMap<>();

  @BeforeAll
  static void requirePromtool() {
    Installed.requireProgram("promtool", "prometheus");
  }

  @Test
  void ordinaryDayKeepsTheConventionsAndFiresNoAlert() throws IOException {
    AtomicBoolean isOver = new AtomicBoolean();
    try (TestCluster cluster =
            TestCluster.of("monitored-day", 3)
                .config(SharedCluster.LENIENT_FAILURE_DETECTOR)
                .prepare();
        // The steps see only the states between them, so this worker checks those on the way.
        Workers.Running<Boolean> prometheus =
            Workers.start(
                1,
                worker -> {
                  while (!isOver.get()) {
                    scrape();
                    Workers.think(Duration.ofSeconds(1));
                  }
                  return true;
                })) {
      targets.addAll(cluster.nodes());
      Recording day = new Recording(this::scrape);
      targets.forEach(TestNode::start);
      TestNode.awaitAllReady(targets);
      settle(day);
      TestNode first = cluster.node(0);
      load(targets);
      day.repeat(LONG);

      TestNode restarted = cluster.node(2);
      restarted.term();
      TestCluster.awaitUnreachable(first, List.of(restarted));
      load(targets.subList(0, 2));
      day.hold(Duration.ofMinutes(1));
      restarted.startAndAwaitReady();
      settle(day);

      TestNode fourth = cluster.addNode("n4");
      fourth.startAndAwaitReady();
      targets.add(fourth);
      load(targets);
      day.hold(Duration.ofMinutes(1));
      RingChecks.awaitAtTarget(first, Set.of("n1", "n2", "n3", "n4"));
      settle(day);

      targets.remove(restarted);
      first.run("leave n3 --wait 3m");
      restarted.awaitExit();
      settle(day);

      first.run("backup monday --wait 3m");
      settle(day);
      first.run("restore " + cluster.home().resolve("backups/monday") + " --bucket day --as copy");
      load(targets);
      settle(day);

      isOver.set(true);
      prometheus.join();
      lint();
      day.assertFires(folder);
    }
  }

  /** The faults share one cluster, so their order leads from a healthy one to a lost majority. */
  @Test
  void faultsFireTheirRules() throws IOException {
    try (TestCluster cluster =
        TestCluster.of("monitored-faults", 3)
            .config(SharedCluster.LENIENT_FAILURE_DETECTOR, "aitta.request.timeout = 2s")
            .start()) {
      targets.addAll(cluster.nodes());
      cluster.awaitHealthy();
      TestNode first = cluster.node(0);
      TestClient http = first.client();
      String eventual = Paths.key("day", "key");
      String strong = Paths.key("redis-0", "key");
      http.put(strong + "?timeout=60s", "0").expect(204);
      awaitSettled();

      Recording once = new Recording(this::scrape);
      Recording always = new Recording(this::scrape);
      boolean hasFailed = false; // A fast machine may serve the whole burst.
      for (int i = 0; i < 100; i++) {
        String key = Paths.key("day", "hasty-" + i);
        hasFailed |= http.put(key + "?timeout=2ms", "v".repeat(100_000)).status() == 503;
      }
      awaitSettled();
      once.hold(LONG).assertFires(folder);
      always
          .repeat(FAULT)
          .assertFires(folder, hasFailed ? new String[] {DEMANDING} : new String[0]);

      try (RespClient script = first.redis();
          RespClient other = cluster.node(1).redis()) {
        script.send("EVAL", "while true do end", "0");
        BooleanSupplier isRefused =
            () -> isProblem(http.put(strong, "1"), "busy") && isProblem(http.get(strong), "busy");
        recordOnce(isRefused).repeat(FAULT).assertFires(folder, "AittaRangeBusy busy");
        recordOnce(() -> http.get(Paths.bucket("redis-0") + "/keys").status() == 503)
            .repeat(FAULT)
            .assertFires(folder, "AittaRangeBusy busy");
        Recording late = new Recording(this::scrape);
        assertThat(other.ask("SCRIPT", "KILL")).isEqualTo("+OK");
        assertThat(script.read()).startsWith("-");
        late.repeat(FAULT).assertFires(folder, "AittaRangeBusy busy");
      }

      kill(cluster.node(2), first);
      new Recording(this::scrape).hold(FAULT).assertFires(folder, DOWN, UNREACHABLE);
      recordOnce(() -> http.put(eventual + "?w=all", "1").status() == 503)
          .repeat(FAULT)
          .assertFires(folder, DOWN, UNREACHABLE, DEMANDING);

      kill(cluster.node(1), first);
      for (BooleanSupplier fails :
          List.<BooleanSupplier>of(
              () -> http.put(eventual, "1").status() == 503,
              () -> http.get(strong).status() == 503,
              () -> isClusterDown(first))) {
        recordOnce(fails)
            .repeat(FAULT)
            .assertFires(
                folder,
                DOWN,
                UNREACHABLE,
                "AittaCritical no-majority",
                "AittaRequestsFailing unavailable");
      }
      lint();
    }
  }

  /** Uses a new connection, because a node without a majority closes its Redis connections. */
  private static boolean isClusterDown(TestNode node) {
    try (RespClient redis = node.redis()) {
      return String.valueOf(redis.ask("GET", "key")).startsWith("-CLUSTERDOWN");
    } catch (UncheckedIOException closed) {
      return false;
    }
  }

  private static boolean isProblem(Reply reply, String name) {
    return reply.status() == 503 && reply.json().path("type").asText().endsWith("/" + name);
  }

  private static void kill(TestNode node, TestNode observer) {
    node.kill();
    TestCluster.awaitUnreachable(observer, List.of(node));
  }

  /** Repeats some requests until they fail as intended, and records only that attempt. */
  private Recording recordOnce(BooleanSupplier failsAsIntended) {
    AtomicReference<Recording> recording = new AtomicReference<>();
    await()
        .until(() -> {
          recording.set(new Recording(this::scrape));
          return failsAsIntended.getAsBoolean();
        });
    return recording.get();
  }

  private static void load(List<TestNode> nodes) {
    for (TestNode node : nodes) {
      try (RespClient redis = node.redis()) {
        for (int i = 0; i < 20; i++) {
          String key = Paths.key("day", node.id() + "-" + i);
          node.client().put(key, "value").expect(204);
          node.client().get(key);
          assertThat(redis.ask("SET", "key-" + i, "value")).isEqualTo("+OK");
        }
      }
      node.client().get(Paths.bucket("day") + "/keys").expect(200);
    }
  }

  private void settle(Recording day) {
    awaitSettled();
    day.hold(LONG);
  }

  /** Waits for the end of the states that pass by themselves, which a recording must not hold. */
  private void awaitSettled() {
    await("no alerts and no handoff")
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> {
          for (TestNode node : targets) {
            assertThat(node.client().get("/metrics").text().lines())
                .contains("aitta_node_ready 1.0", "aitta_handoff_ranges 0.0")
                .filteredOn(line -> line.startsWith("aitta_alerts"))
                .isEmpty();
          }
        });
  }

  /** Scrapes all targets and checks each response. The value is null for a node that is down. */
  private synchronized Map<TestNode, Scrape> scrape() {
    Map<TestNode, Scrape> all = new HashMap<>();
    for (TestNode node : targets) {
      try {
        Scrape scrape = Scrape.of(node.client().get("/metrics").expect(200).text());
        scrape.checkFollows(latest.getOrDefault(node, scrape));
        latest.put(node, scrape);
        all.put(node, scrape);
      } catch (UncheckedIOException down) {
        all.put(node, null);
      }
    }
    return all;
  }

  private synchronized void lint() throws IOException {
    for (Scrape scrape : latest.values()) {
      // These two of Micrometer's names break the conventions, but JVM dashboards rely on them.
      String text = scrape.text().replaceAll(".*(process_cpu_time_ns|system_cpu_count).*\n", "");
      Path file = Files.writeString(folder.resolve("metrics.txt"), text);
      ChildProcesses.run(List.of("sh", "-c", "promtool check metrics < \"$0\"", file.toString()));
    }
  }
}
