package aitta.server.frontend.redis.datatype.dump;

import aitta.core.strong.GroupRecord.Consumer;
import aitta.core.strong.GroupRecord.Group;
import aitta.core.strong.GroupRecord.Pending;
import aitta.core.strong.StreamEntries.Entry;
import aitta.core.strong.StreamHead;
import aitta.core.strong.StreamId;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Writes streams in the form in which servers of Redis hand them to each other, and reads their
 * pieces. A piece has an id, and a listpack: numbers of its entries and of deleted ones, names that
 * most entries share with a zero behind them, then the entries, with their ids relative to its own.
 */
public record StreamDump(List<Entry> entries, StreamHead head, List<StreamDump.SavedGroup> groups) {
  /** Entries in a piece. */
  private static final int PIECE = 100;

  /** Flags of an entry. */
  private static final int DELETED = 1;

  private static final int SAME_NAMES = 2;

  /** A consumer group with all its rows. */
  public record SavedGroup(Group state, List<Consumer> consumers, List<Pending> pending) {}

  /** Writes the entries, then the head, then the consumer groups. */
  void writeTo(ByteArrayOutputStream out) {
    Dump.writeLength(out, (entries.size() + PIECE - 1) / PIECE);
    for (int i = 0; i < entries.size(); i += PIECE) {
      List<Entry> piece = entries.subList(i, Math.min(entries.size(), i + PIECE));
      Dump.write(out, piece.get(0).id().bytes());
      Dump.write(out, listpack(piece));
    }
    writeNumber(out, entries.size());
    writeId(out, head.last());
    writeId(out, head.first());
    writeId(out, head.deleted());
    writeNumber(out, head.added());
    Dump.writeLength(out, groups.size());
    groups.forEach(group -> writeGroup(out, group));
  }

  /** Writes a group, its pending entries, and then each consumer with the ids that it owns. */
  private static void writeGroup(ByteArrayOutputStream out, SavedGroup group) {
    Dump.write(out, group.state().group());
    writeId(out, group.state().lastDelivered());
    writeNumber(out, group.state().entriesRead());
    Map<byte[], List<StreamId>> owned = Dump.byName();
    Dump.writeLength(out, group.pending().size());
    for (Pending entry : group.pending()) {
      out.writeBytes(entry.id().bytes());
      writeTime(out, entry.deliveredMillis());
      writeNumber(out, entry.deliveries());
      owned.computeIfAbsent(entry.consumer(), name -> new ArrayList<>()).add(entry.id());
    }
    Dump.writeLength(out, group.consumers().size());
    for (Consumer consumer : group.consumers()) {
      Dump.write(out, consumer.name());
      writeTime(out, consumer.seenMillis());
      List<StreamId> ids = owned.getOrDefault(consumer.name(), List.of());
      Dump.writeLength(out, ids.size());
      ids.forEach(id -> out.writeBytes(id.bytes()));
    }
  }

  private static void writeId(ByteArrayOutputStream out, StreamId id) {
    writeNumber(out, id.millis());
    writeNumber(out, id.sequence());
  }

  private static void writeNumber(ByteArrayOutputStream out, long number) {
    out.write(0x81); // a length of 64 bits
    out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }

  private static void writeTime(ByteArrayOutputStream out, long millis) {
    out.writeBytes(
        ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(millis).array());
  }

  private static byte[] listpack(List<Entry> piece) {
    Listpack pack = new Listpack();
    StreamId base = piece.get(0).id();
    pack.add(piece.size()).add(0).add(0).add(0);
    for (Entry entry : piece) {
      pack.add(0)
          .add(entry.id().millis() - base.millis())
          .add(entry.id().sequence() - base.sequence())
          .add(entry.fields().size() / 2);
      entry.fields().forEach(pack::add);
      pack.add(entry.fields().size() + 4); // elements of this one, for those who read backwards
    }
    return pack.bytes();
  }

  /** Elements one after the other, each with its size behind it. */
  private static final class Listpack {
    private final ByteArrayOutputStream elements = new ByteArrayOutputStream();
    private int count;

    Listpack add(long number) {
      ByteBuffer element = ByteBuffer.allocate(9).order(ByteOrder.LITTLE_ENDIAN);
      if (number >= 0 && number < 128) {
        element.put((byte) number);
      } else {
        element.put((byte) 0xf4).putLong(number);
      }
      return add(element, new byte[0]);
    }

    Listpack add(byte[] text) {
      ByteBuffer head = ByteBuffer.allocate(5).order(ByteOrder.LITTLE_ENDIAN);
      if (text.length < 64) {
        head.put((byte) (0x80 | text.length));
      } else {
        head.put((byte) 0xf0).putInt(text.length);
      }
      return add(head, text);
    }

    private Listpack add(ByteBuffer head, byte[] text) {
      elements.write(head.array(), 0, head.position());
      elements.writeBytes(text);
      int size = head.position() + text.length;
      int more = 0; // groups of 7 bits behind the first
      while (size >> 7 * (more + 1) > 0) {
        more++;
      }
      for (int group = more; group >= 0; group--) {
        elements.write(size >> 7 * group & 0x7f | (group == more ? 0 : 0x80));
      }
      count++;
      return this;
    }

    byte[] bytes() {
      ByteBuffer all =
          ByteBuffer.allocate(Integer.BYTES + Short.BYTES + elements.size() + 1)
              .order(ByteOrder.LITTLE_ENDIAN);
      all.putInt(all.capacity()).putShort((short) Math.min(count, 0xffff));
      return all.put(elements.toByteArray()).put((byte) 0xff).array();
    }
  }

  /**
   * Reads the entries of a piece.
   *
   * @param base its id
   * @param elements of its listpack; too few make an {@link IndexOutOfBoundsException}
   */
  static List<Entry> entries(StreamId base, List<byte[]> elements) {
    List<Entry> entries = new ArrayList<>();
    int shared = count(elements, 2);
    List<byte[]> names = elements.subList(3, 3 + shared);
    int at = 3 + shared + 1;
    while (at < elements.size()) {
      long flags = number(elements.get(at));
      StreamId id =
          new StreamId(
              base.millis() + number(elements.get(at + 1)),
              base.sequence() + number(elements.get(at + 2)));
      at += 3;
      List<byte[]> fields = new ArrayList<>();
      if ((flags & SAME_NAMES) != 0) {
        for (byte[] name : names) {
          fields.add(name);
          fields.add(elements.get(at++));
        }
      } else {
        int size = 2 * count(elements, at);
        fields.addAll(elements.subList(at + 1, at + 1 + size));
        at += 1 + size;
      }
      at++; // how many elements it had
      if ((flags & DELETED) == 0) {
        entries.add(new Entry(id, fields));
      }
    }
    return entries;
  }

  private static int count(List<byte[]> elements, int at) {
    long count = number(elements.get(at));
    if (count < 0 || count > elements.size()) {
      throw new IndexOutOfBoundsException("no so many");
    }
    return (int) count;
  }

  private static long number(byte[] text) {
    try {
      return Long.parseLong(new String(text, StandardCharsets.US_ASCII));
    } catch (NumberFormatException e) {
      throw new IndexOutOfBoundsException("no number");
    }
  }
}
