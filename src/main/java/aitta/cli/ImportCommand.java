package aitta.cli;

import static aitta.cli.output.Report.row;

import aitta.cli.option.ExitCodes;
import aitta.cli.option.ProgressOptions;
import aitta.cli.output.ProgressBar;
import aitta.cli.transfer.Format;
import aitta.cli.transfer.Import;
import aitta.cli.transfer.LeftOut;
import aitta.cli.transfer.Transfers;
import aitta.client.AittaClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code aitta import}: writes a file into a bucket. */
@Command(
    name = "import",
    description = {
      "Write the keys of a file into a bucket. Existing keys are overwritten.",
      "After a break the same command continues, if cluster, bucket and file are the same.",
      "A line of ndjson is {\"key\":\"a%%2Fb\",\"value\":\"base64\"}; contentType, contentEncoding,"
          + " and ttl or expires may follow. Fields are"
          + " {\"key\":\"k\",\"map\":\"f\",\"number\":\"5\"}. In a tar archive that export did not"
          + " write, the names of files are the keys.",
      "csv and tsv are tables of a spreadsheet. Their first line names the columns: key and value,"
          + " or key and others. The other columns become one JSON object in an eventual bucket, and"
          + " the fields of a map in a strong bucket. Any file may be compressed with gzip.",
      "Fields need a strong bucket. In an eventual bucket the import stops at the first field, even with --skip-bad.",
      "The first field of a key in the file replaces all that was under the key. If more than"
          + " 100000 keys have fields, they must be in byte order, as export writes them."
    })
final class ImportCommand extends ClientVerb {
  @Parameters(index = "0", paramLabel = "BUCKET", description = "The bucket.")
  private String bucket;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      description = "Source (default, or -: standard input).")
  private Path file;

  @Option(
      names = "--format",
      paramLabel = "FORM",
      description = "ndjson, tar, csv or tsv (default: by the ending of FILE, else ndjson).")
  private Format format;

  @Option(names = "--verify", description = "Read back and compare all of the file.")
  private boolean verify;

  @Option(names = "--verify-only", description = "Write nothing; only compare.")
  private boolean verifyOnly;

  @Option(
      names = "--skip-bad",
      paramLabel = "FILE",
      description = "Go on after lines that can't be imported, and append them to FILE.")
  private Path bad;

  @Option(names = "--restart", description = "Start over, whatever an earlier run has done.")
  private boolean restart;

  @Option(
      names = "--checkpoint",
      paramLabel = "FILE",
      description = "File that records the progress (default: FILE.checkpoint; none for a pipe).")
  private Path checkpoint;

  @Mixin private ProgressOptions progress;

  @Override
  boolean asksMuch() {
    return true;
  }

  /** Default path of the checkpoint; null beside a pipe, or where nothing can be written. */
  private static Path beside(Path file) {
    Path note = Transfers.beside(file);
    Path folder = note.toAbsolutePath().getParent();
    return Files.isRegularFile(file) && Files.isWritable(folder) ? note : null;
  }

  @Override
  boolean tellsWhoIsAway() {
    return true;
  }

  @Override
  int run(AittaClient client) throws IOException {
    boolean standard = file == null || file.toString().equals("-");
    Format form = format != null ? format : Format.of(standard ? "" : file.toString());
    ProgressBar bar = progress.bar(console(), verifyOnly ? "compare" : "import", "keys");
    Path note = checkpoint != null || standard ? checkpoint : beside(file);
    if (bad != null && !standard && Files.exists(bad) && Files.isSameFile(bad, file)) {
      throw wrong("--skip-bad needs another file than that of the import");
    }
    LeftOut leftOut = new LeftOut(bad);
    Import work = new Import(client, legal(bucket), form, verify, leftOut, bar);
    if (verifyOnly) {
      work.compare(standard ? null : file, console().in());
    } else {
      String refusal = work.from(standard ? null : file, console().in(), note, restart);
      if (refusal != null) {
        throw wrong(refusal);
      }
    }
    boolean verified = verify || verifyOnly;
    if (verified && work.different() > 0) {
      say("aitta: different: " + String.join(" ", work.shown()));
    }
    if (leftOut.count() > 0) {
      String what =
          bad == null ? " entries that are no files" : "; what could be kept is in " + bad;
      say("aitta: left out " + leftOut.count() + what);
    }
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("bucket", bucket);
    document.put("keys", work.items());
    document.put("expired", work.expired());
    document.put("verified", verified);
    document.put("different", work.different());
    document.put("leftOut", leftOut.count());
    printTable(
        List.of("BUCKET", "KEYS", "EXPIRED", "VERIFIED", "DIFFERENT"),
        List.of(
            row(bucket, work.items(), work.expired(), verified ? "yes" : "no", work.different())),
        document);
    return work.different() == 0 ? ExitCodes.OK : ExitCodes.FAILED;
  }
}
