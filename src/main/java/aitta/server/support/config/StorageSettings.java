package aitta.server.support.config;

import java.time.Duration;

/**
 * Settings for the storage engine.
 *
 * @param syncInterval the time between fsyncs with {@link Durability#PERIODIC}
 * @param memtableBytes the amount of writes that RocksDB buffers in memory before it flushes them
 * @param blockCacheBytes the size of RocksDB's block cache
 * @param rowCachePercent the percentage of the heap used to cache recently read rows
 * @param blobThresholdBytes values of at least this size are stored in blob files instead of SST
 *     files
 * @param diskReserveBytes the free disk space below which the node rejects new versions
 */
public record StorageSettings(
    Durability durability,
    Duration syncInterval,
    long memtableBytes,
    long blockCacheBytes,
    int rowCachePercent,
    int blobThresholdBytes,
    long diskReserveBytes) {

  static StorageSettings read(SettingReader reader) {
    return new StorageSettings(
        reader.choice("aitta.storage.durability", Durability.class),
        reader.duration("aitta.storage.sync-interval", "10ms", "10s"),
        reader.size("aitta.storage.memtable-size", "1MiB", "1GiB"),
        reader.size("aitta.storage.block-cache-size", "1MiB", "1TiB"),
        reader.integer("aitta.storage.row-cache-percent", 0, 50),
        reader.smallSize("aitta.storage.blob-threshold", "256B", "16MiB"),
        reader.size("aitta.storage.disk-reserve", "1MiB", "1TiB"));
  }
}
