package aitta.server.cluster.membership.directory;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Stores the sequence number of the last event in each table at the time when the node resumed
 * service after a data loss. The event journal is allowed to lack these events.
 *
 * <p>For example, suppose that the journal lost event 9 of a table that already contains its rows.
 * Without this file, every start would report another loss until the table is written again.
 */
public final class ExcusedMarks {
  private record Kept(Map<String, Long> marks) {}

  private final AtomicFile file;

  public ExcusedMarks(DataDirectory directory) {
    file = new AtomicFile(directory.path(), "excused-marks");
  }

  /**
   * Durably replaces the stored sequence numbers.
   *
   * @param marks the sequence number of each table's last event, keyed by persistence id
   */
  public void keep(Map<String, Long> marks) throws IOException {
    file.writeValue(new Kept(marks));
  }

  /**
   * Returns the entries of {@code marks} that were not stored with {@link #keep}. If the file is
   * damaged, all entries are returned.
   */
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
