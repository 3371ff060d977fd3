package aitta.server.eventual.replica.table;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableRows;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Discards the expired values of keys that have several siblings, some of which may be live. It
 * passes through the index of those keys whenever a value is due. An index row holds the earliest
 * expiry time of the key's values, or is empty if none expires. Not thread-safe.
 *
 * <p>Release 1.1.0 neither reads nor updates these times. The first pass after a start therefore
 * reads each listed key, and stores it again if its time is wrong.
 */
final class ExpiringSiblings {
  private static final long NEVER = Long.MAX_VALUE;
  private static final byte[] END = RowNames.endOf(RowNames.CONFLICTS);

  private byte @Nullable [] position = RowNames.CONFLICTS; // Null between passes.
  private long nextPassMillis = NEVER;
  private boolean isFirstPass = true;

  /** Returns the value of a key's index row, and notes when the key must be visited. */
  byte[] listed(Siblings siblings) {
    long expiry = firstExpiry(siblings);
    nextPassMillis = Math.min(nextPassMillis, expiry);
    return expiry == NEVER ? new byte[0] : ByteBuffer.allocate(Long.BYTES).putLong(expiry).array();
  }

  private static long firstExpiry(Siblings siblings) {
    return siblings.versions().stream()
        .filter(one -> !one.deleted() && one.expiresAtMillis() != 0)
        .mapToLong(Version::expiresAtMillis)
        .reduce(NEVER, Math::min);
  }

  /**
   * Visits the next page of the index. Reads nothing if no pass is due.
   *
   * @return whether to continue at once; after a page without a change, the next sweep continues
   */
  boolean visitPage(
      TableRows store,
      TableId table,
      long millis,
      Function<Key, Siblings> read,
      BiConsumer<Key, Siblings> write) {
    if (position == null) {
      if (millis < nextPassMillis) {
        return false;
      }
      position = RowNames.CONFLICTS;
      nextPassMillis = NEVER;
    }
    int keys = 0;
    long bytes = 0;
    boolean hasChanged = false;
    try (RowScan scan = store.scan(table, position, END)) {
      for (int rows = 0; scan.next(); rows++) {
        position = scan.row();
        if (ExpiringKeys.isPageFull(rows, keys, bytes)) {
          return hasChanged;
        }
        long expiry = scan.value().length == 0 ? NEVER : ByteBuffer.wrap(scan.value()).getLong();
        if (expiry > millis) {
          nextPassMillis = Math.min(nextPassMillis, expiry);
        }
        if (expiry <= millis || isFirstPass) {
          Key key =
              RowNames.keyOf(
                  Arrays.copyOfRange(position, RowNames.CONFLICTS.length, position.length));
          Siblings held = read.apply(key);
          keys++;
          bytes += held.valueBytes();
          if (held.holdsValues() && (expiry <= millis || expiry != firstExpiry(held))) {
            write.accept(key, held.withoutValuesExpiredBy(millis));
            hasChanged = true;
          }
        }
      }
    }
    position = null;
    isFirstPass = false;
    return false;
  }
}
