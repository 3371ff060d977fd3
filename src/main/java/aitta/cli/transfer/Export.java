package aitta.cli.transfer;

import aitta.api.BucketSizePage.BucketSize;
import aitta.api.text.KeyText;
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
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code aitta export}: writes a bucket to a stream, or to a file with a checkpoint from
 * which an interrupted export can resume.
 */
public final class Export {
  private static final long CHECKPOINT_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int BUFFER = 64 * 1024;

  private final AittaClient client;
  private final String bucket;
  private final Format format;
  private final byte @Nullable [] prefix;
  private final ProgressBar bar;
  private @Nullable String cluster;
  private @Nullable Checkpoint done;
  private long expected; // The estimated number of keys, or 0 if unknown.
  private long before; // The number of items that earlier runs exported.
  private long items;
  private long lastCheckpointNanos =
      // The initial value lies in the past, so that the first batch writes a checkpoint
      // immediately.
      System.nanoTime() - CHECKPOINT_INTERVAL_NANOS;

  /** Creates an export. */
  public Export(
      AittaClient client, String bucket, Format format, byte @Nullable [] prefix, ProgressBar bar) {
    this.client = client;
    this.bucket = bucket;
    this.format = format;
    this.prefix = prefix;
    this.bar = bar;
  }

  public long items() {
    return items;
  }

  /** Exports to a stream without closing it. */
  public void to(OutputStream out) throws IOException {
    ItemWriter writer = format.writer(out);
    Exporter exporter = new Exporter(client, bucket, (count, last) -> showProgress(count));
    run(exporter, null, writer);
    writer.finish();
  }

  /**
   * Exports to a file, resuming an interrupted run if there is a checkpoint.
   *
   * @param checkpointFile the path of the checkpoint
   * @param restart whether to ignore an existing checkpoint and overwrite the file
   * @return null on success, or the reason why the export did not start
   */
  public @Nullable String to(Path file, Path checkpointFile, boolean restart) throws IOException {
    Path folder = file.toAbsolutePath().getParent();
    if (folder != null && !Files.isDirectory(folder)) {
      return "there is no folder " + folder + "; create it first";
    }
    if (Transfers.isSameFile(file, checkpointFile)) {
      return "FILE and --checkpoint must name different files";
    }
    cluster = client.cluster().ring().id();
    Checkpoint fresh = checkpoint(0, 0, null);
    Checkpoint earlier = restart ? null : Checkpoint.read(checkpointFile);
    if (earlier == null && !restart && Files.exists(file)) {
      return file + " exists already; --restart overwrites it";
    }
    if (earlier != null
        && (!earlier.isSameTransfer(fresh)
            || !Files.exists(file)
            || Files.size(file) < earlier.position())) {
      return checkpointFile
          + " belongs to another export, or the output file has changed; --restart starts over";
    }
    long length = earlier == null ? 0 : earlier.position();
    done = earlier == null ? fresh : earlier;
    done.write(checkpointFile);
    try (FileChannel channel =
            FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER)) {
      channel.truncate(length).position(length);
      ItemWriter writer = format.writer(out);
      Exporter exporter =
          new Exporter(
              client,
              bucket,
              (count, last) -> recordProgress(checkpointFile, channel, count, last));
      exporter.startAt(done.items());
      if (earlier != null) {
        bar.resumeAt(done.items());
      }
      before = done.items();
      try {
        run(exporter, done.last() == null ? null : KeyText.decode(done.last()), writer);
      } catch (IOException | RuntimeException e) {
        channel.force(true);
        done.write(checkpointFile);
        throw e;
      }
      writer.finish();
      channel.force(true);
    }
    Files.deleteIfExists(checkpointFile);
    return null;
  }

  private void showProgress(long count) {
    items = count;
    bar.update(count, count - before, expected - before);
  }

  /**
   * Reports progress and, at most once a second, writes a checkpoint. The file is fsynced first, so
   * a checkpoint never counts items that are not on disk.
   */
  private void recordProgress(Path checkpointFile, FileChannel channel, long count, String last)
      throws IOException {
    showProgress(count);
    done = checkpoint(count, channel.position(), last);
    if (System.nanoTime() - lastCheckpointNanos >= CHECKPOINT_INTERVAL_NANOS) {
      channel.force(true);
      done.write(checkpointFile);
      lastCheckpointNanos = System.nanoTime();
    }
  }

  private void run(Exporter exporter, byte @Nullable [] after, ItemWriter writer)
      throws IOException {
    expected = expected();
    try {
      exporter.run(prefix, after, writer);
    } catch (IOException | RuntimeException e) {
      bar.endLine();
      throw e;
    }
    items = exporter.items();
    bar.end(items);
  }

  private long expected() {
    try (Stream<BucketSize> sizes = client.buckets().sizes(bucket)) {
      return sizes
          .limit(1) // Buckets are listed by name prefix, so this bucket comes first if it exists.
          .filter(size -> prefix == null && size.bucket().equals(bucket))
          .mapToLong(BucketSize::keys)
          .sum();
    } catch (AittaException e) {
      return 0; // The estimate is only for the progress bar.
    }
  }

  private Checkpoint checkpoint(long count, long length, @Nullable String last) {
    String begin = prefix == null ? null : KeyText.encode(prefix);
    return new Checkpoint("export", cluster, bucket, format, begin, count, length, last);
  }
}
