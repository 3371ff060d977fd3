package aitta.server.persistence.state;

import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;

/**
 * RocksDB's statistics: current values, and counters since the store was opened.
 *
 * @param stallMicros total time that writes waited for flushes or compactions
 * @param filterHits lookups of absent rows that a Bloom filter resolved without reading data
 * @param skippedEntries tombstones and old versions skipped by scans that have been closed
 * @param level0Files number of files that every read must check; a high number means that
 *     compaction is falling behind
 * @param writesStopped whether RocksDB is currently blocking writes
 * @param backgroundErrors number of failed flushes and compactions
 */
public record StateStatistics(
    long tableBytes,
    long blobBytes,
    long memtableBytes,
    long blockCacheBytes,
    long tableReaderBytes,
    long blobBytesRead,
    long blockCacheHits,
    long blockCacheMisses,
    long filterHits,
    long skippedEntries,
    long flushedBytes,
    long compactionReadBytes,
    long compactionWrittenBytes,
    long pendingCompactionBytes,
    long stallMicros,
    long level0Files,
    long backgroundErrors,
    boolean writesStopped) {

  static StateStatistics read(RocksDB rocks, RocksOptions rocksOptions) throws RocksDBException {
    Statistics counters = rocksOptions.statistics();
    return new StateStatistics(
        rocks.getLongProperty("rocksdb.total-sst-files-size"),
        rocks.getLongProperty("rocksdb.total-blob-file-size"),
        rocks.getLongProperty("rocksdb.cur-size-all-mem-tables"),
        rocksOptions.blockCacheUsedBytes(),
        rocks.getLongProperty("rocksdb.estimate-table-readers-mem"),
        counters.getTickerCount(TickerType.BLOB_DB_BLOB_FILE_BYTES_READ),
        counters.getTickerCount(TickerType.BLOCK_CACHE_HIT),
        counters.getTickerCount(TickerType.BLOCK_CACHE_MISS),
        counters.getTickerCount(TickerType.BLOOM_FILTER_USEFUL),
        counters.getTickerCount(TickerType.NUMBER_ITER_SKIP),
        counters.getTickerCount(TickerType.FLUSH_WRITE_BYTES),
        counters.getTickerCount(TickerType.COMPACT_READ_BYTES),
        counters.getTickerCount(TickerType.COMPACT_WRITE_BYTES),
        rocks.getLongProperty("rocksdb.estimate-pending-compaction-bytes"),
        counters.getTickerCount(TickerType.STALL_MICROS),
        Long.parseLong(rocks.getProperty("rocksdb.num-files-at-level0")),
        rocks.getLongProperty("rocksdb.background-errors"),
        rocks.getLongProperty("rocksdb.is-write-stopped") != 0);
  }
}
