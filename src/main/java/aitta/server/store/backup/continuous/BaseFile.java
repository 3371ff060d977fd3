package aitta.server.store.backup.continuous;

import aitta.core.version.Siblings;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.store.backup.continuous.IncrementHeader.Contents;
import aitta.server.store.backup.continuous.IncrementHeader.Section;
import aitta.server.store.backup.format.SavedRange;
import aitta.server.store.backup.format.SavedReplica;
import aitta.server.store.backup.format.SavedRows;
import aitta.server.store.backup.format.SavedShare;
import aitta.server.store.backup.storage.BackupStorage;
import aitta.server.strong.table.StrongRowNames;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/**
 * Writes a node's share of a one-time backup, which is a single base in the format of a continuous
 * backup. Unlike a continuous backup, it must contain every acknowledged write. It therefore also
 * has the node's hints, and the Raft entries that the node had not applied yet.
 */
public final class BaseFile {
  private static final int ROWS_PER_REPORT = 64;

  /** Learns that the file is growing. */
  public interface Progress {
    /**
     * Is called for each range, and after every few keys.
     *
     * @throws IOException to stop writing, which discards the file
     */
    void report() throws IOException;
  }

  private final SavedShare data;
  private final IncrementWriter writer;
  private final Progress progress;
  private long rows;

  private BaseFile(SavedShare data, IncrementWriter writer, Progress progress) {
    this.data = data;
    this.writer = writer;
    this.progress = progress;
  }

  /** Returns the name of the file of a backup that started at the given time. */
  public static String name(Instant started) {
    return new Increment(0, 1, started).fileName();
  }

  /**
   * Writes the file.
   *
   * @param data the node's checkpoints, with a manifest that names the file
   * @return the length of the file
   */
  public static long write(SavedShare data, BackupStorage folder, Progress progress)
      throws IOException {
    data.verifyListOfTables();
    IncrementHeader header =
        new IncrementHeader(
            data.manifest(), data.secrets(), new Contents(List.of(), true, data.logs()));
    try (IncrementWriter writer = new IncrementWriter(folder, header)) {
      BaseFile file = new BaseFile(data, writer, progress);
      for (int range = 0; range < data.manifest().ranges(); range++) {
        progress.report();
        file.writeHints(range);
        file.writeEventual(range);
        file.writeStrong(range);
      }
      progress.report();
      return writer.finish();
    }
  }

  private void writeHints(int range) throws IOException {
    writer.begin(
        new Section(SavedPosition.part(range, false), false, 0, List.of(), Section.Kind.HINTS, 0));
    data.hints(range, (key, siblings) -> write(RowNames.of(key), siblings));
    writer.end();
  }

  /** Writes one replica, although the checkpoints hold two if the table was replaced meanwhile. */
  private void writeEventual(int range) throws IOException {
    int part = SavedPosition.part(range, false);
    List<? extends SavedReplica> replicas = data.replicas(part);
    if (replicas.isEmpty()) {
      return;
    }
    SavedRange merged = new SavedRange(replicas, skipped -> {});
    writer.begin(new Section(part, true, merged.collections(), merged.forgotten()));
    try (SavedRows keys = merged.rows()) {
      for (byte[] row = keys.next(); row != null; row = keys.next()) {
        Siblings siblings = keys.siblings();
        if (!siblings.versions().isEmpty()) {
          write(row, siblings);
        }
      }
    }
    writer.end();
  }

  private void writeStrong(int range) throws IOException {
    if (data.hasObjects(range)) {
      writer.begin(new Section(SavedPosition.part(range, true), true, 0, List.of()));
      data.visitForJoin(range, (key, siblings) -> write(StrongRowNames.of(key), siblings));
      writer.end();
    }
  }

  private void write(byte[] row, Siblings siblings) throws IOException {
    writer.write(row, siblings);
    if (++rows % ROWS_PER_REPORT == 0) {
      progress.report();
    }
  }
}
