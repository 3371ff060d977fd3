package aitta.server.frontend.redis.datatype.dump;

import aitta.core.strong.GroupRecord.Consumer;
import aitta.core.strong.GroupRecord.Group;
import aitta.core.strong.GroupRecord.Pending;
import aitta.core.strong.StreamEntries.Entry;
import aitta.core.strong.StreamHead;
import aitta.core.strong.StreamId;
import aitta.core.strong.row.Meter;
import aitta.server.frontend.redis.command.MeteredBuffer;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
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

  /** A consumer group with its consumers and pending entries. */
  public record SavedGroup(Group state, List<Consumer> consumers, List<Pending> pending) {}

  /** Writes the entries, then the stream's metadata, then the consumer groups. */
  void writeTo(MeteredBuffer out, Meter meter) {
    long mark = meter.mark();
    Dump.writeLength(out, (entries.size() + NODE_ENTRIES - 1) / NODE_ENTRIES);
    for (int i = 0; i < entries.size(); i += NODE_ENTRIES) {
      List<Entry> node = entries.subList(i, Math.min(entries.size(), i + NODE_ENTRIES));
      Dump.write(out, node.get(0).id().bytes());
      Dump.write(out, listpack(node, meter));
      meter.discardSince(mark);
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

  private static byte[] listpack(List<Entry> node, Meter meter) {
    Listpack.Writer pack = new Listpack.Writer();
    StreamId base = node.get(0).id();
    pack.add(node.size()).add(0).add(0).add(0);
    long bytes = 0;
    for (Entry entry : node) {
      bytes += entry.bytes();
      meter.reserve(2 * bytes); // The pack doubles when it grows.

      pack.add(0)
          .add(entry.id().millis() - base.millis())
          .add(entry.id().sequence() - base.sequence())
          .add(entry.fields().size() / 2);
      entry.fields().forEach(pack::add);
      pack.add(entry.fields().size() + 4); // the entry's element count, for iterating backwards
    }
    return pack.toBytes();
  }
}
