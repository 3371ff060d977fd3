package aitta.server.frontend.redis.datatype;

import aitta.core.model.Key;
import aitta.core.strong.ConsumerGroup;
import aitta.core.strong.Fields.Field;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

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
      return Reply.of(Dump.of(call.value(call.key())).bytes());
    }
    if (found.kind() == ObjectType.LIST) {
      return Reply.of(Dump.ofList(ListCommands.read(call, call.list(), 0, found.count())).bytes());
    }
    if (found.kind() == ObjectType.STREAM) {
      return Reply.of(Dump.ofStream(dumpStream(call)).bytes());
    }
    Map<byte[], byte[]> values = Dump.byName();
    for (Field field : call.read(call.fields(found.kind()).all())) {
      values.put(field.name(), field.value().bytes());
    }
    return Reply.of(new Dump(found.kind(), values).bytes());
  }

  private static StreamDump dumpStream(CommandCall call) {
    StreamEntries stream = call.stream();
    List<SavedGroup> groups = new ArrayList<>();
    for (ConsumerGroup group : stream.groups().all()) {
      Group state = group.state();
      int name = state.group().length;
      call.chargeReply(name);
      List<Consumer> consumers =
          read(call, group.consumers(), consumer -> name + consumer.name().length);
      List<Pending> pending =
          read(
              call,
              group.pending(StreamId.ZERO, StreamId.MAX),
              entry -> name + entry.consumer().length);
      consumers.replaceAll(consumer -> consumer.mapTime(call.time()::toWall));
      pending.replaceAll(entry -> entry.mapTime(call.time()::toWall));
      groups.add(new SavedGroup(state, consumers, pending));
    }
    List<Entry> entries =
        read(call, stream.range(StreamId.ZERO, StreamId.MAX, false), Entry::bytes);
    return new StreamDump(entries, stream.head(), groups);
  }

  private static <T> List<T> read(CommandCall call, Iterable<T> items, ToLongFunction<T> bytes) {
    List<T> read = new ArrayList<>();
    for (T item : items) {
      call.chargeReply(bytes.applyAsLong(item));
      read.add(item);
    }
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
