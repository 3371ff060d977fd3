package aitta.server.eventual.replica.table;

import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.util.List;

/**
 * The committed state of a key, as needed to compute its digest and to update the indexes when it
 * changes.
 *
 * @param siblings the siblings, without their values if those are large; the metadata of many keys
 *     could otherwise fill the heap
 * @param valueBytes the total size of the values, including omitted ones
 * @param change the key's number in the change index
 */
record KeyMetadata(Siblings siblings, long valueBytes, long change) {
  private static final long MAX_KEPT_BYTES = 2048;

  static KeyMetadata of(StoredSiblings stored) {
    Siblings siblings = stored.siblings();
    long bytes = siblings.valueBytes();
    if (hasLargeValues(siblings)) {
      List<Version> bare = siblings.versions().stream().map(Version::withoutValue).toList();
      siblings = new Siblings(siblings.context(), bare, siblings.newest());
    }
    return new KeyMetadata(siblings, bytes, stored.change());
  }

  static boolean hasLargeValues(Siblings siblings) {
    return siblings.valueBytes() > MAX_KEPT_BYTES;
  }
}
