package aitta.server.eventual.replica.table;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.util.List;

/**
 * The change that an event makes to one key, from which its index rows are derived.
 *
 * @param row the name of the key's row
 * @param after empty if the key was collected
 */
record KeyChange(Key key, byte[] row, Previous before, StoredSiblings after) {
  /**
   * What the indexes need to know about a key's committed siblings.
   *
   * @param siblings lacks the values if they are large, since those of many keys could fill the
   *     heap
   * @param change the number under which the index of changes lists the key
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

  /** Returns by how much the change increases the statistics of the range. */
  RangeStatistics growth() {
    long omittedBytes = before.valueBytes() - before.siblings().valueBytes();
    return new RangeStatistics(0, -omittedBytes).changed(before.siblings(), after.siblings());
  }
}
