package aitta.server.eventual.replica.table;

import aitta.core.model.Key;

/**
 * The change that an event makes to one key, from which the key's index rows are derived.
 *
 * @param row the name of the key's row
 * @param after the new siblings, which are empty if the key was garbage-collected
 */
record KeyChange(Key key, byte[] row, KeyMetadata before, StoredSiblings after) {

  /** Returns the resulting change in the range's key count and size. */
  RangeStatistics growth() {
    long omittedBytes = before.valueBytes() - before.siblings().valueBytes();
    return new RangeStatistics(0, -omittedBytes).changed(before.siblings(), after.siblings());
  }
}
