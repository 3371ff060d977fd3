package aitta.server.support.config;

import java.time.Duration;

/**
 * Settings of the storage engine.
 *
 * @param syncInterval between fsyncs under {@link Durability#PERIODIC}
 * @param memtableBytes writes collected in memory before they go to disk
 * @param blockCacheBytes memory for blocks that were read
 * @param rowCachePercent of the heap, for rows read recently and not written since
 * @param blobThresholdBytes values from this size on are stored beside the sorted files
 * @param diskReserveBytes with less free space, the node accepts no new versions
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
