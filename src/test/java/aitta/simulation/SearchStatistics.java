package aitta.simulation;

import aitta.simulation.check.Audit;
import aitta.simulation.check.Check;
import aitta.simulation.check.Exemption;
import aitta.simulation.scenario.Names;
import aitta.simulation.scenario.Scenario;
import aitta.simulation.scenario.Schedule;
import java.io.PrintStream;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;

/**
 * Collects statistics over the runs of a seed search, and chooses the next scenario to run. This
 * class is thread-safe.
 */
final class SearchStatistics {
  private static final class Row {
    long started;
    long failed;
    long nanos;
  }

  private final Map<Scenario, Row> rows = new EnumMap<>(Scenario.class);
  private final Map<Check, Long> evaluations = new EnumMap<>(Check.class);
  private final Map<Check, Long> findings = new EnumMap<>(Check.class);
  private final Map<Exemption, Long> exemptions = new EnumMap<>(Exemption.class);
  private final Map<Exemption, Long> exemptRuns = new EnumMap<>(Exemption.class);
  private final Map<Exemption, Schedule> examples = new EnumMap<>(Exemption.class);

  SearchStatistics(Collection<Scenario> scenarios) {
    scenarios.forEach(scenario -> rows.put(scenario, new Row()));
  }

  /**
   * Returns the next schedule of the scenario that has had the least running time so far, since
   * some scenarios are ten times as slow as others.
   *
   * @param series returns the schedule of a scenario at an index
   */
  synchronized Schedule next(BiFunction<Scenario, Long, Schedule> series) {
    Scenario next =
        Collections.min(
            rows.keySet(), Comparator.comparingLong(scenario -> rows.get(scenario).nanos));
    return series.apply(next, rows.get(next).started++);
  }

  /**
   * Records a finished run that took {@code nanos} of real time.
   *
   * @param audit the run's audit, or null if the run threw an exception
   */
  synchronized void add(Schedule schedule, Audit audit, long nanos) {
    Row row = rows.get(schedule.scenario());
    row.nanos += nanos;
    row.failed += audit != null && audit.isClean() ? 0 : 1;
    if (audit != null) {
      audit.evaluations().forEach((check, count) -> evaluations.merge(check, count, Long::sum));
      audit.findings().forEach(finding -> findings.merge(finding.check(), 1L, Long::sum));
      audit
          .exemptions()
          .forEach((exemption, count) -> {
            exemptions.merge(exemption, count, Long::sum);
            exemptRuns.merge(exemption, 1L, Long::sum);
            examples.putIfAbsent(exemption, schedule);
          });
    }
  }

  synchronized long failedRuns() {
    return rows.values().stream().mapToLong(row -> row.failed).sum();
  }

  synchronized void print(PrintStream out) {
    out.printf("%n%-26s %10s %8s %8s%n", "scenario", "runs", "failed", "seconds");
    rows.forEach((scenario, row) ->
        out.printf(
            "%-26s %10d %8d %8d%n",
            Names.of(scenario), row.started, row.failed, row.nanos / 1_000_000_000));
    out.printf("%n%-26s %10s %8s  %s%n", "check", "evaluated", "failed", "guarantees");
    for (Check check : Check.values()) {
      out.printf(
          "%-26s %10d %8d  %s%n",
          Names.of(check),
          evaluations.getOrDefault(check, 0L),
          findings.getOrDefault(check, 0L),
          Names.of(check.guarantees));
    }
    out.printf("%n%-26s %10s %8s  %s%n", "exemption", "applied", "runs", "example");
    for (Exemption one : Exemption.values()) {
      out.printf(
          "%-26s %10d %8d  %s%n",
          Names.of(one),
          exemptions.getOrDefault(one, 0L),
          exemptRuns.getOrDefault(one, 0L),
          Objects.toString(examples.get(one), "-"));
    }
    out.printf(
        "%n%d runs, %d failed%n",
        rows.values().stream().mapToLong(row -> row.started).sum(), failedRuns());
  }
}
