package aitta.server.frontend.redis.datatype.dump;

import aitta.core.strong.ObjectType;
import aitta.server.frontend.redis.command.Score;
import aitta.server.frontend.redis.protocol.RedisError;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * An object in the payload format of DUMP and RESTORE. Except for streams, it is written in
 * encodings that Redis 2.6 and later can read. {@link DumpReader} also reads the compact encodings
 * of newer versions.
 *
 * @param fields the contents, keyed by name. A string has one field with an empty name, list
 *     elements are keyed by their 4-byte index, and a stream has no fields
 * @param stream the stream's contents; null for other types
 */
public record Dump(ObjectType kind, Map<byte[], byte[]> fields, StreamDump stream) {
  public static final byte[] VALUE = {};
  static final int STRING = 0;
  static final int LIST = 1;
  static final int SET = 2;
  static final int SORTED_SET = 3;
  static final int HASH = 4;
  static final int STREAM = 19;

  /** The size of the payload's footer: a 2-byte RDB version and a CRC-64 checksum. */
  static final int FOOTER = 2 + Long.BYTES;

  private static final int VERSION = 6;
  private static final long[] CHECKSUMS = new long[256];

  static {
    for (int i = 0; i < CHECKSUMS.length; i++) {
      long sum = i;
      for (int bit = 0; bit < 8; bit++) {
        sum = sum >>> 1 ^ ((sum & 1) == 0 ? 0 : 0x95AC9329AC4BC9B5L);
      }
      CHECKSUMS[i] = sum;
    }
  }

  public Dump(ObjectType kind, Map<byte[], byte[]> fields) {
    this(kind, fields, null);
  }

  public static Dump ofStream(StreamDump stream) {
    return new Dump(ObjectType.STREAM, Map.of(), stream);
  }

  /**
   * Returns true for a list, hash, set or sorted set without elements. Such an object cannot exist
   * in Redis, so its payload is invalid.
   */
  boolean isEmpty() {
    return fields.isEmpty() && stream == null;
  }

  public static Dump of(byte[] value) {
    return new Dump(ObjectType.VALUE, fields(List.of(VALUE, value), true));
  }

  /**
   * Verifies the checksum of a DUMP payload and parses it.
   *
   * @param reserveMemory called with the size of each allocation before it is made; may throw to
   *     enforce a memory limit
   */
  public static Dump parse(byte[] bytes, LongConsumer reserveMemory) {
    int end = bytes.length - Long.BYTES;
    if (bytes.length <= FOOTER
        || ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getLong(end)
            != checksum(bytes, end)) {
      throw new RedisError("ERR DUMP payload version or checksum are wrong");
    }
    return new DumpReader(ByteBuffer.wrap(bytes, 0, bytes.length - FOOTER).slice(), reserveMemory)
        .read();
  }

  public static Dump ofList(List<byte[]> elements) {
    Map<byte[], byte[]> fields = byName();
    for (byte[] element : elements) {
      fields.put(ByteBuffer.allocate(Integer.BYTES).putInt(fields.size()).array(), element);
    }
    return new Dump(ObjectType.LIST, fields);
  }

  public byte[] bytes() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    if (kind == ObjectType.VALUE) {
      out.write(STRING);
      write(out, fields.get(VALUE));
    } else if (kind == ObjectType.STREAM) {
      out.write(STREAM);
      stream.writeTo(out);
    } else {
      out.write(
          switch (kind) {
            case LIST -> LIST;
            case SET -> SET;
            case SORTED_SET -> SORTED_SET;
            default -> HASH;
          });
      writeLength(out, fields.size());
      fields.forEach((name, value) -> write(out, name, value));
    }
    out.write(VERSION);
    out.write(0);
    byte[] summed = out.toByteArray();
    return ByteBuffer.allocate(summed.length + Long.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(summed)
        .putLong(checksum(summed, summed.length))
        .array();
  }

  private void write(ByteArrayOutputStream out, byte[] name, byte[] value) {
    write(out, kind == ObjectType.LIST ? value : name);
    if (kind == ObjectType.SORTED_SET) {
      byte[] score = Score.format(Score.parse(value)).getBytes(StandardCharsets.US_ASCII);
      out.write(score.length); // a score's length always fits in one byte
      out.writeBytes(score);
    } else if (kind == ObjectType.MAP) {
      write(out, value);
    }
  }

  static void write(ByteArrayOutputStream out, byte[] text) {
    writeLength(out, text.length);
    out.writeBytes(text);
  }

  static void writeLength(ByteArrayOutputStream out, int length) {
    if (length < 1 << 6) {
      out.write(length);
    } else {
      out.write(0x80);
      out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(length).array());
    }
  }

  private static long checksum(byte[] bytes, int end) {
    long sum = 0;
    for (int i = 0; i < end; i++) {
      sum = CHECKSUMS[(int) (sum ^ bytes[i]) & 0xff] ^ sum >>> 8;
    }
    return sum;
  }

  public static <T> Map<byte[], T> byName() {
    return new TreeMap<>(Arrays::compareUnsigned);
  }

  /**
   * Builds a field map from alternating names and values, or from names only if {@code haveValues}
   * is false.
   */
  static Map<byte[], byte[]> fields(Iterable<byte[]> elements, boolean haveValues) {
    Map<byte[], byte[]> fields = byName();
    byte[] name = null;
    for (byte[] element : elements) {
      if (!haveValues) {
        fields.put(element, new byte[0]);
      } else if (name == null) {
        name = element;
      } else {
        fields.put(name, element);
        name = null;
      }
    }
    return fields;
  }
}
