package aitta.core.version;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import java.util.List;

/**
 * Encodes {@link Siblings} for rows on disk, journal events and messages.
 *
 * <pre>
 * byte     format version: 3
 *          the causal context, see Context.writeTo
 *          the newest last-write-wins version, see Newest.writeTo
 * varint   number of versions, then for each version:
 *   varint   index of its writer's entry in the context's version vector
 *   varint   counter of that entry minus the version's counter
 *   byte     flags
 *   8 bytes  timestamp
 *   varint   expiry time, only with the flag EXPIRES
 *   text     content type, only with the flag TYPED
 *   text     content encoding, only with the flag ENCODED
 *   varint   length of the value, followed by the value
 * </pre>
 *
 * <p>This format cannot be extended by appending fields, because an older node would drop them when
 * it merges siblings. A change needs a new format number and a new {@link
 * aitta.core.codec.FeatureLevel}.
 */
public final class SiblingsFormat {
  private static final int FORMAT = 3;
  private static final int DELETED = 1;
  private static final int LATEST = 2;
  private static final int EXPIRES = 4;
  private static final int TYPED = 8;
  private static final int ENCODED = 16;
  private static final int ALL_FLAGS = 31;

  private SiblingsFormat() {}

  public static byte[] encode(Siblings siblings) {
    Output out = new Output(256);
    write(siblings, out);
    return out.toBytes();
  }

  public static int sizeBound(Siblings siblings) {
    long size = 64L + siblings.context().encodedSizeBound();
    for (Version v : siblings.versions()) {
      size +=
          64L + v.value().length + 3L * (v.contentType().length() + v.contentEncoding().length());
    }
    return Math.toIntExact(size);
  }

  public static void write(Siblings siblings, Output out) {
    out.putByte(FORMAT);
    siblings.context().writeTo(out);
    siblings.newest().writeTo(out);
    out.putVarint(siblings.versions().size());
    for (Version version : siblings.versions()) {
      write(version, siblings.context(), out);
    }
  }

  private static void write(Version version, Context context, Output out) {
    int entry = context.indexOf(version.dot().writer());
    out.putVarint(entry).putVarint(context.entryAt(entry).counter() - version.dot().counter());
    boolean typed = !version.contentType().equals(Version.DEFAULT_TYPE);
    boolean encoded = !version.contentEncoding().isEmpty();
    out.putByte(
        (version.deleted() ? DELETED : 0)
            | (version.latest() ? LATEST : 0)
            | (version.expiresAtMillis() != 0 ? EXPIRES : 0)
            | (typed ? TYPED : 0)
            | (encoded ? ENCODED : 0));
    out.putLong(version.timestamp());
    if (version.expiresAtMillis() != 0) {
      out.putVarint(version.expiresAtMillis());
    }
    if (typed) {
      out.putString(version.contentType());
    }
    if (encoded) {
      out.putString(version.contentEncoding());
    }
    out.putBytes(version.value());
  }

  /**
   * Decodes the result of {@link #encode}, ignoring trailing bytes.
   *
   * @throws MalformedException if the bytes do not begin with a valid encoding
   */
  public static Siblings decode(byte[] bytes) {
    return read(new Input(bytes));
  }

  /**
   * Reads siblings from the current position of the input.
   *
   * @throws MalformedException if the next bytes are not a valid encoding
   */
  public static Siblings read(Input in) {
    in.expectFormat(FORMAT, "versions");
    Context context = Context.readFrom(in);
    Newest newest = Newest.readFrom(in);
    List<Version> versions = in.getList(12, () -> readVersion(in, context));
    Siblings siblings = new Siblings(context, versions, newest);
    checkInvariants(siblings);
    return siblings;
  }

  /** Checks the invariants on which {@link Siblings#join} relies. */
  private static void checkInvariants(Siblings siblings) {
    Newest newest = siblings.newest();
    if (newest.dot() != null && !siblings.context().covers(newest.dot())) {
      throw new MalformedException(
          "invalid siblings: the context does not cover the newest last-write-wins version");
    }
    Dot before = null;
    for (Version version : siblings.versions()) {
      if (before != null && before.compareTo(version.dot()) >= 0) {
        throw new MalformedException("invalid siblings: the versions are not sorted by dot");
      }
      if (version.latest() != newest.equals(Newest.of(version))) {
        throw new MalformedException(
            "invalid siblings: the encoded versions of a key are corrupt. A version must be flagged as"
                + " the last-write-wins winner if and only if the header names it as the winner");
      }
      before = version.dot();
    }
  }

  private static Version readVersion(Input in, Context context) {
    Dot entry = context.entryAt(in.getVarint());
    long counter = entry.counter() - in.getVarint();
    if (counter < 1 || counter > entry.counter()) {
      throw new MalformedException(
          "invalid siblings: the context does not cover the dot of a version");
    }
    int flags = in.getByte();
    if (flags > ALL_FLAGS) {
      throw new MalformedException("invalid version: unknown flags " + flags);
    }
    Dot dot = new Dot(entry.writer(), counter);
    long timestamp = in.getLong();
    long expires = (flags & EXPIRES) != 0 ? in.getVarint() : 0;
    String type = (flags & TYPED) != 0 ? in.getString() : Version.DEFAULT_TYPE;
    String encoding = (flags & ENCODED) != 0 ? in.getString() : "";
    boolean deleted = (flags & DELETED) != 0;
    boolean latest = (flags & LATEST) != 0;
    byte[] value = in.getBytes();
    if (deleted && value.length > 0 || expires < 0) {
      throw new MalformedException(
          "invalid version: it is a tombstone with a value, or its expiry time is negative");
    }
    return new Version(dot, timestamp, latest, deleted, expires, type, encoding, value);
  }
}
