package aitta.server.store.backup.continuous;

import aitta.core.version.Siblings;
import aitta.server.cluster.engine.SavedPlace;
import aitta.server.store.backup.continuous.IncrementChain.Replica;
import aitta.server.store.backup.format.SavedRows;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Merges files of a continuous backup, so that a restore has few to read, and replaces those older
 * than what is kept by a new base. Reads nothing but the folder.
 *
 * @param keep how far back a restore can go
 * @param width number of files that are merged to one, and of such ones again
 */
record IncrementFolding(IncrementFolder folder, int ranges, Duration keep, int width) {
  static final int USUAL_WIDTH = 32;

  /** Bases are written anew when this part of what is kept could be in them. */
  private static final int PARTS_OF_KEPT = 7;

  /**
   * Does all that there is to do.
   *
   * @throws aitta.server.store.backup.format.BackupDamagedException if a file is damaged: then a
   *     new base is needed
   * @param saved number of the last save that is complete
   */
  void run(long saved, Instant now) throws IOException {
    List<Increment> some = next(complete(saved), now.minus(keep));
    while (!some.isEmpty()) {
      Increment merged = merge(some);
      if (merged.from() == 0) {
        IncrementReader.verify(folder.file(merged)); // nothing else will have what is in it
        for (Increment old : complete(merged.to())) {
          if (!old.equals(merged)) {
            folder.delete(old);
          }
        }
      }
      some = next(complete(saved), now.minus(keep));
    }
  }

  private List<Increment> complete(long saved) throws IOException {
    return folder.list().stream().filter(one -> one.to() <= saved && !one.isMark()).toList();
  }

  /** Finds files to merge, after a base or with it; none if there is nothing to do. */
  List<Increment> next(List<Increment> all, Instant kept) {
    Map<Long, List<Increment>> byStart = Increment.byStart(all);
    // Where there are several bases, a file before the last one is damaged.
    long base =
        byStart.getOrDefault(0L, List.of()).stream().mapToLong(Increment::to).max().orElse(0);
    for (long saves = width; saves <= (long) width * width; saves *= width) {
      for (long from : byStart.keySet()) {
        long to = from + saves;
        boolean isMerged = byStart.get(from).stream().anyMatch(one -> one.to() >= to);
        if (from >= base && from % saves == 0 && !isMerged) {
          List<Increment> some = Increment.path(byStart, from, to, Instant.MAX);
          if (!some.isEmpty() && some.get(some.size() - 1).to() == to) {
            return some;
          }
        }
      }
    }
    List<Increment> old = Increment.path(byStart, 0, Long.MAX_VALUE, kept);
    if (old.size() < 2 || old.get(0).to() != base) {
      return List.of();
    }
    Instant worthIt = old.get(0).until().plus(keep.dividedBy(PARTS_OF_KEPT));
    return old.get(old.size() - 1).until().isBefore(worthIt) ? List.of() : old;
  }

  private Increment merge(List<Increment> some) throws IOException {
    Increment last = some.get(some.size() - 1);
    Increment merged = new Increment(some.get(0).from(), last.to(), last.until());
    try (IncrementChain chain = new IncrementChain(folder.path(), some)) {
      IncrementHeader header = chain.header(merged.fileName());
      Set<Integer> held = chain.held();
      try (IncrementWriter writer = new IncrementWriter(folder.file(merged), header)) {
        for (int part = 0; part < 2 * ranges; part++) {
          Replica replica = chain.replica(part);
          if (replica != null && (merged.from() > 0 || held.contains(part))) {
            write(replica, writer);
          }
        }
        writer.finish();
      }
    }
    return merged;
  }

  private static void write(Replica replica, IncrementWriter writer) throws IOException {
    boolean hasNothingBefore =
        replica.section().isWhole() && !SavedPlace.isStrong(replica.section().part());
    writer.begin(replica.section());
    SavedRows rows = replica.rows();
    for (byte[] row = rows.next(); row != null; row = rows.next()) {
      Siblings siblings = rows.siblings();
      if (!hasNothingBefore || !siblings.versions().isEmpty()) { // else it is forgotten for good
        writer.write(row, siblings);
      }
    }
    writer.end();
  }
}
