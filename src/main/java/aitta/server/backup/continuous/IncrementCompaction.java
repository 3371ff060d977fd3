package aitta.server.backup.continuous;

import aitta.core.version.Siblings;
import aitta.server.backup.continuous.IncrementHeader.Section;
import aitta.server.backup.format.SavedReplica;
import aitta.server.backup.format.SavedRows;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Compacts the files of a continuous backup. It merges consecutive files, so that a restore has few
 * files to read. It also merges the files older than the retention period into a new base (a file
 * with all data). It reads only the backup folder, and no clock.
 *
 * @param keep the retention period: how far back a restore can go
 * @param width the number of files that are merged into one. Merging has two levels, so the largest
 *     merged file covers {@code width * width} incremental backups
 */
record IncrementCompaction(IncrementFolder folder, int ranges, Duration keep, int width) {
  static final int DEFAULT_WIDTH = 32;

  /**
   * Limits how often the base (the file with all data) is rewritten: about this many times per
   * retention period.
   */
  private static final int BASES_PER_RETENTION = 7;

  /**
   * Runs all compactions that are due.
   *
   * @param saved the sequence number of the last complete incremental backup
   * @throws aitta.server.backup.format.BackupDamagedException if a file is damaged, in which case a
   *     new base is needed
   */
  void run(long saved) throws IOException {
    List<Increment> some = next(complete(saved));
    while (!some.isEmpty()) {
      Increment merged = merge(some);
      if (merged.from() == 0) {
        // Verify the new base before deleting the old files, because it will be the only copy of
        // their data.
        IncrementReader.verify(folder.storage(), merged);
        folder.deleteSuperseded(merged.to());
        for (Increment old : complete(merged.to())) {
          if (!old.equals(merged)) {
            folder.delete(old);
          }
        }
      }
      some = next(complete(saved));
    }
  }

  private List<Increment> complete(long saved) throws IOException {
    return folder.list().stream().filter(one -> one.to() <= saved && !one.isMarker()).toList();
  }

  /**
   * Returns the next files to merge, or an empty list if no compaction is due. The result is either
   * a run of consecutive incremental backups, or the base (the file with all data) followed by the
   * files older than the retention period.
   */
  List<Increment> next(List<Increment> all) {
    Map<Long, List<Increment>> byStart = Increment.byStart(all);
    // Start at the newest base (file with all data). Several bases exist only if an older file was
    // damaged.
    long base =
        byStart.getOrDefault(0L, List.of()).stream().mapToLong(Increment::to).max().orElse(0);
    for (long saves = width; saves <= (long) width * width; saves *= width) {
      for (long from : byStart.keySet()) {
        long to = from + saves;
        boolean isMerged =
            Objects.requireNonNull(byStart.get(from)).stream().anyMatch(one -> one.to() >= to);
        if (from >= base && from % saves == 0 && !isMerged) {
          List<Increment> some = Increment.path(byStart, from, to, Instant.MAX);
          if (!some.isEmpty() && some.get(some.size() - 1).to() == to) {
            return some;
          }
        }
      }
    }
    List<Increment> old = Increment.path(byStart, 0, Long.MAX_VALUE, Timeline.olderThan(keep, all));
    if (old.size() < 2 || old.get(0).to() != base) {
      return List.of();
    }
    Instant worthIt = old.get(0).until().plus(keep.dividedBy(BASES_PER_RETENTION));
    return old.get(old.size() - 1).until().isBefore(worthIt) ? List.of() : old;
  }

  private Increment merge(List<Increment> some) throws IOException {
    Increment last = some.get(some.size() - 1);
    Increment merged = new Increment(some.get(0).from(), last.to(), last.named());
    try (IncrementChain chain = new IncrementChain(folder.storage(), some)) {
      IncrementHeader header = chain.header(merged.fileName());
      Set<Integer> held = chain.held();
      try (IncrementWriter writer = new IncrementWriter(folder, header)) {
        for (int part = 0; part < 2 * ranges; part++) {
          SavedReplica replica = chain.replica(part);
          if (replica != null && (merged.from() > 0 || held.contains(part))) {
            write(part, replica, writer);
          }
        }
        writer.finish();
      }
    }
    return merged;
  }

  private static void write(int part, SavedReplica replica, IncrementWriter writer)
      throws IOException {
    boolean hasNothingBefore = replica.isWhole() && !SavedPosition.isStrong(part);
    long last = replica.collections();
    List<DeadKey> forgotten = replica.rounds().keysOf(last);
    writer.begin(
        new Section(part, replica.isWhole(), last, forgotten, Section.Kind.REPLICA, replica.era()),
        replica.rounds());
    SavedRows rows = replica.rows();
    for (byte[] row = rows.next(); row != null; row = rows.next()) {
      Siblings siblings = rows.siblings();
      // A full copy needs no record of garbage-collected keys.
      if (!hasNothingBefore || !siblings.versions().isEmpty()) {
        writer.write(row, siblings);
      }
    }
    writer.end();
  }
}
