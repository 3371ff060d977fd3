package aitta.server.cluster.membership.directory;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Numbers of the last events in a directory's tables when it began to serve after a loss. The
 * journal need not have these events. Say it has lost event 9 of a table that holds its rows
 * already: until that table is written again, each start would take it for another loss.
 */
public final class ExcusedMarks {
  private record Kept(Map<String, Long> marks) {}

  private final AtomicFile file;

  public ExcusedMarks(DataDirectory directory) {
    file = new AtomicFile(directory.path(), "excused-marks");
  }

  /**
   * Replaces what is excused; on disk when it returns.
   *
   * @param marks by persistence id
   */
  public void keep(Map<String, Long> marks) throws IOException {
    file.writeValue(new Kept(marks));
  }

  /** Returns those of the marks that are not excused; all, if the file is damaged. */
  public Map<String, Long> others(Map<String, Long> marks) throws IOException {
    Map<String, Long> others = new HashMap<>(marks);
    try {
      file.read(Kept.class).ifPresent(kept -> kept.marks().forEach(others::remove));
    } catch (DataDirectoryException damaged) {
      file.orphan(damaged);
    }
    return others;
  }
}
