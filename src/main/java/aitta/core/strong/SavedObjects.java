package aitta.core.strong;

import aitta.core.codec.Input;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.strong.Fields.Field;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Rows;
import aitta.core.strong.row.Rows.Row;
import aitta.core.strong.row.Scan;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;

/** Shows all objects of a range as a client would write them: each field by itself. */
public final class SavedObjects {
  /** Receives objects and fields. */
  public interface Visitor<E extends Exception> {
    /**
     * Visits an object, or a field of one.
     *
     * @param version the one that there is, with the expiry of the object
     */
    void visit(Key key, Siblings version) throws E;
  }

  private SavedObjects() {}

  /**
   * Finds an object, whether it has ended or not. One with fields has a version without a value.
   *
   * @return empty for none
   */
  public static Siblings find(Rows rows, Key key) {
    byte[] row = rows.get(Layout.object(key));
    if (row == null) {
      return Siblings.EMPTY;
    }
    StoredObject object = StoredObject.decode(key, row);
    return Versions.of(object.value(), object.expiresAtMillis());
  }

  /**
   * Visits all that has not ended by some time.
   *
   * @throws aitta.core.codec.MalformedException if a row is damaged
   */
  public static <E extends Exception> void visit(Rows rows, long millis, Visitor<E> visitor)
      throws E {
    for (Row row : Scan.of(rows, Layout.OBJECTS)) {
      StoredObject object = StoredObject.decode(Layout.keyOf(row.name()), row.value());
      if (!object.hasEndedBy(millis)) {
        visit(rows, object, visitor);
      }
    }
  }

  private static <E extends Exception> void visit(
      Rows rows, StoredObject object, Visitor<E> visitor) throws E {
    long expires = object.expiresAtMillis();
    if (object.kind() == ObjectType.VALUE) {
      visitor.visit(object.key(), Versions.of(object.value(), expires));
      return;
    }
    if (object.kind() == ObjectType.STREAM) {
      visitor.visit(
          object.key().part(PartKind.STREAM, new byte[0]), Versions.of(object.value(), expires));
    }
    for (Row one : Scan.of(rows, Layout.numbered(Layout.FIELDS, object.generation()))) {
      Field field = Field.of(one);
      boolean isElement = object.kind() == ObjectType.LIST;
      byte[] name = isElement ? StoredList.placeOf(object, field.name()) : field.name();
      Key key = object.key().part(object.kind().part(), name);
      visitor.visit(key, Versions.of(field.value(), expires));
    }
  }

  /**
   * Visits an object so that states of different times can be joined. First comes the object
   * itself, with a context that names its last change, also if it has fields or is deleted. The
   * contexts of its fields name the same change: whatever has another one was deleted meanwhile.
   *
   * @param object that has changed, see {@link ChangeIndex}
   */
  public static <E extends Exception> void visitForJoin(Rows rows, Key object, Visitor<E> visitor)
      throws E {
    byte[] row = rows.get(Layout.object(object));
    if (row == null) {
      byte[] deleted = rows.get(Layout.deleted(object));
      if (deleted != null) { // else it has ended long ago
        visitor.visit(object, marker(new Input(deleted).getVarint()));
      }
      return;
    }
    StoredObject found = StoredObject.decode(object, row);
    Siblings whole = marker(found.change());
    if (found.kind() != ObjectType.VALUE) {
      visitor.visit(object, whole);
    }
    visit(
        rows,
        found,
        (key, version) ->
            visitor.visit(
                key,
                new Siblings(
                    whole.context().join(version.context()),
                    version.versions(),
                    version.newest())));
  }

  private static Siblings marker(long change) {
    return Versions.without(new Dot(Dot.DECIDED, change));
  }

  /** Visits all objects as {@link #visitForJoin} does. */
  public static <E extends Exception> void visitAllForJoin(Rows rows, Visitor<E> visitor) throws E {
    for (Row row : Scan.of(rows, Layout.OBJECTS)) {
      visitForJoin(rows, Layout.keyOf(row.name()), visitor);
    }
  }

  /**
   * Returns the later of two states from {@link #visitForJoin}. They are not joined as siblings
   * are: an element keeps its dot when it moves to another place, and a field when the expiry
   * changes.
   */
  public static Siblings newer(Siblings one, Siblings other) {
    return lastChange(one) > lastChange(other) ? one : other;
  }

  /** Number of the last change in a context from {@link #visitForJoin}. */
  public static long lastChange(Siblings siblings) {
    return siblings.context().highestOf(Dot.DECIDED);
  }
}
