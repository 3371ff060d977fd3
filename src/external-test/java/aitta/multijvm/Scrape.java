package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * One response of {@code GET /metrics}.
 *
 * @param types the type of each metric family
 * @param values the value of each series, which is named as in the text
 */
record Scrape(String text, Map<String, String> types, Map<String, Double> values) {
  /** The gauges for which NaN is documented. */
  private static final Set<String> MAY_BE_NAN =
      Set.of(
          "aitta_backup_age_seconds",
          "aitta_backup_one_time_age_seconds",
          "aitta_security_certificate_expiry_seconds");

  /** Parses a response, and checks the conventions that need no other response. */
  static Scrape of(String text) {
    Scrape scrape = new Scrape(text, new HashMap<>(), new LinkedHashMap<>());
    for (String line : text.lines().toList()) {
      if (line.startsWith("# TYPE ")) {
        String[] words = line.split(" ", -1);
        assertThat(scrape.types.put(words[2], words[3])).as("duplicate of %s", line).isNull();
      } else if (!line.startsWith("#")) {
        int space = line.lastIndexOf(' ');
        double value = Double.parseDouble(line.substring(space + 1).replace("Inf", "Infinity"));
        assertThat(scrape.values.put(line.substring(0, space), value))
            .as("duplicate of %s", line)
            .isNull();
      }
    }
    scrape.values.forEach(scrape::check);
    scrape.checkHistograms();
    return scrape;
  }

  static String nameOf(String series) {
    return series.contains("{") ? series.substring(0, series.indexOf('{')) : series;
  }

  /** Returns whether a series is a counter, or a part of a histogram or a summary. */
  boolean isCumulative(String series) {
    return !typeOf(series).equals("gauge");
  }

  private String typeOf(String series) {
    String name = nameOf(series);
    String type =
        types.containsKey(name)
            ? types.get(name)
            : types.get(name.replaceFirst("_(bucket|count|sum)$", ""));
    assertThat(type).as("type of %s", series).isIn("counter", "gauge", "histogram", "summary");
    return type;
  }

  private void check(String series, double value) {
    assertThat(nameOf(series).endsWith("_total"))
        .as("whether %s ends in _total", series)
        .isEqualTo(typeOf(series).equals("counter"));
    // The JVM may not know its CPU usage yet.
    if (!MAY_BE_NAN.contains(series) && !series.endsWith("_cpu_usage")) {
      assertThat(value).as(series).isFinite();
    }
    if (isCumulative(series)) {
      assertThat(value).as(series).isNotNegative();
    }
  }

  private void checkHistograms() {
    double below = 0;
    for (Map.Entry<String, Double> bucket : values.entrySet()) {
      String series = bucket.getKey();
      if (!nameOf(series).endsWith("_bucket")) {
        assertThat(below).as("the bucket +Inf before %s", series).isZero();
        continue;
      }
      assertThat(bucket.getValue()).as(series).isGreaterThanOrEqualTo(below);
      below = bucket.getValue();
      if (series.contains("le=\"+Inf\"")) {
        String whole = series.replaceFirst(",?le=\"\\+Inf\"", "").replace("{}", "");
        assertThat(values.get(whole.replace("_bucket", "_count"))).as(series).isEqualTo(below);
        assertThat(values.get(whole.replace("_bucket", "_sum"))).as(series).isNotNull();
        below = 0;
      }
    }
  }

  boolean isOfSameProcessAs(Scrape other) {
    String start = "process_start_time_seconds";
    return values.get(start).equals(other.values.get(start));
  }

  /** Checks the conventions that relate this response to the previous one of the same node. */
  void checkFollows(Scrape previous) {
    previous.types.forEach(
        (name, type) -> assertThat(types.getOrDefault(name, type)).as(name).isEqualTo(type));
    if (isOfSameProcessAs(previous)) {
      previous.values.forEach((series, value) -> {
        if (previous.isCumulative(series) && values.containsKey(series)) {
          assertThat(values.get(series)).as(series).isGreaterThanOrEqualTo(value);
        }
      });
    }
  }
}
