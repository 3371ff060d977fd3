package aitta.core.strong;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.model.Key;

/**
 * The main row of an object in a strong bucket. Fields are stored in separate rows.
 *
 * @param value the object's value. For a collection, its metadata describes the last change of any
 *     field. Its bytes then hold the row number of a list's first element or a stream's {@link
 *     StreamHead}, and are empty for other types
 * @param expiresAtMillis the expiry time in {@linkplain aitta.core.strong.row.LogTime log time}, or
 *     0 for no TTL
 * @param generation the id under which the fields are stored, which no other object ever uses; 0
 *     for a plain value
 * @param count the number of fields
 * @param bytes the size of the value, or of all fields including their names
 */
public record StoredObject(
    Key key,
    ObjectType kind,
    StoredValue value,
    long expiresAtMillis,
    long generation,
    long count,
    long bytes) {

  /** Returns the id of the object's last change, including changes to its fields or expiry. */
  public long change() {
    return value.change();
  }

  /**
   * Returns the number of rows that the object has under {@link
   * aitta.core.strong.row.Layout#FIELDS}.
   */
  public long rows() {
    return kind == ObjectType.STREAM ? count + ConsumerGroups.Totals.of(this).rows() : count;
  }

  boolean isExpiredAt(long millis) {
    return expiresAtMillis != 0 && expiresAtMillis <= millis;
  }

  /** Returns this collection after a change of its fields, which have grown by these amounts. */
  StoredObject changed(StoredValue last, long moreFields, long moreBytes) {
    return new StoredObject(
        key, kind, last, expiresAtMillis, generation, count + moreFields, bytes + moreBytes);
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
