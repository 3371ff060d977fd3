package aitta.server.store.reimport;

import aitta.core.version.HybridTime;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.util.List;

/** The decision whether to re-import the orphaned siblings of one key. */
enum ReimportDecision {
  /** The owners already have or have superseded all the siblings. */
  KNOWN,
  /** The siblings are safe to merge into the owners' replicas. */
  WANTED,
  /**
   * The siblings are not safe to re-import, because a tombstone that deleted them may have been
   * collected.
   */
  UNPROVEN;

  /**
   * Decides whether re-importing the siblings of a key is necessary and safe.
   *
   * @param held the orphaned siblings
   * @param known the siblings that a current owner has
   * @param oldCollections the number of the last tombstone collection that the orphaned replica
   *     applied; 0 if none
   * @param collections the owner's collection number, which must be fetched after its siblings
   * @param keptSinceMillis the time since which no new tombstone can have been collected
   */
  static ReimportDecision of(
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
