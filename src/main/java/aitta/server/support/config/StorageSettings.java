package aitta.server.support.config;

import java.time.Duration;

/**
 * Settings for the storage engine.
 *
 * @param syncInterval the time between fsyncs with {@link Durability#PERIODIC}
 * @param blobThresholdBytes values of at least this size are stored in blob files instead of SST
 *     files
 * @param diskReserveBytes the free disk space below which the node rejects new versions
 */
public record StorageSettings(
    Durability durability, Duration syncInterval, int blobThresholdBytes, long diskReserveBytes) {

  static StorageSettings read(SettingReader reader) {
    return new StorageSettings(
        reader.choice("aitta.storage.durability", Durability.class),
        reader.duration("aitta.storage.sync-interval", "10ms", "10s"),
        reader.smallSize("aitta.storage.blob-threshold", "256B", "16MiB"),
        reader.size("aitta.storage.disk-reserve", "1MiB", "1TiB"));
  }
}
