package aitta.server.eventual.replica.table;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.util.List;

/**
 * The change that an event makes to one key, from which the key's index rows are derived.
 *
 * @param row the name of the key's row
 * @param after the new siblings, which are empty if the key was garbage-collected
 */
record KeyChange(Key key, byte[] row, Previous before, StoredSiblings after) {
  /**
   * The committed state of a key before a change, as needed to update the indexes.
   *
   * @param siblings the siblings, without their values if those are large; an event with many keys
   *     could otherwise fill the heap
   * @param change the key's number in the change index
   */
  record Previous(Siblings siblings, long valueBytes, long change) {
    private static final long MAX_KEPT_BYTES = 2048;

    static Previous of(StoredSiblings stored) {
      Siblings siblings = stored.siblings();
      long bytes = siblings.valueBytes();
      if (bytes > MAX_KEPT_BYTES) {
        List<Version> bare = siblings.versions().stream().map(Version::withoutValue).toList();
        siblings = new Siblings(siblings.context(), bare, siblings.newest());
      }
      return new Previous(siblings, bytes, stored.change());
    }
  }

  /** Returns the resulting change in the range's key count and size. */
  RangeStatistics growth() {
    long omittedBytes = before.valueBytes() - before.siblings().valueBytes();
    return new RangeStatistics(0, -omittedBytes).changed(before.siblings(), after.siblings());
  }
}
