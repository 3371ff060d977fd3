package aitta.core.strong;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.model.Key;

/**
 * An object, but for its fields.
 *
 * @param value the value; of an object with fields no bytes, but the last change of any of them; of
 *     a list the position of its first element, of a stream its {@link StreamHead}
 * @param expiresAtMillis time from which on it does not exist, ms since 1970; 0 for never
 * @param generation under which its fields are stored: that of no other object, before or after; 0
 *     for a value
 * @param count number of its fields
 * @param bytes size of the value, or of all fields with their names
 */
public record StoredObject(
    Key key,
    ObjectType kind,
    StoredValue value,
    long expiresAtMillis,
    long generation,
    long count,
    long bytes) {

  /** Id of its last change, that of its fields and its expiry included. */
  public long change() {
    return value.change();
  }

  /** Number of its rows in {@link aitta.core.strong.row.Layout#FIELDS}. */
  public long rows() {
    return kind == ObjectType.STREAM ? count + ConsumerGroups.Totals.of(this).rows() : count;
  }

  boolean hasEndedBy(long millis) {
    return expiresAtMillis != 0 && expiresAtMillis <= millis;
  }

  byte[] encode() {
    Output out = new Output(value.bytes().length + 80 + 3 * value.contentType().length());
    out.putByte(kind.code()).putVarint(expiresAtMillis);
    if (kind != ObjectType.VALUE) {
      out.putVarint(generation).putVarint(count).putVarint(bytes);
    }
    value.writeTo(out);
    return out.toBytes();
  }

  /** Decodes an object's row. */
  static StoredObject decode(Key key, byte[] row) {
    Input in = new Input(row);
    ObjectType kind = ObjectType.of(in.getByte());
    long expires = in.getVarint();
    if (kind == ObjectType.VALUE) {
      StoredValue value = StoredValue.readFrom(in);
      return new StoredObject(key, kind, value, expires, 0, 0, value.bytes().length);
    }
    long generation = in.getVarint();
    long count = in.getVarint();
    long bytes = in.getVarint();
    return new StoredObject(key, kind, StoredValue.readFrom(in), expires, generation, count, bytes);
  }
}
