package aitta.core.strong;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.feed.KnownPlaces;
import aitta.core.model.Key;
import aitta.core.quorum.ListEntry;
import aitta.core.quorum.ListRequest.Show;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows;
import aitta.core.strong.row.Rows.Row;
import aitta.core.strong.row.Scan;
import aitta.core.strong.row.Transaction;
import java.util.ArrayList;
import java.util.List;

/**
 * Index of the last change of each object, for readers that follow a bucket. An object with fields
 * has one, too. Deleted objects stay in it for a while, since nothing else is left of them.
 */
public final class ChangeIndex {
  /** Deleted objects of a range that are remembered, however short a time; some 20 MB. */
  static final int MAX_DELETED = 100_000;

  /** Stands for all places from before the first change. */
  private static final KnownPlaces UNCHANGED = KnownPlaces.NONE.started(1, 0);

  /**
   * An object that has changed, as it is now.
   *
   * @param number of its last change
   * @param entry null if it is deleted
   */
  public record Changed(long number, Key key, ListEntry entry) {}

  private ChangeIndex() {}

  /**
   * Notes that an object has changed.
   *
   * @param before null for none
   * @param after null for none
   */
  static void note(Transaction rows, Key key, StoredObject before, StoredObject after) {
    if (before != null) {
      rows.put(Layout.change(key.bucket(), before.change()), null);
    } else {
      long last = deletion(rows, key);
      if (last != 0) {
        forget(rows, key, last);
        setDeleted(rows, deleted(rows) - 1);
      }
    }
    long change = after == null ? rows.nextChange() : after.change();
    rows.put(Layout.change(key.bucket(), change), key.name());
    if (after == null) {
      rows.put(Layout.deleted(key), new Output(10).putVarint(change).toBytes());
      Output order = new Output(key.name().length + 150).putVarint(rows.millis());
      key.writeTo(order);
      rows.put(Layout.numbered(Layout.DELETED_LAST, change), order.toBytes());
      setDeleted(rows, deleted(rows) + 1);
    }
  }

  /** Number of the change that has deleted an object; 0 if that is not remembered. */
  static long deletion(Rows rows, Key key) {
    byte[] last = rows.get(Layout.deleted(key));
    return last == null ? 0 : new Input(last).getVarint();
  }

  /** Number of deleted objects that are remembered. */
  private static long deleted(Rows rows) {
    byte[] row = rows.get(Layout.DELETES);
    return row == null ? 0 : new Input(row).getVarint();
  }

  private static void setDeleted(Transaction rows, long count) {
    rows.put(Layout.DELETES, count == 0 ? null : new Output(10).putVarint(count).toBytes());
  }

  private static void forget(Transaction rows, Key key, long change) {
    rows.put(Layout.change(key.bucket(), change), null);
    rows.put(Layout.deleted(key), null);
    rows.put(Layout.numbered(Layout.DELETED_LAST, change), null);
  }

  /**
   * Forgets objects that were deleted long ago.
   *
   * @param graceMillis time for which they are remembered, unless there are too many
   * @param max most objects
   * @return whether there may be more to forget now
   */
  public static boolean forget(Transaction rows, long graceMillis, int max) {
    KnownPlaces places = places(rows);
    long count = deleted(rows);
    int left = max;
    for (Row row : count == 0 ? List.<Row>of() : Scan.of(rows, Layout.DELETED_LAST)) {
      Input in = new Input(row.value());
      boolean isOld = in.getVarint() + graceMillis <= rows.millis();
      if (left == 0 || rows.isHalfFull() || !isOld && count <= MAX_DELETED) {
        break;
      }
      long change = Layout.numberOf(row.name());
      Key key = Key.readFrom(in);
      forget(rows, key, change);
      places = places.forgotten(key.bucket(), change);
      count--;
      left--;
    }
    if (left < max) {
      setDeleted(rows, count);
      rows.put(Layout.PLACES, places.encode());
    }
    return left == 0 || count > 0 && rows.isHalfFull();
  }

