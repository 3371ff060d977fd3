package aitta.server.frontend.redis.datatype.dump;

import aitta.core.strong.ObjectType;
import aitta.core.strong.row.Meter;
import aitta.server.frontend.redis.command.MeteredBuffer;
import aitta.server.frontend.redis.command.Score;
import aitta.server.frontend.redis.protocol.RedisError;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An object in the payload format of DUMP and RESTORE. Except for streams, it is written in
 * encodings that Redis 2.6 and later can read. {@link DumpReader} also reads the compact encodings
 * of newer versions.
 *
 * @param fields the contents, keyed by name. A string has one field with an empty name, list
 *     elements are keyed by their 4-byte index, and a stream has no fields
 */
public record Dump(ObjectType kind, Map<byte[], byte[]> fields, @Nullable StreamDump stream) {
  private static final byte[] VALUE = {};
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

  public static Dump of(byte[] value) {
    return new Dump(ObjectType.VALUE, Map.of(VALUE, value));
  }

  /** Verifies the checksum of a payload, and returns the part before the footer. */
  static ByteBuffer bodyOf(byte[] payload) {
    int end = payload.length - Long.BYTES;
    if (payload.length <= FOOTER
        || ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN).getLong(end)
            != checksum(payload, end)) {
      throw new RedisError("ERR DUMP payload version or checksum are wrong");
    }
    return ByteBuffer.wrap(payload, 0, payload.length - FOOTER);
  }

  public static Dump ofList(List<byte[]> elements, Meter meter) {
    Map<byte[], byte[]> fields = byName();
    for (byte[] element : elements) {
      meter.poll(0);
      fields.put(ByteBuffer.allocate(Integer.BYTES).putInt(fields.size()).array(), element);
    }
    return new Dump(ObjectType.LIST, fields);
  }

  public byte[] bytes(Meter meter) {
    MeteredBuffer out = new MeteredBuffer(meter);
    if (kind == ObjectType.VALUE) {
      out.write(STRING);
      write(out, Objects.requireNonNull(fields.get(VALUE)));
    } else if (kind == ObjectType.STREAM) {
      out.write(STREAM);
      Objects.requireNonNull(stream).writeTo(out, meter);
    } else {
      out.write(
          switch (kind) {
            case LIST -> LIST;
            case SET -> SET;
            case SORTED_SET -> SORTED_SET;
            default -> HASH;
          });
      writeLength(out, fields.size());
      for (Map.Entry<byte[], byte[]> field : meter.discardingEach(fields.entrySet())) {
        write(out, field.getKey(), field.getValue());
      }
    }
    meter.reserve(out.size());
    return withFooter(out);
  }

  /** Completes a payload with the RDB version and the checksum. */
  static byte[] withFooter(ByteArrayOutputStream out) {
    out.write(VERSION);
    out.write(0);
    out.writeBytes(new byte[Long.BYTES]);
    byte[] payload = out.toByteArray();
    int end = payload.length - Long.BYTES;
    ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN).putLong(end, checksum(payload, end));
    return payload;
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

  static long checksum(byte[] bytes, int end) {
    long sum = 0;
    for (int i = 0; i < end; i++) {
      sum = CHECKSUMS[(int) (sum ^ bytes[i]) & 0xff] ^ sum >>> 8;
    }
    return sum;
  }

  public static <T> Map<byte[], T> byName() {
    return new TreeMap<>(Arrays::compareUnsigned);
  }
}
