package aitta.server.persistence.journal.index;

import aitta.server.persistence.journal.segment.Disk;
import aitta.server.persistence.journal.segment.JournalException;
import aitta.server.persistence.journal.segment.JournalFiles;
import aitta.server.persistence.journal.segment.RecordType;
import aitta.server.persistence.journal.segment.SegmentHeader;
import aitta.server.persistence.journal.segment.SegmentReader;
import aitta.server.persistence.journal.segment.SegmentScan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Scans a journal directory at startup to find the segments in use, the position of each record,
 * and any corruption.
 *
 * <p>The first record of the newest segment lists the older segments in use and where each ends. A
 * file that is not listed is left over from an earlier deletion; a listed file that is missing
 * counts as corruption. Only the newest segment may end in a torn write.
 */
public final class Recovery {
  /**
   * The result of scanning the journal directory.
   *
   * @param damages log messages that describe the corrupt or missing parts
   * @param isTailLost whether the unreadable parts may include the newest events of some
   *     persistence id
   * @param nextGeneration a segment number higher than any ever used in this directory
   * @param leftovers the numbers of segment files that are no longer in use
   */
  public record Recovered(
      JournalIndex index,
      Segments segments,
      List<String> damages,
      boolean isTailLost,
      long nextGeneration,
      List<Long> leftovers) {}

  private static final int UNKNOWN_END = -1;

  private final JournalFiles files;
  private final Disk disk;
  private final Segments segments = new Segments();
  private final RecoveryFindings findings = new RecoveryFindings(segments);

  public Recovery(JournalFiles files, Disk disk) {
    this.files = files;
    this.disk = disk;
  }

  /**
   * Reads the directory.
   *
   * @throws JournalException if a segment was written by a newer version
   */
  public Recovered run() throws IOException {
    List<Long> present = files.generations();
    if (present.isEmpty()) {
      return new Recovered(findings.index(), segments, List.of(), false, 1, List.of());
    }
    long newest = present.get(present.size() - 1);
    List<Long> leftovers = new ArrayList<>();
    Optional<Map<Long, Integer>> alive = segmentsListedIn(newest);
    for (long generation : present.subList(0, present.size() - 1)) {
      if (alive.isEmpty() || alive.get().containsKey(generation)) {
        scan(generation, alive.map(ends -> ends.get(generation)).orElse(UNKNOWN_END));
      } else {
        leftovers.add(generation);
      }
    }
    scan(newest, UNKNOWN_END);
    for (long generation : alive.map(Map::keySet).orElse(Set.of())) {
      if (!present.contains(generation) && !findings.wasDropped(generation)) {
        findings.missingFile(files.segment(generation));
      }
    }
    findings.index().all().forEach(IdIndex::unstage);
    return new Recovered(
        findings.index(),
        segments,
        findings.damages(),
        findings.isTailLost(),
        newest + 1,
        leftovers);
  }

  /**
   * Returns the end offset of each older segment that the newest segment lists as in use, by
   * segment number. Returns empty if that list is corrupt.
   */
  private Optional<Map<Long, Integer>> segmentsListedIn(long newest) throws IOException {
    Path path = files.segment(newest);
    try (SegmentReader reader = SegmentReader.open(disk, path, newest).orElse(null)) {
      return reader == null
          ? Optional.empty()
          : reader
              .bodyAt(SegmentHeader.FIRST_RECORD, RecordType.SEGMENTS)
              .map(SegmentHead::readSegments);
    } catch (IOException e) {
      throw withFileName(path, e);
    }
  }

  /** Adds the file name to an exception, because not every I/O error includes it. */
  private static IOException withFileName(Path path, IOException e) {
    return new IOException(path + ": " + e.getMessage(), e);
  }

  private void scan(long generation, int end) throws IOException {
    Path path = files.segment(generation);
    findings.enter(path, generation);
    try (Disk.Handle file = end == UNKNOWN_END ? disk.write(path) : disk.read(path)) {
      Optional<SegmentHeader> header = SegmentHeader.read(file, path);
      segments.add(generation);
      int found = (int) Math.min(file.size(), Integer.MAX_VALUE);
      if (header.isPresent() && header.get().generation() == generation) {
        found = new SegmentScan(file, header.get(), end).run(findings);
      } else {
        findings.damagedFile(found);
      }
      if (end == UNKNOWN_END) {
        // The last writes may be only in the page cache. Make them durable before replays can see
        // them.
        file.force();
      }
      segments.grow(generation, found);
      segments.seal(generation);
    } catch (IOException e) {
      throw withFileName(path, e);
    }
  }
}
