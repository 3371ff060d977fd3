package aitta.cli;

import aitta.api.text.Json;
import aitta.cli.load.LoadPlan;
import aitta.cli.load.LoadReport;
import aitta.cli.load.LoadRun;
import aitta.cli.option.ExitCodes;
import aitta.cli.subcommand.Subcommand;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.HdrHistogram.HistogramLogWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code aitta load}: generates load on a running cluster, verifies the values that it reads, and
 * reports latency and CPU time.
 */
@Command(
    name = "load",
    description = {
      "Run a load test and report latency and CPU time.",
      "The test writes all keys, warms up, and then measures until --duration or"
          + " --operations is reached. Every read is verified."
    })
final class LoadCommand extends Subcommand {
  @Mixin private LoadPlan plan;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Write the result to this file, as JSON.")
  private @Nullable Path json;

  @Option(
      names = "--hdr",
      paramLabel = "FILE",
      description =
          "Write the latency histograms to this file as an HdrHistogram log, in nanoseconds.")
  private @Nullable Path hdr;

  @Option(names = "--quiet", description = "Do not print progress every second.")
  private boolean quiet;

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    LoadRun.Result result;
    try {
      result = new LoadRun(plan, quiet ? line -> {} : err::println).run();
    } catch (IllegalArgumentException e) {
      throw usageError(e.getMessage());
    } catch (LoadRun.CannotRunException | IOException e) {
      err.println("aitta: " + e.getMessage());
      return e instanceof IOException ? ExitCodes.UNAVAILABLE : ExitCodes.FAILED;
    }
    LoadReport report = result.report();
    report.table().forEach(out::println);
    write(result);
    return result.isCorrect() && report.operations() > report.failed()
        ? spec.exitCodeOnSuccess()
        : spec.exitCodeOnExecutionException();
  }

  private void write(LoadRun.Result result) throws IOException {
    if (json != null) {
      Files.write(json, List.of(Json.text(result.report())));
    }
    if (hdr != null) {
      try (PrintStream file = new PrintStream(Files.newOutputStream(hdr), false, "UTF-8")) {
        result.statistics().writeLog(new HistogramLogWriter(file));
      }
    }
  }
}
