package aitta.server.persistence.journal.segment;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;

/**
 * Settings of the plugin. {@code reference.conf} explains each one.
 *
 * @param segmentBytes size of a segment file, a multiple of 8
 * @param spareSegments most files kept for later segments
 * @param periodicInterval time between two fsyncs with periodic durability; null for sync
 * @param maxQueuedBytes most bytes of events waiting for the writer
 * @param replayWindowBytes bytes sent to a recovering actor before it must confirm that it keeps up
 */
public record JournalPluginSettings(
    Path dir,
    int segmentBytes,
    int spareSegments,
    Duration periodicInterval,
    int maxQueuedWrites,
    long maxQueuedBytes,
    int replayWindowBytes,
    Duration replayTimeout) {

  static final int MIN_SEGMENT_BYTES = 64 << 10;
  static final int MAX_SEGMENT_BYTES = 1 << 30;

  public JournalPluginSettings {
    if (segmentBytes < MIN_SEGMENT_BYTES
        || segmentBytes > MAX_SEGMENT_BYTES
        || segmentBytes % RecordHeader.ALIGNMENT != 0) {
      throw new IllegalArgumentException(
          "segment-size = " + segmentBytes + " must be 64 KiB to 1 GiB and a multiple of 8");
    }
    if (spareSegments < 1 || spareSegments > 64) {
      throw new IllegalArgumentException(
          "spare-segments = "
              + spareSegments
              + " must be 1 to 64: one is needed to free a full disk");
    }
    if (maxQueuedWrites < 1 || maxQueuedBytes < 1 || replayWindowBytes < 1) {
      throw new IllegalArgumentException(
          "max-queued-writes, max-queued-size and replay-window must be above 0");
    }
    if (periodicInterval != null && periodicInterval.toMillis() < 1) {
      throw new IllegalArgumentException("periodic-interval must be at least 1 ms");
    }
  }

  public static JournalPluginSettings from(Config config) {
    String durability = config.getString("durability").toLowerCase(Locale.ROOT);
    if (!durability.equals("sync") && !durability.equals("periodic")) {
      throw new IllegalArgumentException(
          "durability = " + durability + " must be sync or periodic");
    }
    return new JournalPluginSettings(
        Path.of(config.getString("dir")).toAbsolutePath(),
        Math.toIntExact(config.getBytes("segment-size")),
        config.getInt("spare-segments"),
        durability.equals("sync") ? null : config.getDuration("periodic-interval"),
        config.getInt("max-queued-writes"),
        config.getBytes("max-queued-size"),
        Math.toIntExact(config.getBytes("replay-window")),
        config.getDuration("replay-timeout"));
  }

  public boolean isSync() {
    return periodicInterval == null;
  }

  /** Last part of a segment, reserved for deletions, so that a full disk can be freed. */
  public int reservedBytes() {
    return segmentBytes / 64;
  }

  /** Largest head of a segment. More ids than fit here need larger segments. */
  public int maxHeadBytes() {
    return segmentBytes / 4;
  }

  /** Largest record. It fits into any new segment, beside the head and the reserved part. */
  public int maxRecordBytes() {
    return segmentBytes - maxHeadBytes() - 2 * reservedBytes();
  }
}
