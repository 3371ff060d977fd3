package aitta.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cli.CommandLineRun;
import aitta.cli.output.ProgressBar;
import aitta.cli.transfer.Format;
import aitta.cli.transfer.Import;
import aitta.cli.transfer.SkippedRecords;
import aitta.cli.transfer.TransferException;
import aitta.client.AittaClient;
import aitta.client.error.AittaException;
import aitta.testing.TestClients;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/**
 * Imports each input into a node. The first byte selects the format (bits 0 and 1), an eventual
 * bucket (bit 2), and {@code --skip-bad} (bit 3).
 */
class ImportFuzzTest extends FuzzTest {
  private static final int TAR_BLOCK = 512;
  private static final int TAR_CHECKSUM = 148;
  private static final int TAR_MAGIC = 257;

  private NodeUnderTest node;
  private AittaClient client;
  private Path skipped;

  @Override
  protected void open(Path directory) throws IOException {
    node = new NodeUnderTest(directory);
    client = TestClients.of(node.node.url());
    skipped = directory.resolve("skipped");
  }

  @Override
  protected List<String> seeds() throws IOException {
    String table = "key,value\r\na,\"1\"\"\"\n";
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(bytes(table));
    }
    List<String> seeds =
        new ArrayList<>(
            List.of(
                "\0{\"key\":\"a\",\"value\":\"\",\"ttl\":\"1d\",\"contentEncoding\":\"gzip\"}",
                "\10[{\"key\":\"a\",\"number\":\"1.5\",\"expires\":\"2100-01-01T00:00:00Z\"}]",
                "\4" + export("barn", "", "ndjson"),
                "\5" + export("barn", "r", "tar"),
                "\1" + export("redis-0", "m", "tar"),
                "\2" + table,
                "\2" + text(packed.toByteArray()),
                "\16\u00ef\u00bb\u00bfkey;a;b\nk;1;x\n",
                "\3key\ta\tb\nk\t1\t\n"));
    for (String key : List.of("map", "set", "ranking", "list", "stream")) {
      seeds.add("\0" + export("redis-0", key, "ndjson"));
    }
    return seeds;
  }

  private String export(String bucket, String prefix, String format) {
    CommandLineRun aitta = new CommandLineRun(node.node.url());
    assertThat(aitta.run("export", bucket, "--format", format, "--prefix", prefix)).isZero();
    return text(aitta.bytes());
  }

  @Override
  protected List<String> words() {
    return List.of("null", "[]", "\\ud800", "+1000000000-12-31T23:59:59Z", "GNU.sparse.size=");
  }

  @Override
  protected boolean run(byte[] input) throws IOException {
    if (input.length == 0) {
      return false;
    }
    Format format = Format.values()[input[0] & 3];
    byte[] file = Arrays.copyOfRange(input, 1, input.length);
    if (format == Format.TAR) {
      correctChecksums(file);
    }
    String bucket = (input[0] & 4) == 0 ? "redis-1" : "imported";
    Files.deleteIfExists(skipped);
    SkippedRecords bad = new SkippedRecords((input[0] & 8) == 0 ? null : skipped);
    PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
    ProgressBar bar = new ProgressBar(nowhere, ProgressBar.Style.NONE, "", "", System::nanoTime);
    try {
      new Import(client, bucket, format, true, bad, bar)
          .from(null, new ByteArrayInputStream(file), null, false);
      return true;
    } catch (IOException | TransferException | AittaException e) {
      return false; // The command line explains these failures.
    }
  }

  private static void correctChecksums(byte[] archive) {
    for (int at = 0; at + TAR_BLOCK <= archive.length; at += TAR_BLOCK) {
      if (archive[at + TAR_MAGIC] == 'u') {
        Arrays.fill(archive, at + TAR_CHECKSUM, at + TAR_CHECKSUM + 8, (byte) ' ');
        long sum = 0;
        for (int i = at; i < at + TAR_BLOCK; i++) {
          sum += archive[i] & 0xff;
        }
        System.arraycopy(bytes("%06o\0".formatted(sum)), 0, archive, at + TAR_CHECKSUM, 7);
      }
    }
  }

  @Override
  protected void close() throws IOException {
    client.close();
    node.close();
  }
}
