package aitta.server.frontend.redis.datatype.dump;

import aitta.core.strong.ConsumerGroup;
import aitta.core.strong.Fields.Field;
import aitta.core.strong.GroupRecord.Consumer;
import aitta.core.strong.GroupRecord.Group;
import aitta.core.strong.GroupRecord.Pending;
import aitta.core.strong.ObjectType;
import aitta.core.strong.StoredObject;
import aitta.core.strong.StreamEntries;
import aitta.core.strong.StreamEntries.Entry;
import aitta.core.strong.StreamHead;
import aitta.core.strong.StreamId;
import aitta.core.strong.row.Meter;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.MeteredBuffer;
import aitta.server.frontend.redis.command.Score;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the DUMP payload of an object. Except for streams, it uses encodings that Redis 2.6 and
 * later can read. Each element is written as soon as it has been read, so only the payload stays in
 * memory.
 */
public final class DumpWriter {
  /** The number of stream entries written per listpack node. */
  private static final int NODE_ENTRIES = 100;

  private final CommandCall call;
  private final Meter meter;
  private final MeteredBuffer out;

  private DumpWriter(CommandCall call) {
    this.call = call;
    this.meter = call.meter();
    this.out = new MeteredBuffer(meter);
  }

  /** Returns the payload of the object under the command's key, or null if there is none. */
  public static byte @Nullable [] dump(CommandCall call) {
    StoredObject found = call.objects().find(call.key());
    return found == null ? null : new DumpWriter(call).payload(found);
  }

  private byte[] payload(StoredObject object) {
    out.write(
        switch (object.kind()) {
          case VALUE -> Dump.STRING;
          case LIST -> Dump.LIST;
          case SET -> Dump.SET;
          case SORTED_SET -> Dump.SORTED_SET;
          case MAP -> Dump.HASH;
          case STREAM -> Dump.STREAM;
        });
    switch (object.kind()) {
      case VALUE -> text(object.value().bytes());
      case STREAM -> stream(call.stream());
      default -> collection(object.kind(), object.count());
    }
    meter.reserve(out.size());
    return Dump.withFooter(out);
  }

  private void collection(ObjectType kind, long count) {
    for (Field field :
        counted(count, call.objects().parts(call.key(), kind).from(CommandCall.EMPTY))) {
      text(kind == ObjectType.LIST ? field.value().bytes() : field.name());
      if (kind == ObjectType.SORTED_SET) {
        byte[] score = Score.format(Score.of(field)).getBytes(StandardCharsets.US_ASCII);
        out.write(score.length); // a score's length always fits in one byte
        out.writeBytes(score);
      } else if (kind == ObjectType.MAP) {
        text(field.value().bytes());
      }
    }
  }

  /** Writes the entries, then the stream's metadata, then the consumer groups. */
  private void stream(StreamEntries stream) {
    Iterator<Entry> entries = stream.range(StreamId.ZERO, StreamId.MAX, false).iterator();
    length((stream.count() + NODE_ENTRIES - 1) / NODE_ENTRIES);
    long mark = meter.mark();
    for (long left = stream.count(); left > 0; left -= NODE_ENTRIES) {
      streamNode(entries, Math.min(left, NODE_ENTRIES));
      meter.discardSince(mark);
    }
    StreamHead head = stream.head();
    number(stream.count());
    numericId(head.last());
    numericId(head.first());
    numericId(head.deleted());
    number(head.added());
    counted(stream.groups().count(), stream.groups().all()).forEach(this::group);
  }

  /**
   * Writes the next entries as one node. A node has a base id and a listpack, which holds, in this
   * order:
   *
   * <ol>
   *   <li>the number of live entries and the number of deleted entries
   *   <li>the field names that most entries have in common, followed by a zero
   *   <li>the entries, whose ids are stored as differences from the base id
   * </ol>
   */
  private void streamNode(Iterator<Entry> entries, long count) {
    List<Entry> node = Stream.generate(entries::next).limit(count).toList();
    StreamId base = node.get(0).id();
    Listpack.Writer pack = new Listpack.Writer().add(count).add(0).add(0).add(0);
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
    text(base.bytes());
    text(pack.toBytes());
  }

  /**
   * Writes a consumer group: its state, its pending entries, and then each consumer with the ids of
   * that consumer's pending entries.
   */
  private void group(ConsumerGroup group) {
    Group state = group.state();
    text(state.group());
    numericId(state.lastDelivered());
    number(state.entriesRead());
    for (Pending entry :
        counted(state.pending().count(), group.pending(StreamId.ZERO, StreamId.MAX))) {
      out.writeBytes(entry.id().bytes());
      time(entry.deliveredMillis());
      number(entry.deliveries());
    }
    for (Consumer consumer : counted(state.consumers(), group.consumers())) {
      text(consumer.name());
      time(consumer.seenMillis());
      counted(consumer.pending().count(), group.pendingOf(consumer, StreamId.ZERO, StreamId.MAX))
          .forEach(entry -> out.writeBytes(entry.id().bytes()));
    }
  }

  /** Writes the number of items, and returns them for a loop that writes each and keeps nothing. */
  private <T> Iterable<T> counted(long count, Iterable<T> items) {
    length(count);
    return meter.discardingEach(items);
  }

  private void text(byte[] text) {
    length(text.length);
    out.writeBytes(text);
  }

  private void length(long length) {
    if (length < 1 << 6) {
      out.write((int) length);
    } else {
      out.write(0x80);
      out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt((int) length).array());
    }
  }

  private void numericId(StreamId id) {
    number(id.millis());
    number(id.sequence());
  }

  private void number(long number) {
    out.write(0x81); // the RDB marker for a 64-bit length
    out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }

  private void time(long logMillis) {
    ByteBuffer time = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    out.writeBytes(time.putLong(call.time().toWall(logMillis)).array());
  }
}
