package aitta.server.persistence.state;

import aitta.server.persistence.state.StoreFiles.SortedFile;
import aitta.server.persistence.state.StoreFiles.Span;
import aitta.server.persistence.state.table.TableId;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;

/**
 * The calls into RocksDB that {@link SpaceReclaimer} and {@link DamageIsolation} need. All of them
 * block, and may throw a {@link aitta.server.persistence.state.table.StorageException}. One thread
 * at a time may use this class, but any thread may {@link #cancel}.
 */
final class Compactor {
  interface Call<T> {
    T run() throws RocksDBException;
  }

  private final Path directory;
  private final RocksDB rocks;
  private final Statistics counters;
  private final NativeGuard guard;
  private final StoreErrors errors;
  private final Set<TableId> tables;
  private final CompactRangeOptions options =
      new CompactRangeOptions()
          .setExclusiveManualCompaction(false)
          .setAllowWriteStall(true)
          .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
  private double relocatedShare;

  /**
   * Creates the compactor of an open store.
   *
   * @param tables a live view of the store's tables
   */
  Compactor(
      Path directory,
      RocksDB rocks,
      Statistics counters,
      NativeGuard guard,
      StoreErrors errors,
      Set<TableId> tables) {
    this.directory = directory;
    this.rocks = rocks;
    this.counters = counters;
    this.guard = guard;
    this.errors = errors;
    this.tables = tables;
  }

  StoreFiles files() {
    return new StoreFiles(sortedFiles(true).map(Compactor::describe).toList());
  }

  /** Returns the files of the copy of the {@link TableHeads}, which {@link #files} omits. */
  List<SortedFile> headFiles() {
    return sortedFiles(false).map(Compactor::describe).toList();
  }

  /** Returns the files of level 0, oldest first. */
  List<SortedFile> flushedFiles() {
    return sortedFiles(true)
        .filter(file -> file.level() == 0)
        .sorted(Comparator.comparingLong(LiveFileMetaData::largestSeqno))
        .map(Compactor::describe)
        .toList();
  }

  private Stream<LiveFileMetaData> sortedFiles(boolean ofRows) {
    return call(rocks::getLiveFilesMetaData).stream()
        .filter(file ->
            Arrays.equals(file.columnFamilyName(), RocksDB.DEFAULT_COLUMN_FAMILY) == ofRows);
  }

  private static SortedFile describe(LiveFileMetaData file) {
    return new SortedFile(
        file.fileName(),
        file.level(),
        new Span(file.smallestKey(), file.largestKey()),
        file.size(),
        file.numEntries(),
        file.numDeletions());
  }

  /** Returns the size of each blob file by its number. A lower number means an older file. */
  NavigableMap<Long, Long> blobFiles() {
    NavigableMap<Long, Long> sizes = new TreeMap<>();
    for (String live : liveFiles()) {
      if (live.endsWith(".blob")) {
        String name = live.substring(live.lastIndexOf('/') + 1);
        long number = Long.parseLong(name.substring(0, name.indexOf('.')));
        sizes.put(number, directory.resolve(name).toFile().length());
      }
    }
    return sizes;
  }

  /** Returns the names of the files in use. Any thread may call this. */
  List<String> liveFiles() {
    return call(() -> rocks.getLiveFiles(false)).files;
  }

  long sortedBytes() {
    return call(() -> rocks.getLongProperty("rocksdb.live-sst-files-size"));
  }

  long blobBytes() {
    return call(() -> rocks.getLongProperty("rocksdb.live-blob-file-size"));
  }

  /** Returns the size of the blobs whose last reference a compaction has removed. */
  long blobGarbageBytes() {
    return call(() -> rocks.getLongProperty("rocksdb.live-blob-file-garbage-size"));
  }

  /** Returns the size of the obsolete blob files that open scans keep on disk. */
  long pinnedBlobBytes() {
    long total = call(() -> rocks.getLongProperty("rocksdb.total-blob-file-size"));
    return Math.max(0, total - blobBytes());
  }

  /** Returns a counter of the rows that have been written or deleted. */
  long changes() {
    return call(rocks::getLatestSequenceNumber);
  }

  /** Returns whether a scan is open that began before {@link #changes} had the given value. */
  boolean hasScanBefore(long changes) {
    long oldest = call(() -> rocks.getLongProperty("rocksdb.oldest-snapshot-sequence"));
    return oldest != 0 && oldest < changes;
  }

  /** Returns a counter of the bytes that all compactions have read and written. */
  long compactedBytes() {
    return call(() ->
        counters.getTickerCount(TickerType.COMPACT_READ_BYTES)
            + counters.getTickerCount(TickerType.COMPACT_WRITE_BYTES));
  }

  /**
   * Makes all later compactions copy the live blobs that they come across out of the oldest blob
   * files. RocksDB deletes a blob file once nothing refers to it.
   *
   * @param share the share of the number of blob files, from 0 to 1
   */
  void relocateOldestBlobs(double share) {
    if (share != relocatedShare) {
      // RocksDB applies the option even if a full disk keeps it from recording the option in a
      // file.
      relocatedShare = share;
      run(() ->
          rocks.setOptions(
              MutableColumnFamilyOptions.builder()
                  .setBlobGarbageCollectionAgeCutoff(share)
                  .build()));
    }
  }

  /** Switches automatic compactions on, or switches them off and waits for the running ones. */
  void setAutomatic(boolean isOn) {
    run(() -> {
      rocks.setOptions(
          MutableColumnFamilyOptions.builder().setDisableAutoCompactions(!isOn).build());
      if (!isOn) {
        rocks.pauseBackgroundWork();
        rocks.continueBackgroundWork();
      }
    });
  }

  /** Merges the files that overlap a span into the last level, which drops their garbage. */
  void compact(Span span) {
    run(() ->
        rocks.compactRange(rocks.getDefaultColumnFamily(), span.first(), span.last(), options));
  }

  void run(RocksErrors.Action action) {
    call(() -> {
      action.run();
      return true;
    });
  }

  <T> T call(Call<T> call) {
    long stamp = guard.enter();
    try {
      return call.run();
    } catch (RocksDBException e) {
      throw errors.of(e, "maintaining the storage", tables);
    } finally {
      guard.leave(stamp);
    }
  }

  /** Makes the running {@link #compact} and all later ones fail, so that the store can close. */
  synchronized void cancel() {
    if (options.isOwningHandle()) {
      options.setCanceled(true);
    }
  }

  /** Frees the native memory. The guard must be closed. */
  synchronized void free() {
    options.close();
  }
}
