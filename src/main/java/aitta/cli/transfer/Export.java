package aitta.cli.transfer;

import aitta.api.BucketSizePage.BucketSize;
import aitta.api.KeyText;
import aitta.cli.output.ProgressBar;
import aitta.client.AittaClient;
import aitta.client.error.AittaException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.stream.Stream;

/** Exports a bucket to a file with a checkpoint, or to a stream. */
public final class Export {
  private static final long NOTE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int BUFFER = 64 * 1024;

  private final AittaClient client;
  private final String bucket;
  private final Format format;
  private final byte[] prefix;
  private final ProgressBar bar;
  private String cluster;
  private Checkpoint done;
  private long expected; // number of keys, about; 0 if unknown
  private long before; // number of items of earlier runs
  private long items;
  private long notedAt =
      System.nanoTime() - NOTE_NANOS; // the first batch writes a checkpoint at once

  /**
   * @param prefix null for all keys
   */
  public Export(AittaClient client, String bucket, Format format, byte[] prefix, ProgressBar bar) {
    this.client = client;
    this.bucket = bucket;
    this.format = format;
    this.prefix = prefix;
    this.bar = bar;
  }

  public long items() {
    return items;
  }

  /** Exports to a stream, which stays open. */
  public void to(OutputStream out) throws IOException {
    ItemWriter writer = format.writer(out);
    Exporter exporter = new Exporter(client, bucket, (count, last) -> tell(count));
    run(exporter, null, writer);
    writer.finish();
  }

  /**
   * Exports to a file, continuing an earlier run.
   *
   * @param note path of the checkpoint
   * @param restart ignores an earlier run
   * @return null, or the reason why the export did not begin
   */
  public String to(Path file, Path note, boolean restart) throws IOException {
    Path folder = file.toAbsolutePath().getParent();
    if (folder != null && !Files.isDirectory(folder)) {
      return "there is no folder " + folder;
    }
    cluster = client.cluster().ring().id();
    Checkpoint fresh = checkpoint(0, 0, null);
    Checkpoint earlier = restart ? null : Checkpoint.read(note);
    if (earlier == null && !restart && Files.exists(file)) {
      return file + " exists already; --restart overwrites it";
    }
    if (earlier != null
        && (!earlier.isOf(fresh) || !Files.exists(file) || Files.size(file) < earlier.position())) {
      return note + " is of another export, or its file has changed; --restart starts over";
    }
    long length = earlier == null ? 0 : earlier.position();
    done = earlier == null ? fresh : earlier;
    done.write(note);
    try (FileChannel channel =
            FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER)) {
      channel.truncate(length).position(length);
      ItemWriter writer = format.writer(out);
      Exporter exporter =
          new Exporter(client, bucket, (count, last) -> note(note, channel, count, last));
      exporter.startAt(done.items());
      if (earlier != null) {
        bar.startAt(done.items());
      }
      before = done.items();
      try {
        run(exporter, done.last() == null ? null : KeyText.decode(done.last()), writer);
      } catch (IOException | RuntimeException e) {
        channel.force(true);
        done.write(note);
        throw e;
      }
      writer.finish();
      channel.force(true);
    }
    Files.deleteIfExists(note);
    return null;
  }

  private void tell(long count) {
    items = count;
    bar.at(count, count - before, expected - before);
  }

  /** Writes a checkpoint once the items that it counts are on disk. */
  private void note(Path note, FileChannel channel, long count, String last) throws IOException {
    tell(count);
    done = checkpoint(count, channel.position(), last);
    if (System.nanoTime() - notedAt >= NOTE_NANOS) {
      channel.force(true);
      done.write(note);
      notedAt = System.nanoTime();
    }
  }

  private void run(Exporter exporter, byte[] after, ItemWriter writer) throws IOException {
    expected = expected();
    try {
      exporter.run(prefix, after, writer);
    } catch (IOException | RuntimeException e) {
      bar.breakOff();
      throw e;
    }
    items = exporter.items();
    bar.end(items);
  }

  private long expected() {
    try (Stream<BucketSize> sizes = client.buckets().sizes(bucket)) {
      return sizes
          .limit(1) // those of buckets with longer names follow
          .filter(size -> prefix == null && size.bucket().equals(bucket))
          .mapToLong(BucketSize::keys)
          .sum();
    } catch (AittaException e) {
      return 0; // it only makes the display better
    }
  }

  private Checkpoint checkpoint(long count, long length, String last) {
    String begin = prefix == null ? null : KeyText.encode(prefix);
    return new Checkpoint("export", cluster, bucket, format, begin, count, length, last);
  }
}
