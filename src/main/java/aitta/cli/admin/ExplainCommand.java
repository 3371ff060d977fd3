package aitta.cli.admin;

import static aitta.cli.output.Report.row;

import aitta.api.ExplainReport;
import aitta.cli.option.ExitCodes;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.cli.subcommand.FieldArgument;
import aitta.client.AittaClient;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code aitta explain}: shows the versions that each replica of a key holds. */
@Command(
    name = "explain",
    description = {
      "Show the versions of a key on each of its replicas.",
      "The output covers owners and fallback nodes. For a key with fields, select one"
          + " field with --map, --set or --ranking."
    })
public final class ExplainCommand extends ClientSubcommand {
  @Mixin private FieldArgument key;

  @Override
  protected int run(AittaClient client) {
    ExplainReport report = client.explain(key.of(this));
    List<List<String>> rows = new ArrayList<>();
    for (ExplainReport.Replica replica : report.replicas()) {
      String state =
          !replica.answered() ? "no answer" : replica.catchingUp() ? "catching up" : "ok";
      if (replica.versions().isEmpty()) {
        String holds = replica.answered() ? "nothing" : null;
        rows.add(row(replica.node(), role(replica), state, holds, null, null, null));
      }
      for (ExplainReport.HeldVersion version : replica.versions()) {
        rows.add(
            row(
                replica.node(),
                role(replica),
                state,
                version.etag(),
                version.deleted() ? "deleted" : version.size(),
                version.lastModified(),
                version.dot()));
      }
    }
    printTable(List.of("NODE", "ROLE", "STATE", "ETAG", "SIZE", "MODIFIED", "DOT"), rows, report);
    return ExitCodes.OK;
  }

  @SuppressWarnings("deprecation") // Scripts rely on the values of the raw format.
  private String role(ExplainReport.Replica replica) {
    return replica.fallback() && isForPeople() ? "fallback" : replica.role();
  }
}
