package aitta.server.backup.format;

import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Merges all saved replicas of one range, so that each key appears once with the siblings of all
 * replicas.
 *
 * <p>The keys that a round of tombstone garbage collection removed are also removed from the
 * replicas that had not applied that round. Hints count as one round behind. The round says nothing
 * about the other replicas: whatever they hold was stored after it or has survived it.
 *
 * <p>A replica that has missed more than one round of tombstone garbage collection is skipped
 * unless the backup has those rounds, because it could resurrect deleted values. The other replicas
 * hold all acknowledged writes. That is not true of a half-filled replica, so the newest complete
 * replicas are never skipped.
 */
public final class SavedRange {
  private final long newest;
  private final SavedRounds rounds;
  private final List<SavedReplica> usable = new ArrayList<>();

  /**
   * Selects the replicas that are recent enough to be merged.
   *
   * @param all all saved replicas of the range
   * @param warnings receives a message for each replica that has missed unknown rounds
   */
  public SavedRange(List<SavedReplica> all, Consumer<String> warnings) {
    newest = all.stream().mapToLong(SavedReplica::collections).max().orElse(0);
    rounds = new SavedRounds(newest);
    all.forEach(replica -> rounds.addAll(replica.rounds()));
    long newestComplete =
        all.stream()
            .filter(SavedReplica::isComplete)
            .mapToLong(SavedReplica::collections)
            .max()
            .orElse(0);
    for (SavedReplica replica : all) {
      if (replica.collections() >= newest - 1 || rounds.hasAllAfter(replica.collections())) {
        usable.add(replica);
      } else if (replica.isComplete() && replica.collections() >= newestComplete - 1) {
        usable.add(replica);
        warnings.accept(
            replica.name()
                + " may restore keys that were deleted after it was saved: the newer replicas are incomplete");
      } else {
        warnings.accept(
            replica.name()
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
    return rounds.keysOf(newest);
  }

  /**
   * Returns all keys in order. Only the current key is held in memory. A key without versions has
   * been garbage-collected.
   *
   * @param hints the hints for the keys of the range, which are merged like another replica
   */
  public SavedRows rows(SavedRows hints) {
    List<SavedRows> sources = new ArrayList<>(List.of(withoutCollected(hints, newest - 1)));
    for (SavedReplica replica : usable) {
      sources.add(withoutCollected(replica.rows(), replica.collections()));
    }
    return new MergedRows(sources, SavedRange::joinVersions);
  }

  private SavedRows withoutCollected(SavedRows rows, long applied) {
    return applied == newest ? rows : new MergedRows(List.of(rows, rounds.rowsAfter(applied)));
  }

  /** Joins the states of two replicas, unless the second only records that it collected the key. */
  private static Siblings joinVersions(Siblings joined, Siblings next) {
    return next.versions().isEmpty() ? joined : joined.join(next);
  }
}
