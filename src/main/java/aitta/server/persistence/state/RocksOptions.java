package aitta.server.persistence.state;

import aitta.server.persistence.state.StateStore.Mode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.HistogramType;
import org.rocksdb.HyperClockCache;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstPartitionerFixedPrefixFactory;
import org.rocksdb.Statistics;
import org.rocksdb.StatsLevel;
import org.rocksdb.Status;
import org.rocksdb.TableFileCreationInfo;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns RocksDB's options and the native objects that they refer to. Close this object after closing
 * the database.
 */
final class RocksOptions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RocksOptions.class);
  private static final long MIB = 1L << 20;
  private static final int FILTER_BITS_PER_KEY = 10;
  private static final int TOMBSTONE_WINDOW = 150_000;
  private static final int TOMBSTONES_IN_WINDOW = 100_000;

  private final Deque<AbstractNativeReference> owned = new ArrayDeque<>();
  private final CompletableFuture<RocksDB> opened = new CompletableFuture<>();
  private final Options options;
  private final Statistics statistics;
  private final Cache blockCache;
  private final ColumnFamilyDescriptor heads;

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
    heads =
        new ColumnFamilyDescriptor(
            "heads".getBytes(StandardCharsets.US_ASCII),
            own(new ColumnFamilyOptions())
                .setTableFormatConfig(tables())
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                // A batch adds a few hundred bytes to this family, and many kilobytes to the rows.
                .setWriteBufferSize(options.writeBufferSize() / 16)
                .setMaxWriteBufferNumber(StateSettings.MEMTABLES));
  }

  /** Opens a database, and adds its column families to {@code handles}, with the rows first. */
  RocksDB open(String path, Mode mode, List<ColumnFamilyHandle> handles) throws RocksDBException {
    options
        .setDisableAutoCompactions(mode != Mode.NORMAL)
        .setParanoidChecks(mode != Mode.RESCUE && mode != Mode.EARLIER)
        .setBestEffortsRecovery(mode == Mode.EARLIER);
    heads.getOptions().setDisableAutoCompactions(mode != Mode.NORMAL);
    ColumnFamilyDescriptor rows =
        new ColumnFamilyDescriptor(
            RocksDB.DEFAULT_COLUMN_FAMILY, own(new ColumnFamilyOptions(options)));
    DBOptions shared = own(new DBOptions(options)).setAtomicFlush(true);
    if (mode.isReadOnly()) {
      return RocksDB.openReadOnly(shared, path, List.of(rows), handles);
    } else if (mode == Mode.RESCUE) {
      shared.setListeners(List.of(own(stopOnError())));
    }
    boolean hasHeads =
        Files.exists(Path.of(path, "CURRENT"))
            && RocksDB.listColumnFamilies(options, path).size() > 1;
    RocksDB rocks =
        RocksDB.open(shared, path, hasHeads ? List.of(rows, heads) : List.of(rows), handles);
    opened.complete(rocks);
    return rocks;
  }

  /** Without paranoid checks, RocksDB would retry a failed flush forever, as on a full disk. */
  private AbstractEventListener stopOnError() {
    return new AbstractEventListener(
        AbstractEventListener.EnabledEventCallback.ON_TABLE_FILE_CREATED) {
      @Override
      public void onTableFileCreated(TableFileCreationInfo file) {
        if (file.getStatus().getCode() == Status.Code.IOError) {
          LOG.error(
              "The repair cannot write; check the disk and its free space: {}",
              file.getStatus().getState());
          opened.thenAccept(rocks -> rocks.cancelAllBackgroundWork(false));
        }
      }
    };
  }

  /** Returns the column family for the copy of the {@link TableHeads}. */
  ColumnFamilyDescriptor heads() {
    return heads;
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

  private <T extends AbstractNativeReference> T own(T object) {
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
