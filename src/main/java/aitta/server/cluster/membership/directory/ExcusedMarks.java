package aitta.server.cluster.membership.directory;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers which events are already known to be missing from the event journal, so that one data
 * loss is reported only once. When the node resumes service after a loss, this file stores the
 * sequence number of the last event applied to each RocksDB table.
 *
 * <p>For example, suppose that a table has applied event 9, but the journal has lost that event.
 * Without this file, every startup would report a new loss until the table is written again.
 */
public final class ExcusedMarks {
  static final String FILE = "excused-marks";

  private record Kept(Map<String, Long> marks) {}

  private final AtomicFile file;

  public ExcusedMarks(DataDirectory directory) {
    file = new AtomicFile(directory.path(), FILE);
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
   * Returns those entries of {@code marks} that differ from the sequence numbers stored with {@link
   * #keep}. If the file is damaged, all entries are returned.
   *
   * @param marks the sequence number of each table's last event, keyed by persistence id
   */
  public Map<String, Long> others(Map<String, Long> marks) throws IOException {
    Map<String, Long> others = new HashMap<>(marks);
    file.readOrOrphan(Kept.class).ifPresent(kept -> kept.marks().forEach(others::remove));
    return others;
  }
}
