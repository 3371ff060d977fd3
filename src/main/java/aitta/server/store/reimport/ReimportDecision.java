package aitta.server.store.reimport;

import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.util.List;

/**
 * The decision whether to re-import the siblings of one key from the old data directory of a
 * removed node.
 */
enum ReimportDecision {
  /** The owners already have each sibling, or a version that supersedes it. */
  KNOWN,
  /** The siblings are safe to merge into the owners' replicas. */
  WANTED,
  /**
   * The siblings are not safe to re-import. A client may have deleted them, and the tombstone may
   * have been garbage-collected since.
   */
  UNPROVEN;

  /**
   * Decides whether re-importing the siblings of a key is necessary and safe.
   *
   * <p>A version that the owner lacks has either never reached the owner, or was deleted by a
   * tombstone that has since been garbage-collected. The second case is ruled out if the version is
   * newer than {@code keptSinceMillis}, or if the owner has collected no tombstones since the
   * node's removal.
   *
   * @param held the siblings in the removed node's old data directory
   * @param known the siblings that a current owner has
   * @param oldCollections the number of the last round of tombstone garbage collection that the old
   *     replica applied; 0 if none
   * @param collections the same number for the current owner; it must be fetched after {@code
   *     known}
   * @param keptSinceMillis all tombstones written after this time still exist
   * @param horizonMillis a version with a later date has an unknown age, because a clock was wrong
   */
  static ReimportDecision of(
      Siblings held,
      Siblings known,
      long oldCollections,
      long collections,
      long keptSinceMillis,
      long horizonMillis) {
    if (held.isEmpty() || known.digest().includes(held.digest())) {
      return KNOWN;
    }
    List<Version> missing =
        held.versions().stream()
            .filter(version -> !version.deleted() && !known.context().covers(version.dot()))
            .toList();
    boolean isYoung =
        missing.stream()
            .map(Version::lastModifiedMillis)
            .allMatch(millis -> millis > keptSinceMillis && millis <= horizonMillis);
    return isYoung || oldCollections == collections ? WANTED : UNPROVEN;
  }
}
