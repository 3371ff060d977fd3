package aitta.server.support.config;

/**
 * Sizes of the journal's files and queue.
 *
 * @param segmentBytes of one preallocated file
 * @param spareSegments empty files kept for reuse, besides the one for a full disk
 * @param maxBytes of all segments in use; beyond it the state is flushed to free the oldest
 * @param queueBytes that may wait for the writer
 */
public record JournalSettings(int segmentBytes, int spareSegments, long maxBytes, long queueBytes) {
  private static final int LEAST_SEGMENTS = 4;

  public JournalSettings {
    InvalidSettingException.unless(
        maxBytes >= (long) LEAST_SEGMENTS * segmentBytes,
        "aitta.journal.max-size",
        Sizes.format(maxBytes),
        String.format(
            "must be at least %s times aitta.journal.segment-size = %s, or the state is flushed all"
                + " the time",
            LEAST_SEGMENTS, Sizes.format(segmentBytes)));
  }

  static JournalSettings read(SettingReader reader) {
    return new JournalSettings(
        reader.smallSize("aitta.journal.segment-size", "1MiB", "1GiB"),
        reader.integer("aitta.journal.spare-segments", 0, 63),
        reader.size("aitta.journal.max-size", "1MiB", "1TiB"),
        reader.size("aitta.journal.queue-bytes", "1MiB", "4GiB"));
  }
}
