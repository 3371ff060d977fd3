package aitta.multijvm;

import static org.awaitility.Awaitility.await;

import aitta.api.text.Json;
import aitta.cluster.ChildProcesses;
import aitta.cluster.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Scrapes of real nodes on a time line that the test states, so that the alert rules see hours
 * whatever the speed of the machine. Each step says how long its final state lasts, and whether its
 * increases of the counters happen once or in every interval.
 */
final class Recording {
  static final Duration INTERVAL = Duration.ofSeconds(30);

  private static final Path RULES = Path.of("docker/monitoring/alerts.yml").toAbsolutePath();

  /** These metrics describe the disk of the test's machine, which other processes share. */
  private static final Pattern OF_THE_MACHINE =
      Pattern.compile("aitta_journal_fsync_seconds_bucket|aitta_storage_disk_free_bytes");

  private final Supplier<Map<TestNode, Scrape>> scraper;
  private final List<Map<String, Double>> samples = new ArrayList<>();
  private Map<TestNode, Scrape> last;

  /**
   * Starts with the state of the nodes after one second. A node counts only the first failure of
   * each second, so a failure just before the recording could otherwise hide one in it.
   *
   * @param scraper scrapes all targets; the value is null for one that is down
   */
  Recording(Supplier<Map<TestNode, Scrape>> scraper) {
    await().pollDelay(Duration.ofSeconds(1)).until(() -> true);
    this.scraper = scraper;
    this.last = scraper.get();
    append(last, false);
  }

  /** Records what has happened since the last step, and holds the resulting state. */
  Recording hold(Duration time) {
    return step(time, false);
  }

  /** Like {@link #hold}, but what has happened since the last step recurs in every interval. */
  Recording repeat(Duration time) {
    return step(time, true);
  }

  private Recording step(Duration time, boolean recurs) {
    Map<TestNode, Scrape> now = scraper.get();
    for (long i = 0; i < time.dividedBy(INTERVAL); i++) {
      append(now, recurs || i == 0);
    }
    last = now;
    return this;
  }

  private void append(Map<TestNode, Scrape> now, boolean increases) {
    Map<String, Double> previous = samples.isEmpty() ? Map.of() : samples.get(samples.size() - 1);
    Map<String, Double> next = new HashMap<>();
    now.forEach((node, scrape) -> {
      next.put(labelled("up", node), scrape == null ? 0.0 : 1.0);
      if (scrape == null) {
        return;
      }
      Scrape before = last.get(node);
      for (Map.Entry<String, Double> one : scrape.values().entrySet()) {
        String series = labelled(one.getKey(), node);
        double value = one.getValue();
        if (scrape.isCumulative(one.getKey())
            && previous.containsKey(series)
            && before != null
            && scrape.isOfSameProcessAs(before)) {
          double increase = value - before.values().getOrDefault(one.getKey(), 0.0);
          value = previous.get(series) + (increases ? increase : 0);
        }
        next.put(series, value);
      }
    });
    samples.add(next);
  }

  private static String labelled(String series, TestNode node) {
    String target = "{job=\"aitta\",instance=\"" + node.id() + "\"";
    return series.contains("{") ? series.replaceFirst("\\{", target + ",") : series + target + "}";
  }

  /**
   * Runs the shipped rules over the recording, and checks which alerts fire at any time.
   *
   * @param expected the name of each alert, followed by its label {@code kind} or {@code cause}
   * @throws IOException with the report of promtool if other alerts fire
   */
  void assertFires(Path folder, String... expected) throws IOException {
    String rules = Files.readString(RULES);
    Set<String> names = new TreeSet<>();
    samples.forEach(sample -> names.addAll(sample.keySet()));
    Map<String, String> series = new TreeMap<>();
    for (String name : names) {
      // This alert begins after a minute of real time, which only a slow machine spends on a fault.
      boolean isOfTheMachine =
          OF_THE_MACHINE.matcher(name).lookingAt() || name.contains("kind=\"no-quorums\"");
      if (rules.contains(Scrape.nameOf(name)) && !isOfTheMachine) {
        series.put(
            name,
            samples.stream()
                .map(sample -> sample.containsKey(name) ? sample.get(name).toString() : "stale")
                .collect(Collectors.joining(" ")));
      }
    }
    String length = INTERVAL.multipliedBy(samples.size() - 1).toSeconds() + "s";
    String fired = "max_over_time(ALERTS{alertstate=\"firing\"}[%s])".formatted(length);
    List<Map<String, Object>> alerts = new ArrayList<>();
    for (String alert : expected) {
      alerts.add(Map.of("labels", "{alert=\"" + alert.replace(" ", "") + "\"}", "value", 1));
    }
    String named = "label_join(%s, 'alert', '', 'alertname', 'kind', 'cause')";
    Map<String, Object> check =
        Map.of(
            "expr", "max by (alert) (" + named.formatted(fired) + ")",
            "eval_time", length,
            "exp_samples", alerts);
    String interval = INTERVAL.toSeconds() + "s";
    Map<String, Object> test =
        Map.of(
            "interval", interval,
            "input_series",
                series.entrySet().stream()
                    .map(one -> Map.of("series", one.getKey(), "values", one.getValue()))
                    .toList(),
            "promql_expr_test", List.of(check));
    Path file = folder.resolve("recording.json"); // YAML includes JSON.
    Json.MAPPER.writeValue(
        file.toFile(),
        Map.of(
            "rule_files", List.of(RULES.toString()),
            "evaluation_interval", interval,
            "tests", List.of(test)));
    ChildProcesses.run(List.of("promtool", "test", "rules", file.toString()));
  }
}
