package aitta.server.frontend.redis.datatype.dump;

import aitta.core.strong.GroupRecord.Consumer;
import aitta.core.strong.GroupRecord.Group;
import aitta.core.strong.GroupRecord.Pending;
import aitta.core.strong.ObjectType;
import aitta.core.strong.StreamEntries.Entry;
import aitta.core.strong.StreamHead;
import aitta.core.strong.StreamId;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.datatype.dump.StreamDump.SavedGroup;
import aitta.server.frontend.redis.protocol.RedisError;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Parses the body of a DUMP payload, including the compact encodings (listpack, intset, quicklist)
 * that Redis 7 uses.
 */
final class DumpReader {
  /** The maximum total size of a payload's compressed strings after decompression. */
  private static final int MAX_DECOMPRESSED_BYTES = 16 << 20;

  /** The estimated memory overhead per element, in bytes. */
  private static final int ELEMENT_OVERHEAD_BYTES = 200;

  private static final int SORTED_SET_2 = 5;
  private static final int INTSET = 11;
  private static final int HASH_LISTPACK = 16;
  private static final int SORTED_SET_LISTPACK = 17;
  private static final int QUICKLIST = 18;
  private static final int SET_LISTPACK = 20;
  private static final int OLD_STREAM = 15;
  private static final int NEW_STREAM = 21;

  /** The type code of a quicklist node that holds one large element instead of a listpack. */
  private static final int PLAIN = 1;

  private final ByteBuffer in;
  private final LongConsumer memory;
  private int decompressionBudget = MAX_DECOMPRESSED_BYTES;

  DumpReader(ByteBuffer in, LongConsumer memory) {
    this.in = in.order(ByteOrder.LITTLE_ENDIAN);
    this.memory = memory;
  }

  Dump read() {
    try {
      Dump dump = object(in.get());
      if (!in.hasRemaining() && !dump.isEmpty()) {
        return dump;
      }
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw bad();
    }
    throw bad();
  }

  private static RedisError bad() {
    return new RedisError("ERR Bad data format");
  }

  private Dump object(int type) {
    return switch (type) {
      case Dump.STRING -> Dump.of(text());
      case Dump.LIST -> Dump.ofList(texts(1));
      case QUICKLIST -> Dump.ofList(quicklist());
      case Dump.SET -> dump(ObjectType.SET, texts(1));
      case Dump.HASH -> dump(ObjectType.MAP, texts(2));
      case Dump.SORTED_SET, SORTED_SET_2 ->
          dump(ObjectType.SORTED_SET, members(type == SORTED_SET_2));
      case INTSET -> dump(ObjectType.SET, integers(buffer()));
      case HASH_LISTPACK -> dump(ObjectType.MAP, list(buffer()));
      case SORTED_SET_LISTPACK -> dump(ObjectType.SORTED_SET, list(buffer()));
      case SET_LISTPACK -> dump(ObjectType.SET, list(buffer()));
      case OLD_STREAM, Dump.STREAM, NEW_STREAM -> stream(type);
      default -> throw bad();
    };
  }

  private static Dump dump(ObjectType kind, List<byte[]> elements) {
    return new Dump(kind, Dump.fields(elements, kind != ObjectType.SET));
  }

