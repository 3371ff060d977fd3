package aitta.server.support.config;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Settings for the storage engine.
 *
 * @param syncInterval the time between fsyncs with {@link Durability#PERIODIC}
 * @param blobThresholdBytes values of at least this size are stored in blob files instead of SST
 *     files
 * @param diskReserveBytes the free disk space below which the node rejects new versions
 * @param raftLogBytes the disk space for Raft entries that some owner lacks; empty for {@code auto}
 * @param scrubInterval the time between the starts of two passes of the scrub
 */
public record StorageSettings(
    Durability durability,
    Duration syncInterval,
    int blobThresholdBytes,
    long diskReserveBytes,
    OptionalLong raftLogBytes,
    Duration scrubInterval,
    long scrubBytesPerSecond) {
  private static final String RAFT_LOG_SIZE = "aitta.storage.raft-log-size";
  private static final long LARGEST_AUTO_RAFT_LOG = 8L << 30;

  static StorageSettings read(SettingReader reader) {
    return new StorageSettings(
        reader.choice("aitta.storage.durability", List.of(Durability.values())),
        reader.duration("aitta.storage.sync-interval", "10ms", "10s"),
        reader.smallSize("aitta.storage.blob-threshold", "256B", "16MiB"),
        reader.size("aitta.storage.disk-reserve", "1MiB", "1TiB"),
        reader.isAuto(RAFT_LOG_SIZE)
            ? OptionalLong.empty()
            : OptionalLong.of(reader.size(RAFT_LOG_SIZE, "1MiB", "1TiB")),
        reader.duration("aitta.storage.scrub-interval", "1h", "365d"),
        reader.size("aitta.storage.scrub-rate", "64KiB", "10GiB"));
  }

  /** Returns the disk space for Raft entries on a volume of this size. */
  public long raftLogBytesOn(long volumeBytes) {
    return raftLogBytes.orElse(Math.min(volumeBytes / 10, LARGEST_AUTO_RAFT_LOG));
  }
}
