package aitta.cli.admin;

import static aitta.cli.output.Report.row;

import aitta.api.LeaderReport;
import aitta.cli.option.ExitCodes;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.client.AittaClient;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code aitta leaders}: shows the Raft leaders and the lag of their followers. */
@Command(
    name = "leaders",
    description = {
      "Show the leaders of ranges and Redis databases.",
      "LAG is the number of committed Raft entries that a follower has not acknowledged."
    })
public final class LeadersCommand extends ClientSubcommand {
  @Override
  protected int run(AittaClient client) {
    LeaderReport report = client.cluster().leaders();
    printTable(
        List.of("RANGE", "LEADER", "TERM", "COMMITTED", "LAG"),
        report.ranges().stream()
            .map(one -> row(one.range(), one.leader(), one.term(), one.committed(), lags(one)))
            .toList(),
        report);
    if (isForPeople() && !report.databases().isEmpty()) {
      console().out().println();
      printTable(
          List.of("REDIS-DATABASE", "RANGE", "LEADER"),
          report.databases().stream()
              .map(one -> row(one.database(), one.range(), one.leader()))
              .toList(),
          report);
    }
    printMissing(report.missing());
    return ExitCodes.OK;
  }

  /** Formats the followers as {@code n2=0, n3=17 (recovering)}. */
  private static String lags(LeaderReport.Range range) {
    return range.followers().stream()
        .map(follower ->
            follower.node()
                + "="
                + (follower.lag() == null ? "?" : follower.lag().toString())
                + switch (follower.state()) {
                  case FOLLOWING -> "";
                  case RECOVERING -> " (recovering)";
                  case UNKNOWN -> " (no report)";
                })
        .collect(Collectors.joining(", "));
  }
}
