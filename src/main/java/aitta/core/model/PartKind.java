package aitta.core.model;

import aitta.core.codec.MalformedException;
import java.util.Locale;

/**
 * The type of collection to which an element belongs, when a {@link Key} names a single element.
 * The elements of maps, sorted sets and sets are called fields. The codes of these three types sort
 * before those of lists and streams.
 */
public enum PartKind {
  /** A field of a map, with an arbitrary value. */
  MAP('m'),
  /** A member of a sorted set, whose value is its score. */
  RANKING('r'),
  /** A member of a set, whose value is empty. */
  SET('s'),
  /** An element of a list, named by its 8-byte position. */
  LIST('z'),
  /**
   * An entry of a stream, named by its 16-byte id. The empty name denotes the stream's metadata.
   */
  STREAM('y');

  private final char code;

  PartKind(char code) {
    this.code = code;
  }

  /** Returns the byte that represents this kind on disk and between nodes. */
  public byte code() {
    return (byte) code;
  }

  /**
   * Returns the kind with the given {@link #code}.
   *
   * @throws MalformedException if the code is unknown
   */
  public static PartKind of(int code) {
    for (PartKind kind : values()) {
      if (kind.code == code) {
        return kind;
      }
    }
    throw new MalformedException("an encoded key has the unknown collection type code " + code);
  }

  /**
   * Returns whether this is a map field or a member of a set or sorted set. Clients of the HTTP API
   * can update these by name.
   */
  public boolean isField() {
    return this == MAP || this == SET || this == RANKING;
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
