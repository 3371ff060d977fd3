package aitta.core.strong;

import aitta.core.model.Key;
import aitta.core.strong.Fields.Field;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A view of an object that stores each of its parts in a row of its own: a map, set, sorted set,
 * list or stream. The object need not exist.
 */
public abstract class StoredCollection {
  final ObjectStore store;
  final Key key;
  private final ObjectType kind;

  StoredCollection(ObjectStore store, Key key, ObjectType kind) {
    this.store = store;
    this.key = key;
    this.kind = kind;
  }

  /** Returns the current state of the object, or null if it does not exist. */
  public @Nullable StoredObject object() {
    return store.find(key, kind);
  }

  StoredObject existing() {
    return Objects.requireNonNull(object());
  }

  /**
   * Returns the object or, if it is null, an empty one whose generation is the id of the change.
   */
  StoredObject orNew(@Nullable StoredObject object, StoredValue first) {
    return object != null
        ? object
        : new StoredObject(key, kind, first, ObjectStore.NEVER, first.change(), 0, 0);
  }

  public long count() {
    StoredObject object = object();
    return object == null ? 0 : object.count();
  }

  /** Returns the value of the part with this name, or null if there is none. */
  public abstract @Nullable StoredValue find(byte[] name);

  /** Returns the parts in the order of their sort keys, from an inclusive lower bound onwards. */
  public abstract Iterable<Field> from(byte[] sortKey);
}
