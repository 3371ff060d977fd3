package aitta.server.persistence.state;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.CompressionType;
import org.rocksdb.HistogramType;
import org.rocksdb.HyperClockCache;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.RocksObject;
import org.rocksdb.SstPartitionerFixedPrefixFactory;
import org.rocksdb.Statistics;
import org.rocksdb.StatsLevel;
import org.rocksdb.TablePropertiesCollectorFactory;

/**
 * Owns RocksDB's options and the native objects that they refer to. Close this object after closing
 * the database.
 */
final class RocksOptions implements AutoCloseable {
  private static final long MIB = 1L << 20;
  private static final int FILTER_BITS_PER_KEY = 10;
  private static final int TOMBSTONE_WINDOW = 150_000;
  private static final int TOMBSTONES_IN_WINDOW = 100_000;

  private final Deque<RocksObject> owned = new ArrayDeque<>();
  private final Options options;
  private final Statistics statistics;
  private final Cache blockCache;

  RocksOptions(StateSettings settings) {
    // Collect only counters, because histograms would read the clock twice per get.
    statistics = own(new Statistics(EnumSet.allOf(HistogramType.class)));
    statistics.setStatsLevel(StatsLevel.EXCEPT_DETAILED_TIMERS);
    blockCache = own(new HyperClockCache(settings.blockCacheBytes(), 0, -1, false));
    options = own(new Options());
    options.setCreateIfMissing(true).setStatistics(statistics).setTableFormatConfig(tables());
    files(settings);
    writing(settings);
    blobs(settings);
    tombstones();
    checking();
    logging();
  }

  Options options() {
    return options;
  }

  Statistics statistics() {
    return statistics;
  }

  long blockCacheUsedBytes() {
    return blockCache.getUsage();
  }

  /**
   * Keeps partitioned indexes and filters in the block cache, so that memory stays bounded
   * regardless of the data size. Only their top level is pinned, which takes about 10 bytes per
   * 1,000 rows.
   */
  private BlockBasedTableConfig tables() {
    return new BlockBasedTableConfig()
        .setBlockCache(blockCache)
        .setBlockSize(8 << 10)
        .setCacheIndexAndFilterBlocks(true)
        .setCacheIndexAndFilterBlocksWithHighPriority(true)
        .setPinTopLevelIndexAndFilter(true)
        // Every read that misses the memtables checks all files of level 0.
        .setPinL0FilterAndIndexBlocksInCache(true)
        .setIndexType(IndexType.kTwoLevelIndexSearch)
        .setPartitionFilters(true)
        .setMetadataBlockSize(4 << 10)
        .setFilterPolicy(own(new BloomFilter(FILTER_BITS_PER_KEY)))
        .setOptimizeFiltersForMemory(true);
  }

  private void files(StateSettings settings) {
    options
        .setMaxOpenFiles(settings.maxOpenFiles())
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setTargetFileSizeBase(64 * MIB)
        // The output of a compaction must fit into the reserve of a full disk.
        .setMaxCompactionBytes(Math.max(128 * MIB, settings.reserveBytes() / 2))
        .setMaxBackgroundJobs(settings.maxBackgroundJobs())
        // Sync files incrementally, so that a large file does not delay the journal's fsync.
        .setBytesPerSync(MIB);
    if (settings.filesPerTable()) {
      options.setSstPartitionerFactory(
          own(new SstPartitionerFixedPrefixFactory(RowKeys.TABLE_BYTES)));
    }
  }

  private void writing(StateSettings settings) {
    options
        .setWriteBufferSize(settings.memtableBytes() / StateSettings.MEMTABLES)
        .setMaxWriteBufferNumber(StateSettings.MEMTABLES)
        .setMemtablePrefixBloomSizeRatio(0.02)
        .setMemtableWholeKeyFiltering(true)
        // There is no write-ahead log to recycle, and StateStore flushes before it closes.
        .setRecycleLogFileNum(0)
        .setAvoidFlushDuringShutdown(true);
  }

  private void blobs(StateSettings settings) {
    options
        .setEnableBlobFiles(true)
        .setMinBlobSize(settings.blobThresholdBytes())
        .setBlobFileSize(64 * MIB)
        .setBlobCompressionType(CompressionType.LZ4_COMPRESSION)
        .setEnableBlobGarbageCollection(true)
        // SpaceReclaimer raises the cutoff when there is garbage to collect.
        .setBlobGarbageCollectionAgeCutoff(0)
        // Compact only for the sake of the oldest blob files once they are 80 % garbage. At 50 %,
        // overwrites made RocksDB move five times as many live values.
        .setBlobGarbageCollectionForceThreshold(0.8);
  }

  /**
   * Configures RocksDB to compact files that contain a long, dense run of tombstones, as happens
   * after a mass delete. The threshold is higher than the number of tombstones that ordinary writes
   * leave in one memtable, because compacting after every flush would multiply the write
   * amplification.
   */
  private void tombstones() {
    options.setTablePropertiesCollectorFactory(
        List.of(
            own(
                TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                    TOMBSTONE_WINDOW, TOMBSTONES_IN_WINDOW, 0))));
  }

  private void checking() {
    options
        .setParanoidChecks(true)
        .setForceConsistencyChecks(true)
        // RocksDB reads each new file back before it deletes the old ones.
        .setParanoidFileChecks(true);
  }

  private void logging() {
    options
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(4 * MIB)
        .setKeepLogFileNum(4)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
  }

  private <T extends RocksObject> T own(T object) {
    owned.push(object);
    return object;
  }

  @Override
  public void close() {
    while (!owned.isEmpty()) {
      owned.pop().close();
    }
  }
}
