package aitta.server.store.backup.format;

import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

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
public final class SavedRange {
  private final long newest;
  private final List<SavedReplica> current = new ArrayList<>();
  private final List<SavedReplica> oneRoundBehind = new ArrayList<>();

  /**
   * Selects the replicas that are recent enough to be merged.
   *
   * @param all all saved replicas of the range
   * @param warnings receives a message for each skipped replica
   */
  public SavedRange(List<? extends SavedReplica> all, Consumer<String> warnings) {
    newest = all.stream().mapToLong(SavedReplica::collections).max().orElse(0);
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

  /** Returns the most rounds of tombstone garbage collection that any replica had applied. */
  public long collections() {
    return newest;
  }

  /** Returns the keys that the last of these rounds removed. */
  public List<DeadKey> forgotten() {
    return current.stream().flatMap(one -> one.forgotten().stream()).toList();
  }

  /** Like {@link #rows(SavedRows)}, but without hints. */
  public SavedRows rows() throws IOException {
    return rows(new MemoryRows());
  }

  /**
   * Returns all keys in order. Only the current key is held in memory. A key without versions has
   * been garbage-collected.
   *
   * @param hints the hints for the keys of the range, which are merged like another replica
   */
  public SavedRows rows(SavedRows hints) throws IOException {
    List<SavedRows> sources = new ArrayList<>(List.of(hints));
    try {
      for (SavedReplica replica : oneRoundBehind) {
        sources.add(replica.rows());
      }
      SavedRows behind = new MergedRows(sources, SavedRange::joinVersions);
      SavedRows forgotten = MemoryRows.forgotten(forgotten());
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
