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
 * A stream in the DUMP payload format.
 *
 * <p>Redis stores the entries of a stream in nodes. Each node has a base id and a listpack, which
 * holds, in this order:
 *
 * <ol>
 *   <li>the number of live entries and the number of deleted entries
 *   <li>the field names that most entries have in common, followed by a zero
 *   <li>the entries, whose ids are stored as differences from the base id
 * </ol>
 */
public record StreamDump(List<Entry> entries, StreamHead head, List<StreamDump.SavedGroup> groups) {
  /** The number of entries written per listpack node. */
  private static final int NODE_ENTRIES = 100;

  /** The flag bits of an entry in a listpack. */
  private static final int DELETED = 1;

  private static final int SAME_NAMES = 2;

  /** A consumer group with its consumers and pending entries. */
  public record SavedGroup(Group state, List<Consumer> consumers, List<Pending> pending) {}

  /** Writes the entries, then the stream's metadata, then the consumer groups. */
  void writeTo(ByteArrayOutputStream out) {
    Dump.writeLength(out, (entries.size() + NODE_ENTRIES - 1) / NODE_ENTRIES);
    for (int i = 0; i < entries.size(); i += NODE_ENTRIES) {
      List<Entry> node = entries.subList(i, Math.min(entries.size(), i + NODE_ENTRIES));
      Dump.write(out, node.get(0).id().bytes());
      Dump.write(out, listpack(node));
    }
    writeNumber(out, entries.size());
    writeId(out, head.last());
    writeId(out, head.first());
    writeId(out, head.deleted());
    writeNumber(out, head.added());
    Dump.writeLength(out, groups.size());
    groups.forEach(group -> writeGroup(out, group));
  }

  /**
   * Writes a consumer group: its state, its pending entries, and then each consumer with the ids of
   * that consumer's pending entries.
   */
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
    out.write(0x81); // the RDB marker for a 64-bit length
    out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }

  private static void writeTime(ByteArrayOutputStream out, long millis) {
    out.writeBytes(
        ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(millis).array());
  }

  private static byte[] listpack(List<Entry> node) {
    Listpack pack = new Listpack();
    StreamId base = node.get(0).id();
    pack.add(node.size()).add(0).add(0).add(0);
    for (Entry entry : node) {
      pack.add(0)
          .add(entry.id().millis() - base.millis())
          .add(entry.id().sequence() - base.sequence())
          .add(entry.fields().size() / 2);
      entry.fields().forEach(pack::add);
      pack.add(entry.fields().size() + 4); // the entry's element count, for iterating backwards
    }
    return pack.bytes();
  }

  /** Builds a listpack: a sequence of elements, each followed by its encoded length. */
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
      int more = 0; // the number of 7-bit groups in the length, minus one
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
   * Decodes the entries of one listpack node, omitting those marked as deleted.
   *
   * @param base the node's base id
   * @param elements the elements of the node's listpack
   * @throws IndexOutOfBoundsException if the listpack is truncated or malformed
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
      at++; // skip the entry's trailing element count
      if ((flags & DELETED) == 0) {
        entries.add(new Entry(id, fields));
      }
    }
    return entries;
  }

  private static int count(List<byte[]> elements, int at) {
    long count = number(elements.get(at));
    if (count < 0 || count > elements.size()) {
      throw new IndexOutOfBoundsException("invalid field count in a stream listpack: " + count);
    }
    return (int) count;
  }

  private static long number(byte[] text) {
    try {
      return Long.parseLong(new String(text, StandardCharsets.US_ASCII));
    } catch (NumberFormatException e) {
      throw new IndexOutOfBoundsException("expected an integer in a stream listpack");
    }
  }
}
