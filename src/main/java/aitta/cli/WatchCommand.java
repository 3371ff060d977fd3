package aitta.cli;

import static aitta.cli.output.Report.row;

import aitta.api.Json;
import aitta.cli.option.ExitCodes;
import aitta.cli.output.OutputFormat;
import aitta.cli.output.Printer;
import aitta.cli.transfer.Transfers;
import aitta.client.AittaClient;
import aitta.client.Changes;
import aitta.client.FeedEvent;
import aitta.client.Value;
import aitta.client.WatchOptions;
import aitta.client.error.CursorExpiredException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code aitta watch}: tells what changes in a bucket. */
@Command(
    name = "watch",
    description = {
      "Print what changes in a bucket as it happens, one line of JSON per change, as in the API.",
      "Goes on through other nodes where one fails, and may then repeat some changes. Ctrl-C ends"
          + " it."
    })
final class WatchCommand extends ClientVerb {
  /** Time for a change that is being dealt with when the process is asked to end. */
  private static final int LAST_SECONDS = 5;

  @Parameters(paramLabel = "BUCKET", description = "The bucket.")
  private String bucket;

  @Option(names = "--prefix", paramLabel = "KEY", description = "Only keys with this prefix.")
  private String prefix;

  @Option(names = "--values", description = "Show the values, too.")
  private boolean values;

  @Option(
      names = "--exec",
      paramLabel = "COMMAND",
      description =
          "Run this in a shell for each change, one after the other, with the line as its standard"
              + " input, instead of printing it. If it fails, so does the verb.")
  private String command;

  @Option(
      names = "--since",
      paramLabel = "FILE",
      description =
          "Keep the place in this file, behind what is done, and go on there the next time.")
  private Path place;

  @Option(
      names = "--all",
      description = "Begin with every key that there is, unless FILE has a place.")
  private boolean all;

  @Option(names = "--once", description = "End once all is told that has changed by now.")
  private boolean once;

  @Option(
      names = "--part",
      paramLabel = "I/N",
      description = "One of N parts of the bucket, such as 3/32; each needs a FILE of its own.")
  private String part;

  @Mixin private KeyNames names;

  private volatile boolean isAskedToEnd;
  private boolean hasTold;

  /** Else it would not know the other nodes, at which it goes on. */
  @Override
  boolean asksMuch() {
    return true;
  }

  @Override
  int run(AittaClient client) throws IOException {
    WatchOptions options =
        new WatchOptions(names.typed(prefix, this), since(), values, part, !once);
    CountDownLatch isOver = new CountDownLatch(1);
    try (Changes changes = client.changes(legal(bucket), options)) {
      Thread ending = new Thread(() -> end(changes, isOver), "end-watch");
      Runtime.getRuntime().addShutdownHook(ending);
      try {
        return follow(changes);
      } finally {
        forget(ending);
      }
    } catch (CursorExpiredException e) {
      String what = place == null ? "the last cursor" : "the cursor in " + place;
      say("aitta: " + what + " has expired: it is too old, or the data was rolled back since");
      say(
          "Start over with --all and without that file, and drop the keys that are not printed then");
      return ExitCodes.FAILED;
    } finally {
      console().out().flush();
      isOver.countDown();
    }
  }

  private String since() throws IOException {
    if (place != null && Files.exists(place)) {
      return Files.readString(place).strip();
    }
    return all ? "0" : "now";
  }

  /** Ends in order when the process is asked to, as by Ctrl-C: what is begun is done first. */
  private void end(Changes changes, CountDownLatch isOver) {
    isAskedToEnd = true;
    changes.close();
    try {
      isOver.await(LAST_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void forget(Thread ending) {
    try {
      Runtime.getRuntime().removeShutdownHook(ending);
    } catch (IllegalStateException e) {
      return; // it runs already
    }
  }

  private int follow(Changes changes) throws IOException {
    Printer printer = printer(OutputFormat.JSON);
    if (command == null) {
      printer.begin(
          values
              ? List.of("KEY", "SIZE", "MODIFIED", "VALUE")
              : List.of("KEY", "SIZE", "MODIFIED"));
    }
    while (changes.hasNext()) {
      FeedEvent event = changes.next();
      if (event instanceof FeedEvent.Mark mark) {
        if (hasTold) {
          printer.flush();
        }
        keep(mark);
      } else if (command == null) {
        print(printer, (FeedEvent.Change) event);
      } else if (!isDone((FeedEvent.Change) event)) {
        return ExitCodes.FAILED;
      }
      if (console().isClosed()) {
        return ExitCodes.OK; // the reader of the output has gone
      }
    }
    printer.end();
    return ExitCodes.OK;
  }

  private void keep(FeedEvent.Mark mark) throws IOException {
    if (place != null && !console().isClosed()) {
      Transfers.replace(place, (mark.cursor() + "\n").getBytes(StandardCharsets.US_ASCII));
    }
  }

  private void print(Printer printer, FeedEvent.Change change) {
    hasTold = true;
    String key = names.shown(change.key());
    Object size = change.isDeleted() ? "deleted" : change.line().size();
    String modified = change.line().lastModified();
    String value = shown(change.values());
    List<String> row = values ? row(key, size, modified, value) : row(key, size, modified);
    printer.entry(row, change.line());
  }

  private static String shown(List<Value> values) {
    return switch (values.size()) {
      case 0 -> null;
      case 1 -> FieldReports.shown(values.get(0));
      default -> values.size() + " versions";
    };
  }

  /** Has the command deal with a change. */
  private boolean isDone(FeedEvent.Change change) throws IOException {
    Process process =
        new ProcessBuilder("sh", "-c", command)
            .redirectOutput(ProcessBuilder.Redirect.INHERIT)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    give(process, change);
    int code;
    try {
      code = process.waitFor();
    } catch (InterruptedException e) {
      throw new IOException("interrupted while the command ran", e);
    }
    if (code != 0 && !isAskedToEnd) {
      String again = place == null ? "" : "; the same call begins there again";
      say(
          "aitta: the command failed at "
              + names.shown(change.key())
              + " with code "
              + code
              + again);
    }
    return code == 0;
  }

  private static void give(Process process, FeedEvent.Change change) {
    try (OutputStream input = process.getOutputStream()) {
      input.write(Json.bytes(change.line()));
      input.write('\n');
    } catch (IOException e) {
      return; // a command may read as much as it likes
    }
  }
}
