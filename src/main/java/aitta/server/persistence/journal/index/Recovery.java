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
import java.util.stream.Collectors;

/**
 * Reads a journal directory at start: finds the segments in use, the position of each record, and
 * damage.
 *
 * <p>The head of the newest segment names the older ones in use and where each ends. A file not
 * named there is left over from an earlier deletion; a named file that is missing is damage. Only
 * the newest segment may end in an interrupted write.
 */
public final class Recovery {
  /**
   * Result of a recovery.
   *
   * @param damages places that cannot be read, for the log
   * @param isEndLost whether the newest events of any id may be among them
   * @param nextGeneration above every generation that was ever in this directory
   * @param leftovers segment files no longer in use
   */
  public record Recovered(
      JournalIndex index,
      Segments segments,
      List<String> damages,
      boolean isEndLost,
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
    Optional<Map<Long, Integer>> alive = aliveAccordingTo(newest);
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
        findings.isEndLost(),
        newest + 1,
        leftovers);
  }

  /** Older generations in use, with their ends; empty if the newest head is damaged. */
  private Optional<Map<Long, Integer>> aliveAccordingTo(long newest) throws IOException {
    Path path = files.segment(newest);
    try {
      Optional<SegmentReader> found = SegmentReader.open(disk, path, newest);
      return found.isEmpty() ? Optional.empty() : aliveAccordingTo(found.get());
    } catch (IOException e) {
      throw named(path, e);
    }
  }

  private static Optional<Map<Long, Integer>> aliveAccordingTo(SegmentReader newest)
      throws IOException {
    try (SegmentReader reader = newest) {
      return reader
          .bodyAt(SegmentHeader.FIRST_RECORD, RecordType.SEGMENTS)
          .map(
              body ->
                  SegmentHead.readSegments(body).stream()
                      .collect(
                          Collectors.toMap(Segments.Extent::generation, Segments.Extent::end)));
    }
  }

  private void scan(long generation, int end) throws IOException {
    Path path = files.segment(generation);
    findings.enter(path, generation);
    try {
      scan(path, generation, end);
    } catch (IOException e) {
      throw named(path, e);
    }
  }

  /** Adds the file's name, which not every exception has. */
  private static IOException named(Path path, IOException e) {
    return new IOException(path + ": " + e.getMessage(), e);
  }

  private void scan(Path path, long generation, int end) throws IOException {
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
        // The last writes may still be only in the page cache, and replays will show them.
        file.force();
      }
      segments.grow(generation, found);
      segments.seal(generation);
    }
  }
}
