package aitta.core.strong;

import aitta.core.codec.MalformedException;
import aitta.core.model.PartKind;
import java.util.Locale;

/**
 * What an object is. A kind with fields is stored by {@link Fields}; one that needs an index of
 * them extends that, as {@link StoredSortedSet} does.
 */
public enum ObjectType {
  /** Bytes, whole. */
  VALUE('v', null),
  /** Fields with values. */
  MAP('m', PartKind.MAP),
  /** Members. */
  SET('s', PartKind.SET),
  /** Members with scores, also in the order of these. */
  SORTED_SET('r', PartKind.RANKING),
  /** Elements with places instead of names, stored by {@link StoredList}. */
  LIST('l', PartKind.LIST),
  /** Entries with ids, stored by {@link StreamEntries}. */
  STREAM('e', PartKind.STREAM);

  private final char code;
  private final PartKind part;

  ObjectType(char code, PartKind part) {
    this.code = code;
    this.part = part;
  }

  /** Kind of its fields, as requests name them; null for none. */
  public PartKind part() {
    return part;
  }

  /** Returns the name that the HTTP API uses for this type, where a sorted set is a "ranking". */
  public String apiName() {
    return (part == null ? name() : part.name()).toLowerCase(Locale.ROOT);
  }

  /** Whether an object ends with its last field. */
  boolean endsEmpty() {
    return this != VALUE && this != STREAM;
  }

  public static ObjectType of(PartKind part) {
    for (ObjectType kind : values()) {
      if (kind.part == part) {
        return kind;
      }
    }
    throw new IllegalArgumentException("no object has fields of kind " + part);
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
    throw new MalformedException("an object of unknown kind " + code);
  }
}
