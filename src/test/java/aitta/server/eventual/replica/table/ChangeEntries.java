package aitta.server.eventual.replica.table;

import aitta.core.model.Key;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableRows;
import java.util.Map;
import java.util.TreeMap;

/** Checks the consistency of the change index in a replica's table. */
public final class ChangeEntries {
  private static final byte[] INDEX = {0, 'n'};

  private ChangeEntries() {}

  /**
   * Checks that the change index has exactly one matching entry for each key.
   *
   * @return a description of the mismatch, or an empty string if there is none
   */
  public static String wrong(TableRows store, TableId table) {
    Map<Key, Long> entries = new TreeMap<>();
    try (RowScan scan = store.scan(table, INDEX, RowNames.endOf(INDEX))) {
      while (scan.next()) {
        Key key = RowNames.keyOf(scan.value());
        long number = RowNames.numberOf(scan.row());
        if (entries.put(key, number) != null) {
          return key + " has two entries";
        }
      }
    }
    Map<Key, Long> keys = new TreeMap<>();
    try (RowScan scan = store.scan(table, RowNames.FIRST_KEY, null)) {
      while (scan.next()) {
        keys.put(RowNames.keyOf(scan.row()), StoredSiblings.decode(scan.value()).change());
      }
    }
    return entries.equals(keys) ? "" : "keys " + keys + ", entries " + entries;
  }
}
