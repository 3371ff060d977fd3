package aitta.server.frontend.redis.datatype.dump;

import static aitta.server.frontend.redis.datatype.dump.DumpReader.ascii;
import static aitta.server.frontend.redis.datatype.dump.DumpReader.bytes;

import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.protocol.RedisError;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A listpack, Redis's compact encoding of a sequence of strings and integers. Each element is
 * followed by its size in groups of 7 bits, which Redis uses to iterate backwards.
 */
final class Listpack {
  private static final int HEADER = Integer.BYTES + Short.BYTES;
  private static final byte END = (byte) 0xff;

  private Listpack() {}

  /** Decodes one element at a time. */
  static final class Reader {
    private final ByteBuffer in;

    Reader(byte[] listpack) {
      in = ByteBuffer.wrap(listpack).order(ByteOrder.LITTLE_ENDIAN);
      DumpReader.require(in.getInt() == listpack.length);
      in.getShort(); // The element count is unreliable, because it stops at 65,535.
    }

    boolean hasNext() {
      return in.remaining() != 1 || in.get(in.position()) != END;
    }

    byte[] next() {
      int start = in.position();
      byte[] element = element(in.get() & 0xff);
      int size = in.position() - start;
      // Servers disagree on the number of groups for some sizes, so read until the size is
      // complete.
      long trailer = 0;
      while (trailer < size) {
        trailer = trailer << 7 | in.get() & 0x7f;
      }
      DumpReader.require(trailer == size);
      return element;
    }

    long nextNumber() {
      return Arguments.integer(next(), DumpReader.MALFORMED);
    }

    private byte[] element(int first) {
      if (first < 0x80) {
        return ascii(first);
      }
      if (first < 0xc0) {
        return bytes(in, first & 0x3f);
      }
      if (first < 0xe0) {
        // a signed 13-bit integer
        return ascii(((first & 0x1f) << 8 | in.get() & 0xff) << 19 >> 19);
      }
      if (first < 0xf0) {
        return bytes(in, (first & 0xf) << 8 | in.get() & 0xff);
      }
      return switch (first) {
        case 0xf0 -> bytes(in, in.getInt());
        case 0xf1 -> ascii(in.getShort());
        case 0xf2 -> ascii(in.getShort() & 0xffff | in.get() << 16);
        case 0xf3 -> ascii(in.getInt());
        case 0xf4 -> ascii(in.getLong());
        default -> throw new RedisError(DumpReader.MALFORMED);
      };
    }
  }

  /** Encodes a listpack. */
  static final class Writer {
    private final ByteArrayOutputStream elements = new ByteArrayOutputStream();
    private int count;

    Writer add(long number) {
      ByteBuffer element = ByteBuffer.allocate(9).order(ByteOrder.LITTLE_ENDIAN);
      if (number >= 0 && number < 128) {
        element.put((byte) number);
      } else {
        element.put((byte) 0xf4).putLong(number);
      }
      return add(element, new byte[0]);
    }

    Writer add(byte[] text) {
      ByteBuffer head = ByteBuffer.allocate(5).order(ByteOrder.LITTLE_ENDIAN);
      if (text.length < 64) {
        head.put((byte) (0x80 | text.length));
      } else {
        head.put((byte) 0xf0).putInt(text.length);
      }
      return add(head, text);
    }

    private Writer add(ByteBuffer head, byte[] text) {
      elements.write(head.array(), 0, head.position());
      elements.writeBytes(text);
      int size = head.position() + text.length;
      // Redis 7 expects a further group at 16,383 and 2,097,151, although those sizes need none.
      int groups = size < 128 ? 1 : size < 16_383 ? 2 : size < 2_097_151 ? 3 : 4;
      for (int group = groups - 1; group >= 0; group--) {
        elements.write(size >> 7 * group & 0x7f | (group == groups - 1 ? 0 : 0x80));
      }
      count++;
      return this;
    }

    byte[] toBytes() {
      ByteBuffer all =
          ByteBuffer.allocate(HEADER + elements.size() + 1).order(ByteOrder.LITTLE_ENDIAN);
      all.putInt(all.capacity()).putShort((short) Math.min(count, 0xffff));
      return all.put(elements.toByteArray()).put(END).array();
    }
  }
}
