package aitta.server.support.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.Installed;
import aitta.api.text.Json;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/**
 * Checks that the monitoring files for Docker Compose are valid and refer only to existing metrics.
 */
class MonitoringFilesTest {
  private static final Path DOCKER = Path.of("docker");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "compose.yaml",
        "monitoring/prometheus.yml",
        "monitoring/alerts.yml",
        "monitoring/grafana-datasource.yml",
        "monitoring/grafana-dashboards.yml"
      })
  void monitoringConfigFilesAreValidYaml(String file) throws IOException {
    assertThat(yaml(file)).isNotEmpty();
  }

  @Test
  void alertsUseExistingMetrics() throws IOException {
    List<String> used = new ArrayList<>();
    JsonNode groups = Json.MAPPER.valueToTree(new Yaml().load(read("monitoring/alerts.yml")));
    for (JsonNode rule : groups.at("/groups/0/rules")) {
      used.add(rule.path("expr").asText());
      if (rule.has("record")) {
        continue;
      }
      assertThat(rule.path("alert").asText()).startsWith("Aitta");
      assertThat(read("monitoring/alerts-test.yml")).contains("alertname=" + rule.path("alert"));
      assertThat(rule.at("/annotations/summary").asText()).isNotEmpty();
      assertThat(rule.at("/annotations/description").asText()).isNotEmpty();
      assertThat(rule.at("/labels/severity").asText()).isIn("warning", "critical");
    }
    assertThat(used).hasSizeGreaterThan(10);
    assertThat(used).allSatisfy(MonitoringFilesTest::usesExistingMetrics);
  }

  @Test
  @Tag("external")
  void alertRulesPassTheirUnitTests() throws Exception {
    Installed.requireProgram("promtool", "prometheus");
    Process promtool =
        new ProcessBuilder("promtool", "test", "rules", "alerts-test.yml")
            .directory(DOCKER.resolve("monitoring").toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(promtool.waitFor()).as(output).isZero();
  }

  @Test
  void dashboardUsesExistingMetrics() throws IOException {
    JsonNode dashboard = Json.MAPPER.readTree(read("monitoring/dashboard.json"));
    Set<Integer> ids = new HashSet<>();
    int plots = 0;
    for (JsonNode panel : dashboard.path("panels")) {
      assertThat(ids.add(panel.path("id").asInt())).as("id of " + panel.path("title")).isTrue();
      for (JsonNode target : panel.path("targets")) {
        plots++;
        usesExistingMetrics(target.path("expr").asText());
      }
    }
    assertThat(plots).isGreaterThan(15);
  }

  @Test
  void everyFileMountedByDockerComposeExists() throws IOException {
    JsonNode compose = Json.MAPPER.valueToTree(new Yaml().load(read("compose.yaml")));
    for (String service : List.of("prometheus", "grafana")) {
      JsonNode found = compose.path("services").path(service);
      assertThat(found.path("profiles").path(0).asText()).isEqualTo("monitoring");
      for (JsonNode volume : found.path("volumes")) {
        assertThat(DOCKER.resolve(volume.asText().split(":")[0])).exists();
      }
    }
  }

  private static void usesExistingMetrics(String expression) {
    Set<String> known = known();
    Set<String> used =
        Pattern.compile("(?<![\\w:])aitta_[a-z0-9_]+")
            .matcher(expression)
            .results()
            .map(found -> found.group().replaceFirst("(_bucket|_count|_sum)$", ""))
            .collect(Collectors.toSet());
    assertThat(known).as(expression).containsAll(used);
  }

  private static Set<String> known() {
    return Pattern.compile("(?m)^\\| `(aitta_[a-z0-9_]+)` \\|")
        .matcher(read("../src/site/markdown/metrics.md"))
        .results()
        .map(row -> row.group(1))
        .collect(Collectors.toSet());
  }

  private static Iterable<?> yaml(String file) throws IOException {
    return ((Map<?, ?>) new Yaml().load(read(file))).keySet();
  }

  private static String read(String file) {
    try {
      return Files.readString(DOCKER.resolve(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
