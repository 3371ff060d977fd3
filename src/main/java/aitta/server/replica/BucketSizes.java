package aitta.server.replica;

import aitta.core.model.BoundedMap;
import aitta.core.model.Key;
import aitta.core.version.HybridTime;
import aitta.core.version.ObjectEnd;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.core.version.Version;
import aitta.server.storage.RowChange;
import aitta.server.storage.RowScan;
import aitta.server.storage.RowStore;
import aitta.server.storage.TableId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Number and size of the objects in each bucket; an object with fields is one. Objects with a time
 * to live are counted in one row for each rounded time of expiry. Readers skip rows whose time has
 * passed, so an expired object stops counting before it is collected. Used by one thread.
 */
final class BucketSizes {
  /** Rows in memory for all replicas of a node; some 5 MB. */
  private static final int MAX_CACHED = 1 << 15;

  /** An expiry is rounded by at most 1/32 of its time to live. */
  private static final int PRECISION = 32;

  /**
   * Share of one object in the size of its bucket.
   *
   * @param end its rounded expiry, ms since 1970; 0 for never
   */
  private record Counted(boolean isThere, long bytes, long end) {
    static final Counted NONE = new Counted(false, 0, 0);

    static Counted of(PartCount fields) {
      return fields.live() == 0 ? NONE : new Counted(true, fields.bytes(), fields.end());
    }
  }

  private final TableId table;
  private final RowStore store;
  private final BooleanSupplier hasParts;
  private final Map<String, RangeStatistics> sizes; // as in the last event

  /**
   * @param hasParts whether some object of the replica may have parts; else no row says how many
   * @param ranges Q
   */
  BucketSizes(TableId table, RowStore store, BooleanSupplier hasParts, int ranges) {
    this.table = table;
    this.store = store;
    this.hasParts = hasParts;
    this.sizes = BoundedMap.ofLastUsed(Math.max(1, MAX_CACHED / ranges));
  }

  /** Adds the changes that belong to a batch. The batch before it must be in the store. */
  void addRows(ReplicaState.Batch batch, List<RowChange> rows) {
    Map<String, RangeStatistics> growth = new HashMap<>();
    Map<Key, List<Key>> parts = new LinkedHashMap<>(); // by their objects
    batch
        .after()
        .forEach(
            (key, after) -> {
              if (key.isPart()) {
                parts.computeIfAbsent(key.object(), object -> new ArrayList<>()).add(key);
              } else if (!key.isPart()) {
                long bytes = after.valueBytes() - batch.growth().get(key).bytes();
                add(key.bucket(), counted(batch.before().get(key), bytes), -1, growth);
                add(key.bucket(), counted(after, after.valueBytes()), 1, growth);
                if (hasParts.getAsBoolean() && store.get(table, RowNames.partCount(key)) != null) {
                  parts.computeIfAbsent(key, object -> new ArrayList<>());
                }
              }
            });
    parts.forEach((object, changed) -> addFields(batch, object, changed, growth, rows));
    growth.forEach((name, change) -> addSize(name, change, rows));
  }

  private static Counted counted(Siblings value, long bytes) {
    Version last = null;
    for (Version version : value.versions()) {
      if (!version.deleted() && (last == null || isLater(version, last))) {
        last = version;
      }
    }
    return last == null
        ? Counted.NONE
        : new Counted(
            true,
            bytes,
            rounded(last.expiresAtMillis(), HybridTime.ofMillis(last.lastModifiedMillis())));
  }

  private static boolean isLater(Version version, Version other) {
    return other.expiresAtMillis() != 0
        && (version.expiresAtMillis() == 0 || version.expiresAtMillis() > other.expiresAtMillis());
  }

  /**
   * Rounds the expiry of an object, so that few rows are enough for all objects.
   *
   * @param end 0 for never
   * @param timestamp of the write that has set it
   */
  private static long rounded(long end, long timestamp) {
    long left = Math.max(1, end - HybridTime.millis(timestamp));
    long step = Math.max(1, Long.highestOneBit(left) / PRECISION);
    return end == 0 ? 0 : Math.max(1, (end + step / 2) / step * step);
  }

  private static void add(
      String bucket, Counted object, int sign, Map<String, RangeStatistics> growth) {
    if (object.isThere()) {
      growth.merge(
          RowNames.sizeUntil(bucket, object.end()),
          new RangeStatistics(sign, sign * object.bytes()),
          RangeStatistics::plus);
    }
  }

