package aitta.cli.admin;

import static aitta.cli.output.Report.row;

import aitta.api.TopReport;
import aitta.cli.option.ExitCodes;
import aitta.cli.output.Amounts;
import aitta.cli.output.OutputFormat;
import aitta.cli.subcommand.ClientSubcommand;
import aitta.client.AittaClient;
import aitta.client.error.AittaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code aitta top}: shows the busiest keys, buckets, ranges and clients. */
@Command(
    name = "top",
    description = {
      "Show the busiest keys, buckets, ranges and clients.",
      "The rates cover the last ten seconds, and are estimated from a sample. In a terminal, the"
          + " tables are refreshed until you press Ctrl-C."
    })
public final class TopCommand extends ClientSubcommand {
  private static final long REFRESH_MILLIS = 2_000;
  private static final String CLEAR_SCREEN = "\u001b[H\u001b[J";

  @Option(
      names = "--by",
      paramLabel = "RATE",
      description = "Sort by requests (the default) or by bytes.")
  private TopReport.Order order = TopReport.Order.REQUESTS;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "5",
      description = "Number of rows in each table, 1 to 100 (default: ${DEFAULT-VALUE}).")
  private int limit;

  @Option(names = "--once", description = "Print the tables once, even in a terminal.")
  private boolean once;

  @Override
  protected int run(AittaClient client) throws InterruptedException {
    if (limit < 1 || limit > TopReport.MAX_ENTRIES) {
      throw usageError("--limit must be 1 to " + TopReport.MAX_ENTRIES + ", not " + limit);
    }

    if (once || !isForPeople() || !console().isTerminal() || System.console() == null) {
      print(client.cluster().top(order, limit));
      return ExitCodes.OK;
    }
    while (!console().isClosed()) {
      refresh(client);
      Thread.sleep(REFRESH_MILLIS);
    }
    return ExitCodes.OK;
  }

  private void refresh(AittaClient client) {
    try {
      TopReport report = client.cluster().top(order, limit);
      console().out().print(CLEAR_SCREEN);
      print(report);
    } catch (AittaException e) {
      if (ExitCodes.of(e) != ExitCodes.UNAVAILABLE) {
        throw e;
      }
      printNotice("The refresh failed: " + e.getMessage());
    }
  }

  private void print(TopReport report) {
    OutputFormat format = format(OutputFormat.TABLE);
    if (format == OutputFormat.JSON) {
      printTable(List.of(), List.of(), report);
    } else {
      if (format == OutputFormat.TABLE) {
        printf(
            "The cluster served %s requests and %s per second in the last 10 seconds.%n",
            rate(report.requestsPerSecond()), Amounts.bytes(Math.round(report.bytesPerSecond())));
      }
      print("KEY", report.keys(), entry -> entry.bucket() + "/" + entry.key());
      print("BUCKET", report.buckets(), TopReport.Entry::bucket);
      print("RANGE", report.ranges(), TopReport.Entry::range);
      print("CLIENT", report.clients(), TopReport.Entry::client);
    }
    printMissing(report.missing());
  }

  /** Prints the name last, because it can be long. A raw row begins with the kind of its name. */
  private void print(
      String kind, List<TopReport.Entry> entries, Function<TopReport.Entry, Object> name) {
    boolean isRaw = format(OutputFormat.TABLE) == OutputFormat.RAW;
    List<List<String>> rows = new ArrayList<>();
    for (TopReport.Entry entry : entries) {
      String requests = rate(entry.requestsPerSecond());
      long bytes = Math.round(entry.bytesPerSecond());
      rows.add(
          isRaw
              ? row(kind.toLowerCase(Locale.ROOT), requests, bytes, name.apply(entry))
              : row(requests, Amounts.bytes(bytes), name.apply(entry)));
    }
    if (!isRaw) {
      console().out().println();
    }
    printTable(List.of("REQUESTS/S", "BYTES/S", kind), rows, entries);
  }

  private static String rate(double perSecond) {
    return String.format(Locale.ROOT, perSecond < 10 ? "%.1f" : "%.0f", perSecond);
  }
}
