package aitta.server.frontend.redis.datatype.dump;

import aitta.core.strong.ConsumerGroups;
import aitta.core.strong.GroupRecord.Consumer;
import aitta.core.strong.GroupRecord.Group;
import aitta.core.strong.GroupRecord.Pending;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.ObjectType;
import aitta.core.strong.StreamEntries;
import aitta.core.strong.StreamId;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.Score;
import aitta.server.frontend.redis.datatype.stream.GroupCommands;
import aitta.server.frontend.redis.protocol.RedisError;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Parses a DUMP payload, including the compact encodings (listpack, intset, quicklist) that Redis 7
 * uses.
 *
 * <p>Each element is stored as soon as it has been parsed. The limit on the changes of one command
 * therefore also bounds the memory, and an object can be restored if it can be written at once.
 */
public final class DumpReader {
  static final String MALFORMED = "ERR Bad data format";

  /** The maximum total size of a payload's compressed strings after decompression. */
  private static final int MAX_DECOMPRESSED_BYTES = 16 << 20;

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

  /** The flag bits of a stream entry in a listpack. */
  private static final int DELETED = 1;

  private static final int SAME_NAMES = 2;

  private final CommandCall call;
  private final ByteBuffer in;
  private int decompressionBudget = MAX_DECOMPRESSED_BYTES;

  private DumpReader(CommandCall call, ByteBuffer in) {
    this.call = call;
    this.in = in.order(ByteOrder.LITTLE_ENDIAN);
  }

  /**
   * Stores the object of a payload, without an expiry time, under the command's key. The key must
   * not exist.
   *
   * @throws RedisError if the payload is malformed; the command's changes must then be rolled back
   */
  public static void restore(CommandCall call, byte[] payload) {
    ByteBuffer body = Dump.bodyOf(payload);
    try {
      new DumpReader(call, body).object(body.get());
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new RedisError(MALFORMED);
    }
    // Only a stream can exist without elements.
    require(!body.hasRemaining() && call.objects().find(call.key()) != null);
  }

  static void require(boolean isWellFormed) {
    if (!isWellFormed) {
      throw new RedisError(MALFORMED);
    }
  }

  private void object(int type) {
    switch (type) {
      case Dump.STRING ->
          call.objects().setValue(call.key(), call.checked(text()), ObjectStore.NEVER);
      case Dump.LIST -> storeEach(() -> addElement(text()));
      case QUICKLIST -> storeEach(this::quicklistNode);
      case Dump.SET -> storeEach(() -> addMember(text()));
      case INTSET -> integers(ByteBuffer.wrap(text()).order(ByteOrder.LITTLE_ENDIAN));
      case SET_LISTPACK -> unpack(pack -> addMember(pack.next()));
      case Dump.HASH -> storeEach(() -> addField(text(), text()));
      case HASH_LISTPACK -> unpack(pack -> addField(pack.next(), pack.next()));
      case Dump.SORTED_SET -> storeEach(() -> addScored(text(), bytes(in, in.get() & 0xff)));
      case SORTED_SET_2 -> storeEach(() -> addScored(text(), ascii(in.getDouble())));
      case SORTED_SET_LISTPACK -> unpack(pack -> addScored(pack.next(), pack.next()));
      case OLD_STREAM, Dump.STREAM, NEW_STREAM -> stream(type);
      default -> throw new RedisError(MALFORMED);
    }
  }

  /** Reads a count, and then that many items. */
  private void repeat(Runnable item) {
    long count = number();
    require(count >= 0);
    for (long i = 0; i < count; i++) {
      item.run();
    }
  }

  /** Acts like {@link #repeat}, for items that are stored and leave nothing else behind. */
  private void storeEach(Runnable item) {
    long mark = call.meter().mark();
    repeat(() -> {
      item.run();
      call.meter().discardSince(mark);
      call.meter().poll(0);
    });
  }

  /** Reads a listpack, and then items from it until it ends. */
  private void unpack(java.util.function.Consumer<Listpack.Reader> item) {
    Listpack.Reader pack = new Listpack.Reader(text());
    long mark = call.meter().mark();
    while (pack.hasNext()) {
      item.accept(pack);
      call.meter().discardSince(mark);
    }
  }

  private void addElement(byte[] element) {
    call.list().addLast(call.checked(element));
  }

  private void addMember(byte[] name) {
    require(call.fields(ObjectType.SET).add(call.checked(name)));
  }

  private void addField(byte[] name, byte[] value) {
    require(call.fields(ObjectType.MAP).put(call.checked(name), call.checked(value)));
  }

  private void addScored(byte[] name, byte[] score) {
    require(call.sortedSet().put(call.checked(name), Score.parse(score, MALFORMED)));
  }

  private void quicklistNode() {
    if (number() == PLAIN) {
      addElement(text());
    } else {
      unpack(pack -> addElement(pack.next()));
    }
  }

