package aitta.server.persistence.journal.segment;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the journal plugin. {@code reference.conf} explains each one.
 *
 * @param segmentBytes size of a segment file, a multiple of 8
 * @param spareSegments maximum number of preallocated files kept for future segments
 * @param periodicInterval time between fsyncs if durability is {@code periodic}; null if it is
 *     {@code sync}
 * @param maxQueuedBytes maximum size of the events waiting for the writer
 * @param replayWindowBytes how many bytes a replay sends before it waits for the recovering actor
 *     to catch up
 */
public record JournalPluginSettings(
    Path dir,
    int segmentBytes,
    int spareSegments,
    @Nullable Duration periodicInterval,
    int maxQueuedWrites,
    long maxQueuedBytes,
    int replayWindowBytes,
    Duration replayTimeout) {

  static final int MIN_SEGMENT_BYTES = 64 << 10;
  static final int MAX_SEGMENT_BYTES = 1 << 30;

  /**
   * The record size that is allowed with segments of any size. A Raft follower must store whatever
   * its leader has accepted, so this is well above the largest Raft entry.
   */
  private static final int ALWAYS_ALLOWED_RECORD_BYTES = 48 << 20;

  public JournalPluginSettings {
    if (segmentBytes < MIN_SEGMENT_BYTES
        || segmentBytes > MAX_SEGMENT_BYTES
        || segmentBytes % RecordHeader.ALIGNMENT != 0) {
      throw new IllegalArgumentException(
          "segment-size = " + segmentBytes + " must be 64 KiB to 1 GiB and a multiple of 8");
    }
    if (spareSegments < 1 || spareSegments > 64) {
      throw new IllegalArgumentException(
          "spare-segments = " + spareSegments + " must be between 1 and 64");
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

  /**
   * Returns the space at the end of a segment that is reserved for deletion records, so that events
   * can still be deleted when the disk is full.
   */
  public int reservedBytes() {
    return segmentBytes / 64;
  }

  /**
   * Returns the maximum number of bytes that a new segment may use to list the sequence numbers of
   * all persistence ids. A journal with more persistence ids needs larger segments.
   */
  public int maxHeadBytes() {
    return segmentBytes / 4;
  }

  /**
   * Returns the maximum record size. A record that does not fit into a new segment, together with
   * the segment's initial records and reserved space, makes that file grow and is its last record.
   */
  public int maxRecordBytes() {
    return Math.max(
        ALWAYS_ALLOWED_RECORD_BYTES, segmentBytes - maxHeadBytes() - 2 * reservedBytes());
  }
}
