package aitta.server.persistence.journal;

import aitta.core.codec.Rope;
import aitta.server.persistence.journal.index.JournalIndex;
import aitta.server.persistence.journal.index.SegmentHead;
import aitta.server.persistence.journal.index.Segments;
import aitta.server.persistence.journal.segment.Disk;
import aitta.server.persistence.journal.segment.JournalException;
import aitta.server.persistence.journal.segment.JournalFiles;
import aitta.server.persistence.journal.segment.JournalPluginSettings;
import aitta.server.persistence.journal.segment.RecordHeader;
import aitta.server.persistence.journal.segment.RecordType;
import aitta.server.persistence.journal.segment.SegmentHeader;
import aitta.server.persistence.journal.segment.SegmentWriter;
import aitta.server.persistence.journal.segment.SparePool;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates new segments. A segment starts with its head: records that list the older segments in use
 * and the sequence numbers of all persistence ids. The file is renamed to its segment name only
 * after the head is on disk, so a crash never leaves a segment with a partial head.
 */
final class SegmentOpener {
  private static final int BUFFER_BYTES = 1 << 20;

  private final JournalFiles files;
  private final Disk disk;
  private final JournalPluginSettings settings;
  private final JournalIndex index;
  private final SparePool spares;
  private final SecureRandom random = new SecureRandom();
  private final ByteBuffer buffer;
  private long nextGeneration;

  SegmentOpener(
      JournalFiles files,
      Disk disk,
      JournalPluginSettings settings,
      JournalIndex index,
      SparePool spares,
      long nextGeneration) {
    this.files = files;
    this.disk = disk;
    this.settings = settings;
    this.index = index;
    this.spares = spares;
    this.nextGeneration = nextGeneration;
    this.buffer = ByteBuffer.allocateDirect(Math.min(BUFFER_BYTES, settings.segmentBytes()));
  }

  /**
   * A new segment whose initial records are on disk, but whose file still has a temporary name that
   * recovery ignores.
   */
  record Prepared(Path path, SegmentWriter writer) {}

  /** Where the file of a new segment comes from. */
  enum Source {
    /** A spare file other than the one reserved for deletions, or else a new file. */
    SPARE,
    /** Any spare file, or else a new file. */
    ANY_SPARE,
    /** A new file with room for only an eighth of a segment's events. */
    SHORT_FILE
  }

  /**
   * Writes the header and the initial records of the next segment to its file.
   *
   * @param alive the older segments that are still in use
   * @throws JournalException if the disk is full or the initial records are too large
   */
  Prepared prepare(List<Segments.Extent> alive, Source source) throws IOException {
    List<byte[]> marks = SegmentHead.marks(index.all());
    long headBytes = marks.stream().mapToLong(body -> body.length).sum();
    if (headBytes > settings.maxHeadBytes()) {
      throw new JournalException(
          String.format(
              "the sequence numbers of %s persistence ids in %s need %s bytes per segment, but"
                  + " the limit is %s: raise segment-size",
              index.count(), files.dir(), headBytes, settings.maxHeadBytes()));
    }
    // A segment number is never reused, even if this attempt fails.
    long generation = nextGeneration++;
    byte[] segments = SegmentHead.segments(alive);
    boolean isShort = source == Source.SHORT_FILE;
    int capacity =
        isShort
            ? RecordHeader.align((int) headBytes + segments.length + settings.segmentBytes() / 8)
            : settings.segmentBytes();
    Path path = isShort ? spares.create(capacity) : spares.take(source == Source.ANY_SPARE);
    Disk.Handle file = null;
    try {
      file = disk.write(path);
      return new Prepared(path, writeHead(generation, capacity, file, segments, marks));
    } catch (IOException e) {
      // Discard the partial write, because the active segment continues to use this buffer.
      buffer.clear();
      if (file != null) {
        file.close();
      }
      spares.deleteQuietly(path);
      throw e;
    }
  }

  /**
   * Renames a prepared file to its segment name. Even if this call fails, the next startup may find
   * the new segment and truncate older segments at the end offsets that it lists.
   */
  SegmentWriter publish(Prepared prepared) throws IOException {
    Path segment = files.segment(prepared.writer().generation());
    try {
      disk.rename(prepared.path(), segment);
      disk.forceDirectory(files.dir());
      return prepared.writer();
    } catch (IOException e) {
      prepared.writer().close();
      spares.deleteQuietly(prepared.path());
      spares.deleteQuietly(segment);
      throw e;
    }
  }

  private SegmentWriter writeHead(
      long generation, int capacity, Disk.Handle file, byte[] segments, List<byte[]> marks)
      throws IOException {
    int begin = SegmentHeader.FIRST_RECORD;
    RecordHeader first = RecordHeader.control(RecordType.SEGMENTS, segments, begin);
    int end = begin + first.totalBytes();
    List<RecordHeader> others = new ArrayList<>(marks.size());
    for (byte[] body : marks) {
      RecordHeader next = RecordHeader.control(RecordType.MARKS, body, begin);
      others.add(next);
      end += next.totalBytes();
    }
    SegmentHeader header =
        new SegmentHeader(generation, random.nextLong(), capacity, System.currentTimeMillis(), end);
    SegmentWriter writer = new SegmentWriter(header, file, buffer);
    writer.append(first, Rope.of(segments));
    for (int i = 0; i < marks.size(); i++) {
      writer.append(others.get(i), Rope.of(marks.get(i)));
    }
    writer.force();
    return writer;
  }
}