  private void integers(ByteBuffer from) {
    int size = from.getInt();
    require(
        (size == 2 || size == 4 || size == 8) && (long) size * from.getInt() == from.remaining());
    while (from.hasRemaining()) {
      addMember(ascii(size == 2 ? from.getShort() : size == 4 ? from.getInt() : from.getLong()));
    }
  }

  private void stream(int type) {
    StreamEntries stream = call.stream();
    storeEach(() -> streamNode(id(ByteBuffer.wrap(text())), new Listpack.Reader(text())));
    require(number() == stream.count());
    StreamId last = numericId();
    require(last.compareTo(stream.head().last()) >= 0);
    if (type == OLD_STREAM) {
      stream.set(last, StreamId.ZERO, stream.count());
    } else {
      numericId(); // The first id is known from the entries.
      stream.set(last, numericId(), number());
    }
    repeat(() -> group(type, stream.groups()));
  }

  /** Reads the entries of one node, whose layout {@link DumpWriter} describes. */
  private void streamNode(StreamId base, Listpack.Reader pack) {
    pack.next(); // the number of live entries
    pack.next(); // the number of deleted entries
    List<byte[]> names = elements(pack, pack.nextNumber());
    pack.next();
    StreamEntries stream = call.stream();
    long mark = call.meter().mark();
    while (pack.hasNext()) {
      call.meter().discardSince(mark);
      call.meter().poll(names.size());
      long flags = pack.nextNumber();
      StreamId id =
          new StreamId(base.millis() + pack.nextNumber(), base.sequence() + pack.nextNumber());
      List<byte[]> fields = new ArrayList<>();
      if ((flags & SAME_NAMES) == 0) {
        fields.addAll(elements(pack, 2 * pack.nextNumber()));
      } else {
        names.forEach(name -> fields.addAll(List.of(name, pack.next())));
      }
      pack.next(); // the entry's element count
      if ((flags & DELETED) == 0) {
        require(!fields.isEmpty() && id.compareTo(stream.head().last()) > 0);
        call.checkSize(new StreamEntries.Entry(id, fields).bytes());
        stream.add(id, fields);
      }
    }
  }

  private List<byte[]> elements(Listpack.Reader pack, long count) {
    List<byte[]> elements = new ArrayList<>();
    while (elements.size() < count) {
      elements.add(pack.next());
      call.meter().poll(0);
    }
    return elements;
  }

  /** Reads a consumer group. Each of its pending entries must belong to exactly one consumer. */
  private void group(int type, ConsumerGroups groups) {
    record Delivery(long millis, long count) {}
    byte[] name = text();
    GroupCommands.checkName(name);
    require(groups.find(name) == null);
    StreamId lastDelivered = numericId();
    long entriesRead = type == OLD_STREAM ? Group.UNKNOWN : number();
    groups.restore(new Group(name, lastDelivered, entriesRead));
    Map<StreamId, Delivery> unowned = new TreeMap<>();
    repeat(() -> {
      require(unowned.put(id(in), new Delivery(in.getLong(), number())) == null);
      call.meter().poll(0);
    });
    repeat(() -> {
      byte[] consumer = text();
      GroupCommands.checkName(consumer);
      require(Objects.requireNonNull(groups.find(name)).consumer(consumer) == null);
      groups.restore(new Consumer(name, consumer, in.getLong()));
      if (type == NEW_STREAM) {
        in.getLong(); // skip the consumer's last successful read time, added in Redis 7.2
      }
      repeat(() -> {
        StreamId id = id(in);
        Delivery delivery = unowned.remove(id);
        require(delivery != null);
        long mark = call.meter().mark();
        groups.restore(
            new Pending(
                name, id, consumer, Objects.requireNonNull(delivery).millis(), delivery.count()));
        call.meter().discardSince(mark);
      });
    });
    require(unowned.isEmpty());
  }

  private static StreamId id(ByteBuffer from) {
    return StreamId.of(bytes(from, 2 * Long.BYTES));
  }

  private StreamId numericId() {
    return new StreamId(number(), number());
  }

  private long number() {
    return length(in.get() & 0xff);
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

  static byte[] ascii(Number number) {
    return number.toString().getBytes(StandardCharsets.US_ASCII);
  }

  static byte[] bytes(ByteBuffer from, long length) {
    require(length >= 0 && length <= from.remaining());
    byte[] bytes = new byte[(int) length];
    from.get(bytes);
    return bytes;
  }

  /** Decompresses an LZF string, which is a sequence of literal runs and back-references. */
  private byte[] decompress() {
    long packed = number();
    long size = number();
    ByteBuffer from = ByteBuffer.wrap(bytes(in, packed));
    require(size >= 0 && size <= 88 * packed); // Three bytes of LZF yield at most 264.
    if (size > decompressionBudget) {
      throw new RedisError(RedisError.TOO_LARGE);
    }
    decompressionBudget -= (int) size;
    call.meter().reserve(size);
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
    require(at == size);
    return text;
  }
}
