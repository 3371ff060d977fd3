package aitta.server.persistence.state;

import aitta.server.persistence.state.table.TableId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the largest live size that each table has had since its last compaction. The difference
 * to the current size is garbage, which RocksDB cannot see before it compacts the table: a deletion
 * marker does not say how large the deleted value was. Not thread-safe.
 *
 * <p>The sizes survive a restart in a text file. They are only hints, so the file is not fsynced,
 * and a damaged file is ignored.
 */
final class PeakSizes {
  static final String FILE = "PEAK-SIZES";

  private static final Logger LOG = LoggerFactory.getLogger(PeakSizes.class);
  private static final String DROPPED = "dropped";

  /** The sizes are saved once they have changed by this much in all. */
  private static final long MAX_UNSAVED_BYTES = 1 << 20;

  private final Path file;
  private final Map<TableId, Long> peaks = new HashMap<>();
  private Map<TableId, Long> live = Map.of();
  private long droppedBytes;
  private long unsavedBytes;

  PeakSizes(Path directory) {
    file = directory.resolve(FILE);
    try {
      for (String line : Files.readAllLines(file)) {
        int space = line.indexOf(' ');
        long bytes = Math.max(0, Long.parseLong(line.substring(space + 1)));
        String name = line.substring(0, Math.max(0, space));
        if (name.equals(DROPPED)) {
          droppedBytes = bytes;
        } else {
          peaks.put(TableId.parse(name), bytes);
        }
      }
    } catch (NoSuchFileException e) {
      // The store is new, or an earlier release has written it.
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn("Ignoring the rest of {}; space may come back later: {}", file, e.toString());
    }
  }

  /**
   * Records the current sizes.
   *
   * @param sizes the live bytes of the tables whose size is known at the moment
   * @param tables all tables that have not been dropped
   */
  void observe(Map<TableId, Long> sizes, Set<TableId> tables) {
    live = new HashMap<>(sizes);
    live.keySet().retainAll(tables);
    live.forEach((table, bytes) -> set(table, Math.max(bytes, peaks.getOrDefault(table, 0L))));
    for (TableId table : Set.copyOf(peaks.keySet())) {
      if (!tables.contains(table)) {
        long bytes = Objects.requireNonNull(peaks.remove(table));
        droppedBytes += bytes;
        unsavedBytes += bytes;
      }
    }
    if (unsavedBytes >= MAX_UNSAVED_BYTES) {
      save();
    }
  }

  private void set(TableId table, long bytes) {
    unsavedBytes += Math.abs(bytes - peaks.getOrDefault(table, 0L));
    peaks.put(table, bytes);
  }

  /** Returns how far each table is below its peak, for the tables that are. */
  Map<TableId, Long> shrinkage() {
    Map<TableId, Long> shrunk = new HashMap<>();
    live.forEach((table, bytes) -> shrunk.put(table, peaks.getOrDefault(table, 0L) - bytes));
    shrunk.values().removeIf(bytes -> bytes <= 0);
    return shrunk;
  }

  /** Records that a compaction has removed this much of a table's {@link #shrinkage}. */
  void compacted(TableId table, long bytes) {
    if (peaks.containsKey(table)) {
      set(table, Math.max(0, peaks.get(table) - bytes));
    }
  }

  /**
   * Returns the size of the dropped tables. Their SST files are deleted without being read, so
   * RocksDB never learns that their blobs are garbage.
   */
  long droppedBytes() {
    return droppedBytes;
  }

  /** Records that the blobs of this many {@link #droppedBytes} are gone. */
  void droppedBlobsRemoved(long bytes) {
    droppedBytes -= bytes;
    unsavedBytes += bytes;
  }

  private void save() {
    StringBuilder text = new StringBuilder(DROPPED + " " + droppedBytes + "\n");
    peaks.forEach((table, bytes) ->
        text.append(table.persistenceId()).append(' ').append(bytes).append('\n'));
    try {
      Path next = Files.writeString(file.resolveSibling(FILE + ".new"), text);
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
      unsavedBytes = 0;
    } catch (IOException e) {
      LOG.debug("Cannot write {}; will retry: {}", file, e.toString());
    }
  }
}
