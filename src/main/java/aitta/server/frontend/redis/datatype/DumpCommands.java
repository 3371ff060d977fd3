package aitta.server.frontend.redis.datatype;

import aitta.core.model.Key;
import aitta.core.strong.ConsumerGroup;
import aitta.core.strong.GroupRecord.Consumer;
import aitta.core.strong.GroupRecord.Group;
import aitta.core.strong.GroupRecord.Pending;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.ObjectType;
import aitta.core.strong.StoredObject;
import aitta.core.strong.StreamEntries;
import aitta.core.strong.StreamEntries.Entry;
import aitta.core.strong.StreamId;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.CommandOptions;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.datatype.dump.Dump;
import aitta.server.frontend.redis.datatype.dump.DumpReader;
import aitta.server.frontend.redis.datatype.dump.StreamDump;
import aitta.server.frontend.redis.datatype.dump.StreamDump.SavedGroup;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * DUMP and RESTORE, which move keys between servers. Some Redis Cluster clients also use them to
 * rename a key when they assume that the new name belongs to another node.
 */
final class DumpCommands {
  private DumpCommands() {}

  static void addTo(DataCommandTable table) {
    table.read("DUMP", 2, DumpCommands::dump);
    table.write("RESTORE", -4, DumpCommands::restore);
    table.write("RESTORE-ASKING", -4, DumpCommands::restore);
  }

  private static Reply dump(CommandCall call) {
    StoredObject found = call.objects().find(call.key());
    if (found == null) {
      return Reply.NIL;
    }
    if (found.kind() == ObjectType.VALUE) {
      return Reply.of(Dump.of(Objects.requireNonNull(call.value(call.key()))).bytes(call.meter()));
    }
    if (found.kind() == ObjectType.LIST) {
      return Reply.of(
          Dump.ofList(ListCommands.read(call, call.list(), 0, found.count()), call.meter())
              .bytes(call.meter()));
    }
    if (found.kind() == ObjectType.STREAM) {
      return Reply.of(Dump.ofStream(dumpStream(call)).bytes(call.meter()));
    }
    Map<byte[], byte[]> values = Dump.byName();
    List<byte[]> pairs = call.namesAndValues(call.fields(found.kind()).all());
    for (int i = 0; i < pairs.size(); i += 2) {
      call.meter().poll(0);
      values.put(pairs.get(i), pairs.get(i + 1));
    }
    return Reply.of(new Dump(found.kind(), values).bytes(call.meter()));
  }

  private static StreamDump dumpStream(CommandCall call) {
    StreamEntries stream = call.stream();
    List<SavedGroup> groups = new ArrayList<>();
    for (ConsumerGroup group : stream.groups().all()) {
      Group state = group.state();
      List<Consumer> consumers = read(group.consumers());
      List<Pending> pending = read(group.pending(StreamId.ZERO, StreamId.MAX));
      consumers.replaceAll(consumer -> consumer.mapTime(call.time()::toWall));
      pending.replaceAll(entry -> entry.mapTime(call.time()::toWall));
      groups.add(new SavedGroup(state, consumers, pending));
    }
    // An entry takes far less memory while it is encoded, so each one is decoded only when it is
    // written.
    List<byte[]> encoded =
        call.collect(
            stream.range(StreamId.ZERO, StreamId.MAX, false),
            (entry, add) -> {
              add.accept(entry.id().bytes());
              add.accept(Entry.encode(entry.fields()));
            });
    List<Entry> entries =
        new AbstractList<>() {
          @Override
          public Entry get(int index) {
            return new Entry(
                StreamId.of(encoded.get(2 * index)), Entry.decode(encoded.get(2 * index + 1)));
          }

          @Override
          public int size() {
            return encoded.size() / 2;
          }
        };
    return new StreamDump(entries, stream.head(), groups);
  }

  private static <T> List<T> read(Iterable<T> items) {
    List<T> read = new ArrayList<>();
    items.forEach(read::add);
    return read;
  }

  private static Reply restore(CommandCall call) {
    CommandOptions options = CommandOptions.of(call, 4, "REPLACE ABSTTL IDLETIME:1 FREQ:1");
    long ttl = call.integer(2);
    if (ttl < 0) {
      throw new RedisError("ERR Invalid TTL value, must be >= 0");
    }
    boolean isTime = options.has("ABSTTL");
    long expires = ttl == 0 ? ObjectStore.NEVER : call.time(isTime ? "PXAT" : "PX", 2);
    ObjectStore objects = call.objects();
    Key key = call.key();
    if (!options.has("REPLACE") && objects.find(key) != null) {
      throw new RedisError("BUSYKEY Target key name already exists.");
    }
    objects.delete(key);
    DumpReader.restore(call, call.bytes(3));
    objects.expireAt(key, expires);
    call.emitEvent(key, 'g', "restore");
    return Reply.OK;
  }
}
