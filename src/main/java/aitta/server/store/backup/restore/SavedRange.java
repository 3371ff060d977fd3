package aitta.server.store.backup.restore;

import aitta.core.codec.MalformedException;
import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.server.store.backup.format.BackupDamagedException;
import aitta.server.store.backup.format.MemoryRows;
import aitta.server.store.backup.format.MergedRows;
import aitta.server.store.backup.format.SavedReplica;
import aitta.server.store.backup.format.SavedRows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Merges all saved replicas of one range, so that each key appears once with the siblings of all
 * replicas.
 *
 * <p>The keys that the last round of tombstone garbage collection removed are also removed from the
 * hints, and from the replicas that had not applied that round. The round says nothing about the
 * other replicas: whatever they hold was stored after it or has survived it.
 *
 * <p>A replica that has missed more than one round of tombstone garbage collection is skipped,
 * because it could resurrect deleted values. The other replicas hold all acknowledged writes.
 */
final class SavedRange {

  private final List<SavedReplica> current = new ArrayList<>();
  private final List<SavedReplica> oneRoundBehind = new ArrayList<>();
  private final MemoryRows hints = new MemoryRows();

  /**
   * Selects the replicas that are recent enough to be merged.
   *
   * @param all all saved replicas of the range
   * @param warnings receives a message for each skipped replica
   */
  SavedRange(List<? extends SavedReplica> all, Consumer<String> warnings) {
    long newest = all.stream().mapToLong(SavedReplica::collections).max().orElse(0);
    for (SavedReplica replica : all) {
      if (replica.collections() == newest) {
        current.add(replica);
      } else if (replica.collections() == newest - 1) {
        oneRoundBehind.add(replica);
      } else {
        warnings.accept(
            replica
                + " is skipped: it missed several tombstone collections and could resurrect deleted keys");
      }
    }
  }

  /** Adds a hint for a key of the range, which is merged like the row of another replica. */
  void addHint(Key key, Siblings siblings) {
    hints.add(key, siblings);
  }

  /**
   * Visits all keys in order. Only the hints and the current key are held in memory.
   *
   * @param keyOfRow decodes the name of a row
   */
  void visit(Function<byte[], Key> keyOfRow, SavedCluster.Visitor visitor) throws IOException {
    try (SavedRows rows = rows()) {
      for (byte[] row = rows.next(); row != null; row = rows.next()) {
        Siblings joined = rows.siblings();
        if (!joined.versions().isEmpty()) {
          visitor.visit(new RestoreBatch.Entry(keyOfRow.apply(row), joined));
        }
      }
    } catch (IndexOutOfBoundsException | IllegalArgumentException | MalformedException e) {
      throw new BackupDamagedException("the backup contains an invalid row: " + e.getMessage());
    }
  }

  private SavedRows rows() throws IOException {
    List<SavedRows> sources = new ArrayList<>(List.of(hints));
    try {
      for (SavedReplica replica : oneRoundBehind) {
        sources.add(replica.rows());
      }
      SavedRows behind = new MergedRows(sources, SavedRange::joinVersions);
      SavedRows forgotten =
          MemoryRows.forgotten(current.stream().flatMap(one -> one.forgotten().stream()).toList());
      sources.clear();
      sources.add(new MergedRows(List.of(behind, forgotten)));
      for (SavedReplica replica : current) {
        sources.add(replica.rows());
      }
      return new MergedRows(sources, SavedRange::joinVersions);
    } catch (IOException | RuntimeException e) {
      sources.forEach(SavedRows::close);
      throw e;
    }
  }

  /** Joins the states of two replicas, unless the second only records that it collected the key. */
  private static Siblings joinVersions(Siblings joined, Siblings next) {
    return next.versions().isEmpty() ? joined : joined.join(next);
  }
}
