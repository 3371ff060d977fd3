package aitta.cli;

import static aitta.cli.output.Report.row;

import aitta.api.LossReport;
import aitta.api.RepairReport;
import aitta.cli.option.ExitCodes;
import aitta.cli.option.ProgressOptions;
import aitta.cli.option.ProgressWait;
import aitta.cli.output.ProgressBar;
import aitta.client.AittaClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code aitta repair}: makes owners compare and repair their replicas. */
@Command(
    name = "repair",
    description = {
      "Make the owners of each range compare their replicas now and send each other what is"
          + " missing; then show the state of the ranges.",
      "Unreachable owners are left out: the ranges wait for them.",
      "Exit code 6: it is not done after --wait; it continues."
    })
final class RepairCommand extends ClientVerb {
  @Option(names = "--range", paramLabel = "N", description = "Only this range (default: all).")
  private Integer range;

  @Option(names = "--status", description = "Only show the state of the ranges.")
  private boolean statusOnly;

  @Option(
      names = "--accept-loss",
      description =
          "Let a range continue with the data that is left, where too few owners remain that have"
              + " all acknowledged writes; without --range, all ranges without any such reachable"
              + " owner. Writes that the remaining owners lack are lost.")
  private boolean acceptLoss;

  @Option(
      names = "--dry-run",
      description = "Change nothing; show the ranges that --accept-loss would be about.")
  private boolean dryRun;

  @Mixin private ProgressWait waiting;
  @Mixin private ProgressOptions progress;

  @Override
  int run(AittaClient client) throws InterruptedException {
    if (dryRun) {
      if (!acceptLoss) {
        throw wrong("--dry-run goes with --accept-loss alone");
      }
      print(client.cluster().lostRanges());
      return ExitCodes.OK;
    }
    RepairReport before = client.cluster().repairs();
    if (statusOnly) {
      print(before);
      return ExitCodes.OK;
    }
    if (acceptLoss) {
      say(client.cluster().acceptLoss(range));
    } else {
      client.cluster().repair(range);
    }
    if (!waiting.isWanted()) {
      return ExitCodes.OK;
    }
    ProgressBar bar = progress.bar(console(), "repair", "ranges");
    Map<Integer, String> earlier = new HashMap<>();
    wanted(before).forEach(one -> earlier.put(one.range(), one.lastRun()));
    client.cluster().ring().ranges().stream()
        .filter(one -> one.owners().size() < 2) // there is nothing to compare
        .forEach(one -> earlier.remove(one.range()));
    RepairReport[] now = {before};
    boolean done =
        waiting.until(
            () -> {
              now[0] = client.cluster().repairs();
              bar.heldUpBy(now[0].heldUpBy());
              long run = wanted(now[0]).stream().filter(one -> isNewer(one, earlier)).count();
              bar.at(run, run, earlier.size());
              return run >= earlier.size();
            });
    bar.end(wanted(now[0]).stream().filter(one -> isNewer(one, earlier)).count(), done);
    print(now[0]);
    return done ? ExitCodes.OK : ExitCodes.UNAVAILABLE;
  }

  private void say(LossReport report) {
    say("ranges whose loss was accepted: " + report.accepted());
    if (!report.silent().isEmpty()) {
      String silent = String.join(", ", report.silent());
      say("no answer from " + silent + ": ranges that they own may still wait; repeat this");
    }
  }

  private List<RepairReport.Range> wanted(RepairReport report) {
    return report.ranges().stream().filter(one -> range == null || one.range() == range).toList();
  }

  /** Compares two times of the cluster's clock; this machine's own may differ. */
  private static boolean isNewer(RepairReport.Range now, Map<Integer, String> earlier) {
    return earlier.containsKey(now.range())
        && now.lastRun() != null
        && !Objects.equals(now.lastRun(), earlier.get(now.range()));
  }

  private void print(RepairReport report) {
    List<List<String>> rows =
        wanted(report).stream()
            .map(
                one ->
                    row(
                        one.range(),
                        one.lastRun(),
                        one.keysCompared(),
                        one.keysRepaired(),
                        one.inSync() ? "yes" : "no",
                        one.waitingFor().isEmpty() ? null : String.join(", ", one.waitingFor())))
            .toList();
    printTable(
        List.of("RANGE", "LAST-RUN", "COMPARED", "REPAIRED", "IN-SYNC", "WAITING-FOR"),
        rows,
        new RepairReport(wanted(report), report.heldUpBy()));
  }
}
