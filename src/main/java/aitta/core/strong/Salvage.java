package aitta.core.strong;

import aitta.core.model.Key;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Overlay;
import aitta.core.strong.row.Rows;
import aitta.core.strong.row.Rows.Row;
import aitta.core.strong.row.Scan;
import aitta.core.strong.row.Transaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Copies the readable objects out of a damaged database table and rebuilds their indexes. Each
 * object is copied completely or not at all.
 *
 * <p>A scan stops at the first unreadable row. To find as many keys as possible, both the object
 * rows and the change index are scanned from both ends. Objects that are already in the copy are
 * skipped, so an interrupted salvage can be restarted. Not thread-safe.
 */
public final class Salvage {
  private static final int BATCH_STEPS = 1_000;
  private static final int BATCH_BYTES = 128 << 10;

  private final Rows damaged;
  private final Predicate<RuntimeException> isDamage;
  private final Deque<Iterator<Key>> names = new ArrayDeque<>();
  private StoredObject object; // The object being copied, or null.
  private Iterator<Row> fields; // The remaining field rows of that object.
  private long copied; // The number of its fields copied so far.

  /**
   * Prepares to copy the given rows.
   *
   * @param isDamage tests whether an exception means that some of the rows are unreadable
   */
  public Salvage(Rows damaged, Predicate<RuntimeException> isDamage) {
    this.damaged = damaged;
    this.isDamage = isDamage;
    for (byte[] list : List.of(Layout.OBJECTS, Layout.CHANGES)) {
      for (boolean isBackwards : List.of(false, true)) {
        names.add(
            new Scan<>(damaged, list, Layout.prefixEnd(list), isBackwards, Salvage::keyOf)
                .iterator());
      }
    }
  }

  private static Key keyOf(Row row) {
    return row.startsWith(Layout.OBJECTS)
        ? Layout.keyOf(row.name())
        : new Key(Layout.bucketOf(row.name()), row.value());
  }

  public boolean isDone() {
    return names.isEmpty();
  }

  /**
   * Returns the next batch of row changes to apply to the copy, in order. The batch may be empty.
   *
   * @param copy the target, to which all earlier batches have been applied
   */
  public List<Row> next(Rows copy) {
    Overlay rows = new Overlay(copy);
    List<Row> batch = new ArrayList<>();
    long bytes = 0;
    for (int steps = 0; steps < BATCH_STEPS && bytes < BATCH_BYTES && !isDone(); steps++) {
      Transaction step = new Transaction(rows, 0, 0); // At time 0, no object has expired.
      if (object == null) {
        findObject(rows);
      } else {
        copyRow(step);
      }
      EntryEffects effects = step.effects();
      rows.apply(effects);
      batch.addAll(effects.rows());
      bytes += step.bytes();
    }
    return batch;
  }

  private void findObject(Rows copy) {
    Key key = null;
    try {
      key = names.peek().hasNext() ? names.peek().next() : null;
      byte[] name = key == null ? null : Layout.object(key);
      byte[] row = name == null || copy.get(name) != null ? null : damaged.get(name);
      object = row == null ? null : StoredObject.decode(key, row);
    } catch (RuntimeException e) {
      requireDamage(e);
    }
    if (key == null) {
      names.pop();
    } else if (object != null) {
      fields = Scan.of(damaged, Layout.numbered(Layout.FIELDS, object.generation())).iterator();
      copied = 0;
    }
  }

  /**
   * Copies the next row of the current object. The object's own row is copied last. Until then its
   * fields are marked as garbage, so that an incomplete copy is cleaned up.
   */
  private void copyRow(Transaction step) {
    byte[] orphanMarker = Layout.numbered(Layout.ORPHANED, object.generation());
    try {
      // Check the count first: to detect its end, the scan would read the following row, which may
      // be damaged.
      if (copied < object.rows() && fields.hasNext()) {
        step.put(orphanMarker, new byte[0]);
        copyField(step, fields.next());
      } else {
        step.put(orphanMarker, null);
        new ObjectStore(step).replace(null, object);
        object = null;
      }
    } catch (RuntimeException e) {
      requireDamage(e);
      object = null;
    }
  }

  private void copyField(Transaction step, Row row) {
    copied++;
    if (object.kind() == ObjectType.SORTED_SET
        // A member that an earlier attempt has copied is already in the score index.
        && step.get(row.name()) == null) {
      Fields.Field member = Fields.Field.of(row);
      new StoredSortedSet(new ObjectStore(step), object.key())
          .index(object.generation(), member.name(), null, member.value(), copied);
    }
    if (object.kind() == ObjectType.STREAM
        && GroupRecord.isNamedBy(Layout.restOf(row.name()))
        && ConsumerGroups.decode(row) instanceof GroupRecord.Pending entry) {
      step.put(entry.indexRow(object.generation()), new byte[0]);
    }
    step.put(row.name(), row.value());
  }

  private void requireDamage(RuntimeException e) {
    if (!isDamage.test(e)) {
      throw e;
    }
  }
}
