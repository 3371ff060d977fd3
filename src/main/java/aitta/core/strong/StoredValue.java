package aitta.core.strong;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.version.Dot;
import aitta.core.version.Version;

/**
 * The value of an object or field, with its metadata.
 *
 * @param bytes a shared array that must not be modified
 * @param contentType as given by the client
 * @param contentEncoding as given by the client, or empty
 * @param change the id of the change that wrote the value. Later changes have higher ids
 * @param dot identifies the version to clients, in ETags and contexts. It consists of the leader's
 *     writer id and {@code change}, unless the value was restored from a backup with its old dot
 * @param millis the time of the write that created the version, in epoch milliseconds
 */
public record StoredValue(
    byte[] bytes, String contentType, String contentEncoding, long change, Dot dot, long millis) {

  private static final byte[] NOTHING = new byte[0];

  /** Maximum encoded size of the metadata in bytes, excluding the content type and encoding. */
  static final int MAX_METADATA = 50;

  /** Returns a copy with the same change id, dot and time, but with empty content. */
  public StoredValue withoutContent() {
    return new StoredValue(NOTHING, Version.DEFAULT_TYPE, "", change, dot, millis);
  }

  StoredValue with(byte[] other) {
    return new StoredValue(other, contentType, contentEncoding, change, dot, millis);
  }

  /** Returns a copy with the dot and modification time of a version from a backup. */
  StoredValue restoredAs(Dot saved, long savedMillis) {
    return new StoredValue(bytes, contentType, contentEncoding, change, saved, savedMillis);
  }

  public void writeTo(Output out) {
    out.putVarint(change)
        .putVarint(millis)
        .putString(contentType.equals(Version.DEFAULT_TYPE) ? "" : contentType)
        .putString(contentEncoding)
        .putBytes(bytes)
        .putLong(dot.writer())
        // 0 means that the counter equals the change id.
        .putVarint(dot.counter() == change ? 0 : dot.counter())
        .endRecord();
  }

  public static StoredValue readFrom(Input in) {
    long change = in.getVarint();
    long millis = in.getVarint();
    String type = in.getString();
    String encoding = in.getString();
    byte[] bytes = in.getBytes();
    long writer = in.getLong();
    long counter = in.getVarint();
    in.endRecord();
    if (change < 1 || counter < 0) {
      throw new MalformedException(
          "invalid stored value: the change id must be positive and the counter must not be negative (change=%s, counter=%s)"
              .formatted(change, counter));
    }
    Dot dot = new Dot(writer, counter == 0 ? change : counter);
    return new StoredValue(
        bytes, type.isEmpty() ? Version.DEFAULT_TYPE : type, encoding, change, dot, millis);
  }

  byte[] encode() {
    Output out = new Output(bytes.length + MAX_METADATA + 3 * contentType.length());
    writeTo(out);
    return out.toBytes();
  }

  /** Decodes a field's row. */
  static StoredValue decode(byte[] row) {
    return readFrom(new Input(row));
  }
}
