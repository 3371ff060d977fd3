package aitta.cli;

import aitta.api.ClusterReport;
import aitta.api.ProblemType;
import aitta.cli.option.ConnectionOptions;
import aitta.cli.output.Console;
import aitta.cli.output.OutputFormat;
import aitta.cli.output.Printer;
import aitta.cli.output.Report;
import aitta.cli.transfer.TransferException;
import aitta.client.AittaClient;
import aitta.client.error.AittaException;
import aitta.client.error.RefusedException;
import aitta.core.model.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base of all verbs that call a cluster: provides a client and the output format. */
abstract class ClientVerb extends Verb {
  /** Time after which somebody wonders what a verb waits for. */
  private static final Duration PATIENCE = Duration.ofMillis(1_200);

  private final Set<String> told = ConcurrentHashMap.newKeySet(); // nodes that are away

  @Mixin private ConnectionOptions connection;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORM",
      description = "table (for people), json, or raw (for shells): ${COMPLETION-CANDIDATES}.")
  private OutputFormat format;

  /**
   * Runs the verb.
   *
   * @return the exit code
   */
  abstract int run(AittaClient client) throws Exception;

  /** Whether the verb sends so much, or takes so long, that it pays to learn of all nodes first. */
  boolean asksMuch() {
    return false;
  }

  @Override
  public final Integer call() throws Exception {
    AittaClient client;
    try {
      client = connection.open(asksMuch());
    } catch (IllegalArgumentException e) {
      throw wrong(e.getMessage());
    }
    try (client) {
      int code = runOrTellWhoIsAway(client);
      IOException failure = console().failure();
      if (failure != null && !Console.isLeft(failure)) {
        throw failure; // the result did not reach its destination
      }
      return code;
    } finally {
      console().out().flush();
    }
  }

  /** Whether somebody who waits for the verb is told which nodes can't be reached. */
  boolean tellsWhoIsAway() {
    return false;
  }

  private int runOrTellWhoIsAway(AittaClient client) throws Exception {
    AtomicBoolean isOver = new AtomicBoolean();
    if (tellsWhoIsAway()) {
      CompletableFuture.delayedExecutor(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
          .execute(
              () -> {
                if (!isOver.get()) {
                  tellAway(client);
                }
              });
    }
    try {
      return run(client);
    } catch (AittaException | TransferException e) {
      Throwable reason = e instanceof TransferException transfer ? transfer.reason() : e;
      if (reason instanceof RefusedException refused
          && refused.type().filter(ProblemType.QUORUM_NOT_MET::equals).isPresent()) {
        tellAway(client);
      }
      throw e;
    } finally {
      isOver.set(true);
    }
  }

  private void tellAway(AittaClient client) {
    ClusterReport report;
    try {
      report = client.cluster().status();
    } catch (AittaException e) {
      return; // the first failure is told, and says more
    }
    report.nodes().stream()
        .filter(node -> node.status() == ClusterReport.Status.UNREACHABLE)
        .filter(node -> told.add(node.id()))
        .forEach(node -> say(away(node)));
  }

  /** Says that a node can't be reached, and what starts it again if that is known. */
  static String away(ClusterReport.Node node) {
    String start = node.start() == null ? "" : "; this starts it again: " + node.start();
    return "Node " + node.id() + " can't be reached" + start;
  }

  final Printer printer(OutputFormat otherwise) {
    return new Printer(format(otherwise), console().out());
  }

  /** Prints a result: as a table, unless the user wants another form. */
  final void printTable(Report report) {
    printer(OutputFormat.TABLE).print(report);
  }

  final void printTable(List<String> heading, List<List<String>> rows, Object document) {
    printTable(new Report(heading, rows, document));
  }

  final OutputFormat format(OutputFormat otherwise) {
    return format == null ? otherwise : format;
  }

  /** Checks the name of a bucket. */
  final String legal(String bucket) {
    if (!Key.isLegalBucket(bucket)) {
      throw wrong(
          "bucket '"
              + bucket
              + "' must be 1 to 128 characters of A-Z a-z 0-9 . _ - and not start with a dot");
    }
    return bucket;
  }

  final void say(String text) {
    console().err().println(text);
  }
}
