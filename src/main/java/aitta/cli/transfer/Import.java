package aitta.cli.transfer;

import aitta.api.KeyText;
import aitta.cli.output.ProgressBar;
import aitta.client.AittaClient;
import aitta.client.ReadResult;
import aitta.core.model.Key;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.Checksum;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import org.apache.commons.io.input.BoundedInputStream;

/** Imports a file or a stream into a bucket, with a checkpoint. */
public final class Import {
  /** Time between two checkpoints. A repeated command repeats at most as much work. */
  private static final Duration NOTED_EVERY = Duration.ofSeconds(1);

  private static final int BUFFER = 64 * 1024;
  private static final byte[] GZIP = {0x1f, (byte) 0x8b};

  private final AittaClient client;
  private final String bucket;
  private final Format format;
  private final boolean verifies;
  private final Comparison comparison;
  private final LeftOut leftOut;
  private final ProgressBar bar;
  private final long noteNanos;
  private final Checksum sum = new CRC32();
  private String cluster;
  private long items;
  private long expired;
  private long notedAt = System.nanoTime();

  /**
   * @param verifies whether all values are read back and compared
   */
  public Import(
      AittaClient client,
      String bucket,
      Format format,
      boolean verifies,
      LeftOut leftOut,
      ProgressBar bar) {
    this(client, bucket, format, verifies, leftOut, bar, NOTED_EVERY);
  }

  Import(
      AittaClient client,
      String bucket,
      Format format,
      boolean verifies,
      LeftOut leftOut,
      ProgressBar bar,
      Duration notedEvery) {
    this.client = client;
    this.bucket = bucket;
    this.format = format;
    this.verifies = verifies;
    this.comparison = new Comparison(client, bucket);
    this.leftOut = leftOut;
    this.bar = bar;
    this.noteNanos = notedEvery.toNanos();
  }

  public long items() {
    return items;
  }

  public long expired() {
    return expired;
  }

  public long different() {
    return comparison.different();
  }

  /** The first keys that differ. */
  public List<String> shown() {
    return comparison.shown();
  }

  /** Compares a file with the cluster without writing. */
  public void compare(Path file, InputStream standard) throws IOException {
    through(
        file,
        standard,
        (reader, watcher) -> {
          comparison.run(reader, watcher);
          return null;
        });
  }

  /**
   * Imports items.
   *
   * @param file null for standard input
   * @param note path of the checkpoint; null for none
   * @param restart ignores an earlier run
   * @return null, or the reason why the import did not begin
   */
  public String from(Path file, InputStream standard, Path note, boolean restart)
      throws IOException {
    cluster = note == null ? null : client.cluster().ring().id();
    Checkpoint found = restart || note == null ? null : Checkpoint.read(note);
    if (found != null && !found.isOf(checkpoint(null))) {
      return note + " is of another import; --restart starts over";
    }
    Checkpoint earlier = found == null || isGone(found.last()) ? null : found;
    String refusal =
        through(
            file,
            standard,
            (reader, watcher) -> {
              Importer importer =
                  new Importer(
                      client,
                      bucket,
                      format,
                      verifies ? comparison : null,
                      leftOut,
                      finished -> {
                        watcher.done(finished);
                        write(note, finished);
                      });
              if (earlier != null && !isSame(earlier, reader, importer, watcher)) {
                return "what " + note + " is of has changed; --restart starts over";
              }
              importer.run(reader);
              expired = importer.expired();
              return null;
            });
    if (note != null && refusal == null) {
      Files.deleteIfExists(note);
    }
    return refusal;
  }

  /** Whether a key of the earlier run is no longer there, as in a bucket emptied since. */
  private boolean isGone(String key) {
    return client.get(new Key(bucket, KeyText.decode(key))) instanceof ReadResult.Missing;
  }

  /** Reads, and compares if requested, what an earlier run has imported. */
  private boolean isSame(
      Checkpoint earlier, ItemReader reader, Importer importer, Importer.Watcher watcher)
      throws IOException {
    bar.startAt(earlier.items());
    long[] left = {earlier.items()};
    ItemReader before =
        () -> {
          Item item = left[0]-- > 0 ? reader.read() : null;
          if (item != null) {
            importer.passOver(item);
          }
          return item;
        };
    if (verifies) {
      comparison.run(before, watcher);
    } else {
      for (Item item = before.read(); item != null; item = before.read()) {
        watcher.done(List.of(item));
      }
    }
    return items == earlier.items() && sum.getValue() == earlier.position();
  }

  private interface Work {
    /** Handles all items; returns null, or the reason why it did not begin. */
    String run(ItemReader reader, Importer.Watcher watcher) throws IOException;
  }

  private String through(Path file, InputStream standard, Work work) throws IOException {
    long total = file == null ? 0 : Files.size(file);
    try (BoundedInputStream in =
        BoundedInputStream.builder()
            .setInputStream(file == null ? standard : Files.newInputStream(file))
            .get()) {
      String refusal =
          work.run(
              format.reader(
                  unpacked(in), leftOut, () -> client.buckets().properties(bucket).isStrong()),
              finished -> {
                items += finished.size();
                finished.forEach(item -> item.addTo(sum));
                bar.at(items, in.getCount(), total);
              });
      if (refusal == null) {
        bar.end(items);
      }
      return refusal;
    } catch (IOException | RuntimeException e) {
      bar.breakOff();
      throw e;
    }
  }

  /** Unpacks what gzip has packed. */
  private static InputStream unpacked(InputStream in) throws IOException {
    BufferedInputStream bytes = new BufferedInputStream(in, BUFFER);
    bytes.mark(GZIP.length);
    boolean isPacked = Arrays.equals(bytes.readNBytes(GZIP.length), GZIP);
    bytes.reset();
    return isPacked
        ? GzipCompressorInputStream.builder()
            .setInputStream(bytes)
            .setDecompressConcatenated(true)
            .get()
        : bytes;
  }

  private void write(Path note, List<Item> finished) throws IOException {
    if (note != null && System.nanoTime() - notedAt >= noteNanos) {
      checkpoint(KeyText.encode(finished.get(finished.size() - 1).key())).write(note);
      notedAt = System.nanoTime();
    }
  }

  private Checkpoint checkpoint(String last) {
    return new Checkpoint("import", cluster, bucket, format, null, items, sum.getValue(), last);
  }
}
