package aitta.server.persistence.state;

/**
 * The memory, disk and background-work limits of a node's RocksDB store. All of this memory is
 * off-heap.
 *
 * @param memtableBytes total size of all memtables, which hold the rows that are not yet flushed. A
 *     small value causes many small flushes and more compaction; a large value lengthens the replay
 *     after a crash.
 * @param blockCacheBytes size of the cache for data, index and filter blocks. If it is too small,
 *     even a lookup of an absent key reads from disk.
 * @param maxBackgroundJobs maximum number of concurrent flushes and compactions; at least 2, so
 *     that a flush need not wait for a compaction
 * @param maxOpenFiles number of SST and blob files kept open; others are opened on each use
 * @param blobThresholdBytes values of at least this size are stored in blob files, so that
 *     compaction does not copy them
 * @param reserveBytes free disk space below which the disk counts as full. Compaction needs
 *     temporary space, so a full disk cannot be freed if the reserve is too small.
 * @param filesPerTable whether compaction gives each table its own files. If true, dropping a table
 *     frees its space immediately, and a corrupt file affects only one table. If false, there are
 *     fewer and larger files, which is better above about 1,000 tables per node.
 */
public record StateSettings(
    long memtableBytes,
    long blockCacheBytes,
    int maxBackgroundJobs,
    int maxOpenFiles,
    int blobThresholdBytes,
    long reserveBytes,
    boolean filesPerTable) {
  private static final long MIB = 1L << 20;
  private static final int MIN_BLOB_BYTES = 256;
  private static final long CACHE_BYTES_PER_OPEN_FILE = 16 << 10;

  /** Number of memtables. RocksDB writes into one while it flushes the others. */
  static final int MEMTABLES = 4;

  public StateSettings {
    atLeast("memtable-bytes", memtableBytes, MIB);
    atLeast("block-cache-bytes", blockCacheBytes, MIB);
    atLeast("max-background-jobs", maxBackgroundJobs, 2);
    atLeast("max-open-files", maxOpenFiles, 64);
    atLeast("blob-threshold-bytes", blobThresholdBytes, MIN_BLOB_BYTES);
    atLeast("reserve-bytes", reserveBytes, 0);
  }

  /** Returns fixed settings for tools and tests. A node derives its sizes from its memory. */
  public static StateSettings defaults() {
    return new StateSettings(64 * MIB, 64 * MIB, 2, 1024, 4096, 512 * MIB, true);
  }

  /**
   * Returns how many files a node keeps open, given their share of the file descriptors. Each open
   * file also takes native memory, so the number grows with the block cache: a cache of 192 MiB
   * allows about 12,000 files.
   */
  public static int openFilesFor(long fileDescriptors, long blockCacheBytes) {
    long byMemory = Math.max(1024, blockCacheBytes / CACHE_BYTES_PER_OPEN_FILE);
    return (int) Math.max(64, Math.min(fileDescriptors, byMemory));
  }

  private static void atLeast(String name, long value, long least) {
    if (value < least) {
      throw new IllegalArgumentException(
          "aitta.storage." + name + " = " + value + " must be at least " + least);
    }
  }
}
