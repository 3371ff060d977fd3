package aitta.core.strong;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.strong.Fields.Field;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.LogTime;
import aitta.core.strong.row.Rows;
import aitta.core.strong.row.Rows.Row;
import aitta.core.strong.row.Scan;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import java.util.Objects;

/**
 * Exports the objects of a range for backups, in the form in which a client would write them: one
 * key per value or field, with all times in epoch milliseconds.
 */
public final class SavedObjects {
  /** Receives the exported values and fields. */
  public interface Visitor<E extends Exception> {
    /**
     * Visits a value, or one field of an object.
     *
     * @param version the single current version, with the object's expiry time
     */
    void visit(Key key, Siblings version) throws E;
  }

  private SavedObjects() {}

  /**
   * Returns an object's version, even if the object has expired. The version of a collection does
   * not include its fields.
   *
   * @return empty siblings if the object does not exist
   */
  public static Siblings find(Rows rows, Key key) {
    byte[] row = rows.get(Layout.object(key));
    if (row == null) {
      return Siblings.EMPTY;
    }
    StoredObject object = StoredObject.decode(key, row);
    return Versions.of(key, object.value(), object, LogTime.recordedIn(rows));
  }

  /**
   * Visits all objects that have not expired at the wall-clock time {@code millis}.
   *
   * @throws aitta.core.codec.MalformedException if a row is damaged
   */
  public static <E extends Exception> void visit(Rows rows, long millis, Visitor<E> visitor)
      throws E {
    LogTime time = LogTime.recordedIn(rows);
    for (Row row : Scan.of(rows, Layout.OBJECTS)) {
      StoredObject object = StoredObject.decode(Layout.keyOf(row.name()), row.stored());
      if (!object.isExpiredAt(time.toLog(millis))) {
        visit(rows, object, time, visitor);
      }
    }
  }

  private static <E extends Exception> void visit(
      Rows rows, StoredObject object, LogTime time, Visitor<E> visitor) throws E {
    long expires = time.toWall(object.expiresAtMillis());
    if (object.kind() == ObjectType.VALUE) {
      visitor.visit(object.key(), Versions.of(object.value(), expires));
      return;
    }
    if (object.kind() == ObjectType.STREAM) {
      visitor.visit(
          object.key().part(PartKind.STREAM, new byte[0]), Versions.of(object.value(), expires));
    }
    for (Field field : Fields.scan(rows, object, new byte[0])) {
      boolean isElement = object.kind() == ObjectType.LIST;
      byte[] name = isElement ? StoredList.indexOf(object, field.name()) : field.name();
      Key key = object.key().part(Objects.requireNonNull(object.kind().fieldKind()), name);
      visitor.visit(key, Versions.of(key, field.value(), object, time));
    }
  }

  /**
   * Exports an object so that its states from different incremental backups can be merged.
   *
   * <p>The object's own key is visited first, even if the object is a collection or was deleted.
   * The causal contexts of the object and of all its fields contain the id of the object's last
   * change. If a field from an earlier backup has a lower id than its object, that field has since
   * been deleted.
   *
   * @param object the key of a changed object; see {@link ChangeIndex}
   */
  public static <E extends Exception> void visitForJoin(Rows rows, Key object, Visitor<E> visitor)
      throws E {
    byte[] row = rows.get(Layout.object(object));
    if (row == null) {
      long deleted = ChangeIndex.deletion(rows, object);
      if (deleted != 0) { // A deletion whose grace period has passed is no longer recorded.
        visitor.visit(object, marker(deleted));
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
        LogTime.recordedIn(rows),
        (key, version) ->
            visitor.visit(
                key,
                new Siblings(
                    whole.context().join(version.context()),
                    version.versions(),
                    version.newest())));
  }

  private static Siblings marker(long change) {
    return Versions.contextOnly(new Dot(Dot.DECIDED, change));
  }

  /** Visits all objects as {@link #visitForJoin} does. */
  public static <E extends Exception> void visitAllForJoin(Rows rows, Visitor<E> visitor) throws E {
    for (Row row : Scan.of(rows, Layout.OBJECTS)) {
      visitForJoin(rows, Layout.keyOf(row.name()), visitor);
    }
  }

  /**
   * Returns the newer of two states that {@link #visitForJoin} exported for the same key. {@link
   * Siblings#join} cannot be used, because different states may have the same dot: a list element
   * keeps its dot when its index changes, and a field keeps its dot when the expiry changes.
   */
  public static Siblings newer(Siblings one, Siblings other) {
    return lastChange(one) > lastChange(other) ? one : other;
  }

  /** Returns the change id in a context that {@link #visitForJoin} produced. */
  public static long lastChange(Siblings siblings) {
    return siblings.context().highestOf(Dot.DECIDED);
  }
}
