package aitta.cli.admin;

import aitta.api.QuotaReport;
import aitta.cli.option.ExitCodes;
import aitta.cli.output.Amounts;
import aitta.cli.output.Columns;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.client.AittaClient;
import aitta.core.model.BucketScope;
import aitta.server.support.config.Sizes;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code aitta quota}: lists, sets and removes quotas. */
@Command(
    name = "quota",
    description = {
      "List, set and remove limits on the size of buckets.",
      "Without arguments, the command lists the quotas of the buckets that you may read, with their"
          + " usage. Only a cluster administrator can change a quota.",
      "Examples: 'aitta quota set prefix=shop- 10GiB' and 'aitta quota remove bucket=carts'."
    })
public final class QuotaCommand extends ClientSubcommand {
  @Parameters(index = "0", arity = "0..1", paramLabel = "ACTION", description = "set or remove.")
  private @Nullable String action;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "SCOPE",
      description = "bucket=NAME for one bucket, or prefix=TEXT for all that begin with TEXT.")
  private @Nullable String scope;

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "LIMIT",
      description = "For set: a size such as 500MiB or 10GiB, counting one replica.")
  private @Nullable String limit;

  @Override
  protected int run(AittaClient client) {
    if (action == null) {
      print(client.cluster().quotas());
    } else if (action.equals("set") && scope != null && limit != null) {
      long bytes = bytes(limit);
      client.cluster().setQuota(valid(scope), bytes);
      printNotice("The quota " + scope + " is now " + Amounts.bytes(bytes) + ".");
    } else if (action.equals("remove") && scope != null && limit == null) {
      client.cluster().removeQuota(valid(scope));
      printNotice("The quota " + scope + " is removed.");
    } else {
      throw usageError("write 'aitta quota set SCOPE LIMIT' or 'aitta quota remove SCOPE'");
    }
    return ExitCodes.OK;
  }

  private String valid(String text) {
    try {
      return BucketScope.parse(text).toString();
    } catch (IllegalArgumentException e) {
      throw usageError("'" + text + "' is not a scope: " + e.getMessage());
    }
  }

  private long bytes(String text) {
    try {
      return Sizes.parse(text);
    } catch (IllegalArgumentException e) {
      throw usageError("'" + text + "' is not a valid limit: " + e.getMessage());
    }
  }

  private void print(QuotaReport report) {
    if (report.quotas().isEmpty() && isForPeople()) {
      printf("No quota applies to the buckets that you may read.%n");
      return;
    }
    printTable(
        new Columns<>(report.quotas())
            .add("QUOTA", one -> one.scope())
            .add("USED", one -> one.usedBytes() == null ? null : size(one.usedBytes()))
            .add("LIMIT", one -> size(one.limitBytes()))
            .add("FULL", QuotaCommand::share)
            .add("WRITES", one -> one.reached() ? "refused" : "allowed")
            .report(report));
    console().out().flush();
    report.quotas().stream()
        .filter(one -> one.staleRanges() > 0)
        .forEach(one ->
            printNotice(
                "The usage of %s may be outdated: %d ranges are unreachable or not measured yet."
                    .formatted(one.scope(), one.staleRanges())));
  }

  private String size(long bytes) {
    return isForPeople() ? Amounts.bytes(bytes) : Long.toString(bytes);
  }

  private static @Nullable String share(QuotaReport.Quota quota) {
    return quota.usedBytes() == null || quota.limitBytes() == 0
        ? null
        : (long) (100.0 * quota.usedBytes() / quota.limitBytes()) + "%";
  }
}
