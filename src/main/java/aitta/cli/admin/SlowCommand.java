package aitta.cli.admin;

import static aitta.cli.output.Report.row;

import aitta.api.SlowReport;
import aitta.cli.option.ExitCodes;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.client.AittaClient;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code aitta slow}: shows the recent slow requests of all nodes. */
@Command(
    name = "slow",
    description = {
      "Show recent slow requests, and where they spent their time.",
      "The times are in milliseconds. The formats json and raw contain all requests that the nodes"
          + " remember."
    })
public final class SlowCommand extends ClientSubcommand {
  private static final List<String> HEADING =
      List.of("TIME", "NODE", "WAITING", "EXECUTING", "REPLICATING", "OPERATION", "KEY", "CLIENT");

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "10",
      description = "Number of rows in each table (default: ${DEFAULT-VALUE}).")
  private int limit;

  @Override
  protected int run(AittaClient client) {
    if (limit < 1) {
      throw usageError("--limit must be at least 1, not " + limit);
    }
    SlowReport report = client.cluster().slowRequests();
    if (!isForPeople()) {
      printTable(HEADING, report.requests().stream().map(SlowCommand::rowOf).toList(), report);
    } else if (report.requests().isEmpty()) {
      console().out().println("No slow requests have been recorded.");
    } else {
      print("Requests that were slow to execute or replicate", report, false);
      print("Requests that mostly waited", report, true);
    }
    printMissing(report.missing());
    return ExitCodes.OK;
  }

  private void print(String title, SlowReport report, boolean mostlyWaited) {
    List<List<String>> rows =
        report.requests().stream()
            .filter(request -> request.mostlyWaited() == mostlyWaited)
            .limit(limit)
            .map(SlowCommand::rowOf)
            .toList();
    if (!rows.isEmpty()) {
      console().out().println(title + " (newest first, times in ms):");
      printTable(HEADING, rows, report);
      console().out().println();
    }
  }

  private static List<String> rowOf(SlowReport.Request request) {
    return row(
        Instant.parse(request.time()).truncatedTo(ChronoUnit.SECONDS),
        request.node(),
        request.waitingMicros() / 1000,
        request.executingMicros() / 1000,
        request.replicatingMicros() / 1000,
        request.operation(),
        request.key() == null ? null : request.bucket() + "/" + request.key(),
        request.client() + " port=" + request.port());
  }
}
