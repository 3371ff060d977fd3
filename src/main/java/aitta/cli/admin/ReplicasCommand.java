package aitta.cli.admin;

import aitta.api.HeldUpBy;
import aitta.api.ReplicationReport;
import aitta.cli.option.ExitCodes;
import aitta.cli.option.ProgressOptions;
import aitta.cli.option.WaitOptions;
import aitta.cli.output.Amounts;
import aitta.cli.output.Columns;
import aitta.cli.output.ProgressBar;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.client.AittaClient;
import aitta.client.error.AittaException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code aitta replicas}: shows or sets the replication plan. */
@Command(
    name = "replicas",
    description = {
      "Show or change the number of replicas in each region.",
      "The cluster keeps serving requests during a change. The command waits until all ranges"
          + " have their new owners.",
      "Exit code 6 means that --wait expired; the change continues in the background."
    })
public final class ReplicasCommand extends ClientSubcommand {
  @Parameters(
      paramLabel = "PLAN",
      arity = "0..1",
      description =
          "A number of replicas such as 5, or a number per region such as eu=3,us=3. A region is a"
              + " prefix of zone names, and * matches all other zones.")
  private @Nullable String plan;

  @Option(
      names = "--dry-run",
      description = "Only show what would move, and what each node would hold.")
  private boolean dryRun;

  @Mixin private WaitOptions waiting;
  @Mixin private ProgressOptions progress;
  private @Nullable ReplicationReport latest;
  // The most replicas that any report has shown as still to be copied or dropped.
  private int total;

  @Override
  protected int run(AittaClient client) throws InterruptedException {
    if (dryRun && plan == null) {
      throw usageError("--dry-run needs a PLAN, such as 5 or eu=3,us=3");
    }
    latest = send(client);
    latest.warnings().forEach(warning -> printNotice("Warning: " + warning));
    int code = plan == null || dryRun || !waiting.isWanted() ? ExitCodes.OK : await(client);
    print();
    return code;
  }

  private ReplicationReport send(AittaClient client) {
    if (dryRun) {
      return client.cluster().planReplicas(Objects.requireNonNull(plan));
    }
    ReplicationReport before = client.cluster().replicas();
    ReplicationReport after = plan == null ? before : client.cluster().setReplicas(plan);
    printChange("plan", before.plan(), after.plan());
    return after;
  }

  private int await(AittaClient client) throws InterruptedException {
    String wanted = latest().plan();
    ProgressBar bar = progress.bar(console(), "replicas " + wanted, "replicas");
    total = remaining();
    boolean isOver =
        waiting.until(() -> {
          refresh(client);
          bar.heldUpBy(latest().heldUpBy());
          bar.update(total - remaining(), total - remaining(), total);
          return latest().rangesChanging() == 0 || !latest().plan().equals(wanted);
        });
    if (!latest().plan().equals(wanted)) {
      bar.endLine();
      printNotice("Another request has replaced the plan with " + latest().plan() + ".");
      return ExitCodes.FAILED;
    }
    bar.end(total - remaining(), isOver);
    if (!isOver) {
      HeldUpBy.advice(latest().heldUpBy()).ifPresent(this::printNotice);
    }
    return isOver ? ExitCodes.OK : ExitCodes.UNAVAILABLE;
  }

  private void refresh(AittaClient client) {
    try {
      ReplicationReport report = client.cluster().replicas();
      // After a failover, the report can come from a node that has not received the plan yet.
      if (report.planVersion() >= latest().planVersion()) {
        latest = report;
        total = Math.max(total, remaining());
      }
    } catch (AittaException e) {
      if (ExitCodes.of(e) != ExitCodes.UNAVAILABLE) {
        throw e;
      }
    }
  }

  private ReplicationReport latest() {
    return Objects.requireNonNull(latest);
  }

  private int remaining() {
    return toCopy() + toDrop();
  }

  private int toCopy() {
    return latest().nodes().stream().mapToInt(ReplicationReport.Node::rangesToReceive).sum();
  }

  private int toDrop() {
    return latest().nodes().stream().mapToInt(ReplicationReport.Node::rangesToDrop).sum();
  }

  private void print() {
    boolean forPeople = isForPeople();
    if (forPeople) {
      printf("%s %s: %s%n%n", dryRun ? "Proposed plan" : "Plan", latest().plan(), summary());
    }
    printTable(columns(latest().nodes(), forPeople).report(latest()));
    if (forPeople) {
      latest().heldUpBy().forEach(node -> printf("%n%s%n", node.describeMoves()));
    }
  }

  /** Returns the table of what each node holds now and after a change of the ring. */
  static Columns<ReplicationReport.Node> columns(
      List<ReplicationReport.Node> nodes, boolean forPeople) {
    return new Columns<>(nodes)
        .add("NODE", node -> node.id())
        .add("ZONE", node -> node.zone())
        .add("REGION", node -> node.region())
        .add("RANGES", node -> node.rangesOwned())
        .add("RECEIVES", node -> node.rangesToReceive())
        .add("DROPS", node -> node.rangesToDrop())
        .add("PLANNED", node -> node.rangesPlanned())
        .add("SIZE", node -> StatusCommand.size(node.bytes(), forPeople))
        .add("PLANNED-SIZE", node -> StatusCommand.size(node.bytesPlanned(), forPeople))
        .add("PLANNED-SHARE", node -> share(node.sharePlanned(), forPeople))
        .add("PLANNED-USED", node -> StatusCommand.size(node.usedBytesPlanned(), forPeople))
        .add("CAPACITY", node -> StatusCommand.size(node.capacityBytes(), forPeople));
  }

  private static @Nullable Object share(@Nullable Double share, boolean forPeople) {
    return share != null && forPeople ? Math.round(100 * share) + "%" : share;
  }

  private String summary() {
    if (latest().rangesChanging() == 0) {
      return "all " + latest().ranges() + " ranges have their planned owners.";
    }
    return String.format(
        "%d of %d ranges %s, with %d replicas to copy (about %s) and %d to drop.",
        latest().rangesChanging(),
        latest().ranges(),
        dryRun ? "would change" : "are changing",
        toCopy(),
        Amounts.bytes(latest().bytesToCopy()),
        toDrop());
  }
}
