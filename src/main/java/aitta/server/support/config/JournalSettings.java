package aitta.server.support.config;

/**
 * Size limits for the event journal's files.
 *
 * @param segmentBytes the size of one segment file
 * @param spareSegments the number of empty segment files kept for reuse, in addition to the one
 *     reserved for recovering from a full disk
 * @param maxBytes the total size of segments in use, above which the state is flushed so that the
 *     oldest segment can be freed
 */
public record JournalSettings(int segmentBytes, int spareSegments, long maxBytes) {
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
        reader.size("aitta.journal.max-size", "1MiB", "1TiB"));
  }
}