  /** When a deleted object is to be forgotten next; {@link ObjectStore#NEVER} if there is none. */
  public static long nextEnd(Rows rows, long graceMillis) {
    Row first = rows.first(Layout.DELETED_LAST);
    return first != null ? new Input(first.value()).getVarint() + graceMillis : ObjectStore.NEVER;
  }

  /**
   * Records that an entry has the first changes of a leader. After a rollback or an accepted loss,
   * readers may know other changes with the same numbers, so each leader has its own start id.
   *
   * @param leader fresh random id of its term
   */
  public static void begin(Transaction entry, long leader) {
    KnownPlaces places = places(entry).started(leader, next(entry, entry.beforeFirst()));
    entry.putAnyway(Layout.PLACES, places.encode());
  }

  /** Records the end of an entry's changes. To be called last, after {@link #begin}. */
  public static void end(Transaction entry) {
    entry.putAnyway(Layout.NEXT_CHANGE, new Output(10).putVarint(entry.lastChange() + 1).toBytes());
  }

  /**
   * Returns the number after the last change. Unlike the log index, it does not grow with the empty
   * entries of elections, which would hide that a rollback has removed changes.
   *
   * @param otherwise returned if no entry has recorded its end
   */
  public static long next(Rows rows, long otherwise) {
    byte[] row = rows.get(Layout.NEXT_CHANGE);
    return row == null ? otherwise : new Input(row).getVarint();
  }

  /** Returns the row that makes all readers from before a change begin again. */
  public static Row forgetBefore(long change) {
    return new Row(Layout.PLACES, UNCHANGED.forgotten(change - 1).encode());
  }

  /** What is known of readers' places, the same at every owner. */
  public static KnownPlaces places(Rows rows) {
    byte[] row = rows.get(Layout.PLACES);
    return row == null ? UNCHANGED : KnownPlaces.decode(row);
  }

  /**
   * Objects of a bucket in the order of their last changes. Those whose time is over are there
   * until an entry has deleted them.
   *
   * @param from number of the first change
   */
  public static Iterable<Changed> of(Rows rows, String bucket, long from, Show show) {
    return new Scan<>(
        rows,
        Layout.change(bucket, from),
        Layout.behind(Layout.changes(bucket)),
        false,
        row -> changed(rows, bucket, row, show));
  }

  /**
   * Lists the objects of all buckets that have changed since some change, or were deleted.
   *
   * @param from number of the first change
   * @param max longest list
   * @return null if it would be longer, or deletes are forgotten that belong to it
   */
  public static List<Key> since(Rows rows, long from, int max) {
    if (from < places(rows).highestFloor()) {
      return null;
    }
    List<Key> keys = new ArrayList<>();
    byte[] at = Layout.CHANGES;
    while (keys.size() <= max) {
      Row row = rows.first(at, Layout.behind(Layout.CHANGES));
      if (row == null) {
        return keys;
      }
      String bucket = Layout.bucketOf(row.name());
      if (Layout.changeOf(row.name()) < from) {
        at = Layout.change(bucket, from);
      } else {
        keys.add(new Key(bucket, row.value()));
        at = Layout.next(row.name());
      }
    }
    return null;
  }

  private static Changed changed(Rows rows, String bucket, Row row, Show show) {
    Key key = new Key(bucket, row.value());
    byte[] object = rows.get(Layout.object(key));
    ListEntry entry =
        object == null ? null : RangeListing.entry(RangeListing.nameOf(key), object, show, 0);
    return new Changed(Layout.changeOf(row.name()), key, entry);
  }

  /** Objects that an entry has changed. */
  public static List<Key> in(EntryEffects effects) {
    List<Key> keys = new ArrayList<>();
    for (Row row : effects.rows()) {
      if (row.value() != null && row.startsWith(Layout.CHANGES)) {
        keys.add(new Key(Layout.bucketOf(row.name()), row.value()));
      }
    }
    return keys;
  }
}