  private List<byte[]> texts(int each) {
    int count = elementCount() * each;
    List<byte[]> texts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      texts.add(text());
    }
    return texts;
  }

  private List<byte[]> quicklist() {
    List<byte[]> elements = new ArrayList<>();
    for (int left = elementCount(); left > 0; left--) {
      if (length(in.get() & 0xff) == PLAIN) {
        elements.add(text());
      } else {
        elements.addAll(list(buffer()));
      }
      checked(elements.size());
    }
    return elements;
  }

  private Dump stream(int type) {
    List<Entry> entries = new ArrayList<>();
    for (int left = elementCount(); left > 0; left--) {
      StreamId base = id(ByteBuffer.wrap(text()));
      entries.addAll(StreamDump.entries(base, list(buffer())));
      checked(entries.size());
    }
    number(); // skip the entry count
    StreamId last = new StreamId(number(), number());
    StreamId first = entries.isEmpty() ? StreamId.ZERO : entries.get(0).id();
    StreamId deleted = StreamId.ZERO;
    long added = entries.size();
    if (type != OLD_STREAM) {
      number();
      number();
      deleted = new StreamId(number(), number());
      added = number();
    }
    Map<byte[], SavedGroup> groups = Dump.byName();
    for (int left = elementCount(); left > 0; left--) {
      SavedGroup group = group(type);
      if (groups.put(group.state().group(), group) != null) {
        throw bad();
      }
    }
    StreamHead head = new StreamHead(first, last, deleted, added);
    return Dump.ofStream(new StreamDump(entries, head, List.copyOf(groups.values())));
  }

  /** Reads a consumer group. Each of its pending entries must belong to exactly one consumer. */
  private SavedGroup group(int type) {
    record Delivery(long millis, long count) {}
    byte[] name = text();
    StreamId lastDelivered = new StreamId(number(), number());
    long entriesRead = type == OLD_STREAM ? Group.UNKNOWN : Math.max(Group.UNKNOWN, number());
    Map<StreamId, Delivery> unowned = new TreeMap<>();
    for (int left = elementCount(); left > 0; left--) {
      if (unowned.put(id(in), new Delivery(in.getLong(), number())) != null) {
        throw bad();
      }
    }
    List<Consumer> consumers = new ArrayList<>();
    List<Pending> pending = new ArrayList<>();
    for (int left = elementCount(); left > 0; left--) {
      byte[] consumer = text();
      consumers.add(new Consumer(name, consumer, in.getLong()));
      if (type == NEW_STREAM) {
        in.getLong(); // skip the consumer's last successful read time, added in Redis 7.2
      }
      for (int owned = elementCount(); owned > 0; owned--) {
        StreamId id = id(in);
        Delivery delivery = unowned.remove(id);
        if (delivery == null) {
          throw bad();
        }
        pending.add(new Pending(name, id, consumer, delivery.millis(), delivery.count()));
      }
    }
    if (!unowned.isEmpty()) {
      throw bad();
    }
    return new SavedGroup(new Group(name, lastDelivered, entriesRead), consumers, pending);
  }

  private static StreamId id(ByteBuffer from) {
    return StreamId.of(bytes(from, 2 * Long.BYTES));
  }

  private long number() {
    return length(in.get() & 0xff);
  }

  private List<byte[]> members(boolean areBinary) {
    int count = elementCount();
    List<byte[]> members = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      members.add(text());
      members.add(areBinary ? ascii(in.getDouble()) : bytes(in, in.get() & 0xff));
    }
    return members;
  }

  private int elementCount() {
    int count = checked(length(in.get() & 0xff));
    memory.accept((long) ELEMENT_OVERHEAD_BYTES * count);
    return count;
  }

  /** Rejects an element count that is negative or exceeds {@link Arguments#MAX_ELEMENTS}. */
  private static int checked(long count) {
    if (count < 0 || count > Arguments.MAX_ELEMENTS) {
      throw bad();
    }
    return (int) count;
  }

  private long length(int first) {
    return switch (first >> 6) {
      case 0 -> first;
      case 1 -> (first & 0x3f) << 8 | in.get() & 0xff;
      default ->
          first == 0x80
              ? Integer.toUnsignedLong(Integer.reverseBytes(in.getInt()))
              : Long.reverseBytes(in.getLong());
    };
  }

  private ByteBuffer buffer() {
    return ByteBuffer.wrap(text()).order(ByteOrder.LITTLE_ENDIAN);
  }

  private byte[] text() {
    int first = in.get() & 0xff;
    return switch (first) {
      case 0xc0 -> ascii(in.get());
      case 0xc1 -> ascii(in.getShort());
      case 0xc2 -> ascii(in.getInt());
      case 0xc3 -> decompress();
      default -> bytes(in, length(first));
    };
  }

  private static byte[] ascii(Number number) {
    return number.toString().getBytes(StandardCharsets.US_ASCII);
  }

  private static byte[] bytes(ByteBuffer from, long length) {
    if (length < 0 || length > from.remaining()) {
      throw bad();
    }
    byte[] bytes = new byte[(int) length];
    from.get(bytes);
    return bytes;
  }

  /** Decompresses an LZF string, which is a sequence of literal runs and back-references. */
  private byte[] decompress() {
    long packed = length(in.get() & 0xff);
    long size = length(in.get() & 0xff);
    if (size < 0 || size > decompressionBudget) {
      throw bad();
    }
    decompressionBudget -= (int) size;
    memory.accept(size);
    ByteBuffer from = ByteBuffer.wrap(bytes(in, packed));
    byte[] text = new byte[(int) size];
    int at = 0;
    while (from.hasRemaining()) {
      int control = from.get() & 0xff;
      if (control < 32) {
        from.get(text, at, control + 1);
        at += control + 1;
      } else {
        int length = (control >> 5) + 2;
        length += length == 9 ? from.get() & 0xff : 0;
        int back = ((control & 0x1f) << 8 | from.get() & 0xff) + 1;
        for (int i = 0; i < length; i++, at++) {
          text[at] = text[at - back];
        }
      }
    }
    if (at != size) {
      throw bad();
    }
    return text;
  }

  private List<byte[]> integers(ByteBuffer from) {
    int size = from.getInt();
    from.getInt(); // skip the element count
    memory.accept((long) ELEMENT_OVERHEAD_BYTES * (from.remaining() / Math.max(2, size)));
    List<byte[]> integers = new ArrayList<>();
    while (from.hasRemaining()) {
      checked(integers.size());
      integers.add(
          ascii(size == 2 ? from.getShort() : size == 4 ? from.getInt() : (Number) from.getLong()));
    }
    return integers;
  }

  /** Reads the elements of a listpack, Redis's compact encoding of a sequence. */
  private List<byte[]> list(ByteBuffer from) {
    memory.accept(
        (long) ELEMENT_OVERHEAD_BYTES
            * (from.remaining() / 2)); // an element takes at least two bytes
    from.getInt(); // skip the total size
    from.getShort(); // skip the element count
    List<byte[]> elements = new ArrayList<>();
    for (int first = from.get() & 0xff; first != 0xff; first = from.get() & 0xff) {
      int start = from.position() - 1;
      checked(elements.size());
      elements.add(element(first, from));
      int size = from.position() - start;
      // Skip the element's trailing length, which Redis uses to iterate backwards.
      bytes(from, size < 128 ? 1 : size < 16_383 ? 2 : size < 2_097_151 ? 3 : 4);
    }
    return elements;
  }

  private static byte[] element(int first, ByteBuffer from) {
    if (first < 0x80) {
      return ascii(first);
    }
    if (first < 0xc0) {
      return bytes(from, first & 0x3f);
    }
    if (first < 0xe0) {
      // a signed 13-bit integer
      return ascii(((first & 0x1f) << 8 | from.get() & 0xff) << 19 >> 19);
    }
    if (first < 0xf0) {
      return bytes(from, (first & 0xf) << 8 | from.get() & 0xff);
    }
    return switch (first) {
      case 0xf0 -> bytes(from, from.getInt());
      case 0xf1 -> ascii(from.getShort());
      case 0xf2 -> ascii(from.getShort() & 0xffff | from.get() << 16);
      case 0xf3 -> ascii(from.getInt());
      case 0xf4 -> ascii(from.getLong());
      default -> throw bad();
    };
  }
}
