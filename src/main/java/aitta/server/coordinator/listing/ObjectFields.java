package aitta.server.coordinator.listing;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.core.version.Version;
import aitta.server.replica.PartCount;
import aitta.server.replica.RowNames;
import aitta.server.storage.RowScan;
import aitta.server.storage.RowStore;
import aitta.server.storage.TableId;

/** Finds out whether an object has live fields, in a snapshot of the store. */
final class ObjectFields {
  /**
   * @param live kind of the first live field; null for none
   * @param expiresAtMillis of the object, ms since 1970; 0 for never
   * @param readBytes size of the rows that were read
   */
  record Found(PartKind live, long expiresAtMillis, long readBytes) {}

  private ObjectFields() {}

  /**
   * Reads the parts of one object until a field is live.
   *
   * @param scan at the object's first part; moved on
   */
  static Found find(RowScan scan, TableId table, RowStore store, long nowMillis) {
    Key part = RowNames.keyOf(scan.row());
    Key object = part.object();
    if (PartCount.of(object, table, store).isAllDead()) {
      return new Found(null, 0, 0);
    }
    Siblings own = stored(object, table, store);
    long bytes = 0;
    while (true) {
      byte[] value = scan.value();
      bytes += value.length;
      Siblings shown = SiblingsFormat.decode(value).withObject(own).shown(nowMillis);
      for (Version version : shown.versions()) {
        if (version.isLive(nowMillis)) {
          return new Found(part.kind(), version.expiresAtMillis(), bytes);
        }
      }
      if (!scan.next()) {
        break;
      }
      part = RowNames.keyOf(scan.row());
      if (!part.object().equals(object)) {
        break;
      }
    }
    return new Found(null, 0, bytes);
  }

  private static Siblings stored(Key key, TableId table, RowStore store) {
    byte[] value = store.get(table, RowNames.of(key));
    return value == null ? Siblings.EMPTY : SiblingsFormat.decode(value);
  }
}
