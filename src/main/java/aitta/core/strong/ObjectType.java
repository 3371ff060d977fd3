package aitta.core.strong;

import aitta.core.codec.MalformedException;
import aitta.core.model.PartKind;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The data type of an object in a strong bucket. Types with fields are stored by {@link Fields}. A
 * type that needs a secondary index extends that class, as {@link StoredSortedSet} does.
 */
public enum ObjectType {
  /** An opaque byte string. */
  VALUE('v', null),
  /** Named fields, each with a value. */
  MAP('m', PartKind.MAP),
  /** Unique members without values. */
  SET('s', PartKind.SET),
  /** Unique members that are ordered by a numeric score. */
  SORTED_SET('r', PartKind.RANKING),
  /** A sequence of elements that are addressed by index, stored by {@link StoredList}. */
  LIST('l', PartKind.LIST),
  /** A sequence of entries that are ordered by id, stored by {@link StreamEntries}. */
  STREAM('e', PartKind.STREAM);

  private final char code;
  private final @Nullable PartKind fieldKind;

  ObjectType(char code, @Nullable PartKind fieldKind) {
    this.code = code;
    this.fieldKind = fieldKind;
  }

  /**
   * Returns the {@link PartKind} in the keys of this type's fields or elements, or null for a plain
   * value.
   */
  public @Nullable PartKind fieldKind() {
    return fieldKind;
  }

  /** Returns the name that the HTTP API uses for this type, where a sorted set is a "ranking". */
  public String apiName() {
    return (fieldKind == null ? name() : fieldKind.name()).toLowerCase(Locale.ROOT);
  }

  /** Returns whether an object of this type is deleted when its last field is removed. */
  boolean isDeletedWhenEmpty() {
    return this != VALUE && this != STREAM;
  }

  public static ObjectType of(PartKind fieldKind) {
    for (ObjectType kind : values()) {
      if (kind.fieldKind == fieldKind) {
        return kind;
      }
    }
    throw new IllegalArgumentException("no object type has fields of kind " + fieldKind);
  }

  byte code() {
    return (byte) code;
  }

  static ObjectType of(int code) {
    for (ObjectType kind : values()) {
      if (kind.code == code) {
        return kind;
      }
    }
    throw new MalformedException("a stored object has the unknown type code " + code);
  }
}