  private void addSize(String name, RangeStatistics change, List<RowChange> rows) {
    if (change.equals(RangeStatistics.NONE)) {
      return; // as for most overwrites
    }
    byte[] row = RowNames.size(name);
    RangeStatistics before = sizes.get(name);
    if (before == null) {
      byte[] stored = store.get(table, row);
      before = stored == null ? RangeStatistics.NONE : RangeStatistics.decode(stored);
    }
    RangeStatistics sum = before.plus(change);
    RangeStatistics after = new RangeStatistics(Math.max(0, sum.keys()), Math.max(0, sum.bytes()));
    sizes.put(name, after);
    rows.add(new RowChange(row, after.equals(RangeStatistics.NONE) ? null : after.encode()));
  }

  /** Siblings of a key as they are after a batch, or were before it. */
  private Siblings of(Key key, Map<Key, Siblings> changed) {
    Siblings siblings = changed.get(key);
    if (siblings != null) {
      return siblings;
    }
    byte[] stored = store.get(table, RowNames.of(key));
    return stored == null ? Siblings.EMPTY : SiblingsFormat.decode(stored);
  }

  private void addFields(
      ReplicaState.Batch batch,
      Key object,
      List<Key> changed,
      Map<String, RangeStatistics> growth,
      List<RowChange> rows) {
    byte[] row = RowNames.partCount(object);
    PartCount before = PartCount.of(object, table, store);
    long parts = before.parts();
    for (Key part : changed) {
      boolean had = !batch.before().get(part).isEmpty();
      if (had == batch.after().get(part).isEmpty()) {
        parts += had ? -1 : 1;
      }
    }
    FieldCount count = new FieldCount(of(object, batch.after()));
    Siblings rowBefore = batch.before().get(object); // null if it has not changed
    if (rowBefore == null || count.end.endsSame(ObjectEnd.of(rowBefore))) {
      count.live = before.live();
      count.bytes = before.bytes();
      for (Key part : changed) {
        Siblings after = batch.after().get(part);
        long bytes = after.valueBytes() - batch.growth().get(part).bytes();
        count.add(batch.before().get(part), bytes, -1);
        count.add(after, after.valueBytes(), 1);
      }
    } else {
      count.addAll(object, batch.after(), changed);
    }
    boolean keepsEnd = rowBefore == null && before.live() > 0;
    long end = rounded(count.end.expiresAtMillis(), count.object.highestTimestamp());
    PartCount after =
        new PartCount(
            parts,
            Math.max(0, count.live),
            Math.max(0, count.bytes),
            count.live <= 0 || count.hasEndless ? 0 : keepsEnd ? before.end() : end);
    add(object.bucket(), Counted.of(before), -1, growth);
    add(object.bucket(), Counted.of(after), 1, growth);
    if (!after.equals(before)) {
      rows.add(new RowChange(row, after.parts() <= 0 ? null : after.encode()));
    }
  }

  /** Counts live fields of an object with this row. */
  private final class FieldCount {
    private final Siblings object;
    private final ObjectEnd end;
    private long live;
    private long bytes;
    private boolean hasEndless; // whether a field was added after the object had expired

    FieldCount(Siblings object) {
      this.object = object;
      this.end = ObjectEnd.of(object);
    }

    /**
     * @param all bytes of the field's values, which may have been left out
     */
    void add(Siblings field, long all, int sign) {
      Siblings shown = field.withObject(object).shown(0);
      if (shown.versions().stream().anyMatch(version -> !version.deleted())) {
        live += sign;
        bytes += sign * all;
        hasEndless |=
            sign > 0
                && end.expiresAtMillis() != 0
                && shown.versions().stream()
                    .anyMatch(one -> !one.deleted() && one.expiresAtMillis() == 0);
      }
    }

    /** Adds all fields: those that have changed, and those that are stored. */
    void addAll(Key of, Map<Key, Siblings> newest, List<Key> changed) {
      for (Key part : changed) {
        add(newest.get(part), newest.get(part).valueBytes(), 1);
      }
      byte[] from = RowNames.parts(of, null);
      try (RowScan scan = store.scan(table, from, RowNames.endOf(from))) {
        while (scan.next()) {
          if (!newest.containsKey(RowNames.keyOf(scan.row()))) {
            Siblings field = SiblingsFormat.decode(scan.value());
            add(field, field.valueBytes(), 1);
          }
        }
      }
    }
  }
}
