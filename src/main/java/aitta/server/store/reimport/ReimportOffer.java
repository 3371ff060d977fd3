package aitta.server.store.reimport;

import aitta.core.version.HybridTime;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.util.List;

/** Decision about the orphaned siblings of one key. */
enum ReimportOffer {
  /** The owners know all of them. */
  KNOWN,
  /** The owners are to join them. */
  WANTED,
  /** Their tombstone may have been collected. */
  UNPROVEN;

  /**
   * Decides.
   *
   * @param held orphaned siblings
   * @param known siblings that an owner has
   * @param oldCollections number of the last tombstone garbage collection that the orphaned replica
   *     applied; 0 without one
   * @param collections the owner's number, asked for after its siblings
   * @param keptSinceMillis tombstones written since then cannot have been collected
   */
  static ReimportOffer of(
      Siblings held, Siblings known, long oldCollections, long collections, long keptSinceMillis) {
    if (held.isEmpty() || known.digest().includes(held.digest())) {
      return KNOWN;
    }
    List<Version> missing =
        held.versions().stream()
            .filter(version -> !version.deleted() && !known.context().covers(version.dot()))
            .toList();
    boolean isYoung =
        missing.stream()
            .allMatch(version -> HybridTime.millis(version.timestamp()) > keptSinceMillis);
    return isYoung || oldCollections == collections ? WANTED : UNPROVEN;
  }
}
