package aitta.server.persistence.state;

/**
 * Limits for memory, disk and background work of a node's state. Its memory is native, outside the
 * heap.
 *
 * @param memtableBytes size of all memtables together, which hold rows not yet in files. Too small:
 *     many small flushes, more compaction. Too large: more memory, and longer replay after a crash.
 * @param blockCacheBytes size of the cache for blocks of table files, with their indexes and
 *     filters. Too small: an absent key costs a read from disk.
 * @param maxBackgroundJobs flushes and compactions at once; at least 2, so that a flush need not
 *     wait for a compaction
 * @param maxOpenFiles table files kept open; others are opened on each use
 * @param blobThresholdBytes values of at least this size are stored apart from their rows, so that
 *     compaction skips them
 * @param reserveBytes free disk space below which the disk counts as full. Compaction needs space
 *     to free space: too small, and a full disk cannot be emptied.
 * @param filesPerTable whether each table has files of its own once compacted. On: dropping a table
 *     frees its space at once, and damage to a file affects one table. Off: fewer, larger files;
 *     better above about 1,000 tables per node.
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
  private static final int LEAST_BLOB_BYTES = 256;

  /** Number of memtables. RocksDB writes into one while it flushes the others. */
  static final int MEMTABLES = 4;

  public StateSettings {
    atLeast("memtable-bytes", memtableBytes, MIB);
    atLeast("block-cache-bytes", blockCacheBytes, MIB);
    atLeast("max-background-jobs", maxBackgroundJobs, 2);
    atLeast("max-open-files", maxOpenFiles, 64);
    atLeast("blob-threshold-bytes", blobThresholdBytes, LEAST_BLOB_BYTES);
    atLeast("reserve-bytes", reserveBytes, 0);
  }

  /** Settings for a small machine with a heap of 512 MiB: about 150 MiB of native memory. */
  public static StateSettings defaults() {
    return new StateSettings(64 * MIB, 64 * MIB, 2, 1024, 4096, 512 * MIB, true);
  }

  public StateSettings withMemtableBytes(long bytes) {
    return new StateSettings(
        bytes,
        blockCacheBytes,
        maxBackgroundJobs,
        maxOpenFiles,
        blobThresholdBytes,
        reserveBytes,
        filesPerTable);
  }

  private static void atLeast(String name, long value, long least) {
    if (value < least) {
      throw new IllegalArgumentException(
          "aitta.storage." + name + " = " + value + " is less than " + least);
    }
  }
}
