package aitta.cli.transfer;

import aitta.api.BucketSizePage.BucketSize;
import aitta.api.text.KeyText;
import aitta.cli.output.ProgressBar;
import aitta.client.AittaClient;
import aitta.client.Field;
import aitta.client.FieldOptions;
import aitta.client.ListOptions;
import aitta.client.ListOptions.Include;
import aitta.client.ListedKey;
import aitta.client.ReadResult;
import aitta.client.error.AittaException;
import aitta.core.model.Key;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.commons.io.function.IOConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code aitta export}: writes a bucket to a stream, or to a file with a checkpoint from
 * which an interrupted export can resume.
 */
public final class Export {
  private static final long CHECKPOINT_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int BUFFER = 64 * 1024;

  /**
   * The assumed size in bytes of the first page of a map or set. An estimate is needed because key
   * listings report a size only for plain values.
   */
  private static final long FIELDS_BYTES = 64 << 10;

  /**
   * The keys of one batch and their read results. Keys that were deleted after they were listed are
   * included, so that the checkpoint advances past them.
   */
  private record Fetched(List<Key> keys, List<ReadResult> results) {}

  private final AittaClient client;
  private final String bucket;
  private final Format format;
  private final byte @Nullable [] prefix;
  private final boolean isPartial;
  private final ProgressBar bar;
  private @Nullable String cluster;
  private @Nullable Checkpoint done;
  private long items;
  private long lastCheckpointNanos =
      // The initial value lies in the past, so that the first batch writes a checkpoint
      // immediately.
      System.nanoTime() - CHECKPOINT_INTERVAL_NANOS;

  /**
   * Creates an export.
   *
   * @param isPartial whether one replica of each range suffices, instead of a strict quorum
   */
  public Export(
      AittaClient client,
      String bucket,
      Format format,
      byte @Nullable [] prefix,
      boolean isPartial,
      ProgressBar bar) {
    this.client = client;
    this.bucket = bucket;
    this.format = format;
    this.prefix = prefix;
    this.isPartial = isPartial;
    this.bar = bar;
  }

  public long items() {
    return items;
  }

  /** Exports to a stream without closing it. */
  public void to(OutputStream out) throws IOException {
    ItemWriter writer = format.writer(out);
    run(null, writer, last -> {});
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
      items = done.items();
      if (earlier != null) {
        bar.resumeAt(done.items());
      }
      try {
        byte[] after = done.last() == null ? null : KeyText.decode(done.last());
        run(after, writer, last -> recordProgress(checkpointFile, channel, last));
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

  /**
   * Notes the progress and, at most once a second, writes a checkpoint. The file is fsynced first,
   * so a checkpoint never counts items that are not on disk.
   */
  private void recordProgress(Path checkpointFile, FileChannel channel, String last)
      throws IOException {
    done = checkpoint(items, channel.position(), last);
    if (System.nanoTime() - lastCheckpointNanos >= CHECKPOINT_INTERVAL_NANOS) {
      channel.force(true);
      done.write(checkpointFile);
      lastCheckpointNanos = System.nanoTime();
    }
  }

  /**
   * Exports the keys in byte order, with all their versions, fields and metadata.
   *
   * @param after the key after which to start, or null to start at the first key
   * @param written receives the percent-encoded last key of each batch that has been written
   */
  private void run(byte @Nullable [] after, ItemWriter writer, IOConsumer<String> written)
      throws IOException {
    long expected = expected();
    long before = items;
    OrderedPipeline<Key, Fetched> batches =
        new OrderedPipeline<>(
            this::fetch,
            fetched -> {
              write(fetched, writer);
              bar.update(items, items - before, expected - before);
              written.accept(KeyText.encode(fetched.keys().get(fetched.keys().size() - 1).name()));
            });
    ListOptions options = ListOptions.DEFAULT.prefix(prefix).after(after).include(Include.META);
    try (Stream<ListedKey> keys =
        client.buckets().keys(bucket, isPartial ? options : options.strictly())) {
      for (Iterator<ListedKey> listed = keys.iterator(); listed.hasNext(); ) {
        ListedKey next = listed.next();
        batches.add(next.key(), next.size() == null ? FIELDS_BYTES : next.size());
      }
      batches.finish();
    } catch (IOException | RuntimeException e) {
      bar.endLine();
      throw e;
    }
    bar.end(items);
  }

  private CompletionStage<Fetched> fetch(List<Key> keys) {
    return OrderedPipeline.inBackground(() ->
        new Fetched(
            keys, BulkReader.read(client, keys, isPartial ? BulkReader.ANY : BulkReader.STRICT)));
  }

  private void write(Fetched fetched, ItemWriter writer) throws IOException {
    for (int i = 0; i < fetched.keys().size(); i++) {
      if (fetched.results().get(i) instanceof ReadResult.Fields first) {
        write(fetched.keys().get(i), first, writer);
        continue;
      }
      Item item = Item.of(fetched.keys().get(i).name(), fetched.results().get(i));
      if (item != null) { // Null means that the key was deleted after it was listed.
        writer.write(item);
        items++;
      }
    }
    writer.flush();
  }

  /** Writes all fields of a map or set, holding one page of fields in memory at a time. */
  private void write(Key object, ReadResult.@Nullable Fields first, ItemWriter writer)
      throws IOException {
    for (ReadResult.Fields page = first; page != null; page = next(object, page)) {
      for (Field field : page.fields()) {
        writer.write(Item.of(field, page.expires()));
        items++;
      }
    }
  }

  private ReadResult.@Nullable Fields next(Key object, ReadResult.Fields page) {
    return page.next() == null
        ? null
        : client.page(object, FieldOptions.of(page.kind()).after(page));
  }

  /** Returns the estimated number of keys, or 0 if it is unknown. */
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
    return new Checkpoint(
        isPartial ? "partial export" : "export",
        cluster,
        bucket,
        format,
        begin,
        count,
        length,
        last);
  }
}
