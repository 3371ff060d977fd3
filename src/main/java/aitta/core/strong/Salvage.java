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
 * Copies the readable objects of damaged rows, each whole or not at all, and makes their indexes
 * anew. Nobody knows where damage ends, so the objects, and the index of their changes, are each
 * read from both ends. What has been copied is passed over, so it may begin again. For one thread.
 */
public final class Salvage {
  private static final int PART_STEPS = 1_000;
  private static final int PART_BYTES = 128 << 10;

  private final Rows damaged;
  private final Predicate<RuntimeException> isDamage;
  private final Deque<Iterator<Key>> names = new ArrayDeque<>();
  private StoredObject object; // being copied; null for none
  private Iterator<Row> fields; // of the object
  private long copied; // of its fields

  /**
   * @param isDamage whether a failure says that some of these rows cannot be read
   */
  public Salvage(Rows damaged, Predicate<RuntimeException> isDamage) {
    this.damaged = damaged;
    this.isDamage = isDamage;
    for (byte[] list : List.of(Layout.OBJECTS, Layout.CHANGES)) {
      for (boolean isBackwards : List.of(false, true)) {
        names.add(
            new Scan<>(damaged, list, Layout.behind(list), isBackwards, Salvage::keyOf).iterator());
      }
    }
  }

  private static Key keyOf(Row row) {
    return row.startsWith(Layout.OBJECTS)
        ? Layout.keyOf(row.name())
        : new Key(Layout.bucketOf(row.name()), row.value());
  }

  public boolean isOver() {
    return names.isEmpty();
  }

  /**
   * Returns the next changes of the copy, in their order; perhaps none.
   *
   * @param copy has all earlier ones
   */
  public List<Row> next(Rows copy) {
    Overlay rows = new Overlay(copy);
    List<Row> part = new ArrayList<>();
    long bytes = 0;
    for (int steps = 0; steps < PART_STEPS && bytes < PART_BYTES && !isOver(); steps++) {
      Transaction step = new Transaction(rows, 0, 0); // at a time when nothing has ended
      if (object == null) {
        findObject(rows);
      } else {
        copyRow(step);
      }
      EntryEffects effects = step.effects();
      rows.apply(effects);
      part.addAll(effects.rows());
      bytes += step.bytes();
    }
    return part;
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

  /** The object's own row comes last. Until then its fields count as those of a deleted one. */
  private void copyRow(Transaction step) {
    byte[] ended = Layout.numbered(Layout.ENDED, object.generation());
    try {
      // By the count, since a scan finds its end in the row behind it, which may be damaged.
      if (copied < object.rows() && fields.hasNext()) {
        step.put(ended, new byte[0]);
        copyField(step, fields.next());
      } else {
        step.put(ended, null);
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
        && step.get(row.name()) == null) { // else counted before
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
