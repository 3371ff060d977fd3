package aitta.server.frontend.redis.datatype;

import aitta.core.strong.Fields;
import aitta.core.strong.ObjectType;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.List;

/** Redis's hash commands. A hash is stored as an object of type {@code MAP}. */
final class HashCommands {
  private HashCommands() {}

  static void addTo(DataCommandTable table) {
    table.write("HSET", -4, call -> Reply.of(set(call)));
    table.write(
        "HMSET",
        -4,
        call -> {
          set(call);
          return Reply.OK;
        });
    table.write("HSETNX", 4, HashCommands::setNew);
    table.write("HDEL", -3, call -> remove(call, ObjectType.MAP));
    table.write("HINCRBY", 4, NumberCommands::addToField);
    table.write("HINCRBYFLOAT", 4, NumberCommands::addDecimalToField);
    table.read("HGET", 3, call -> Reply.of(call.fields(ObjectType.MAP).get(call.bytes(2))));
    table.read(
        "HMGET",
        -3,
        call -> {
          Fields fields = call.fields(ObjectType.MAP);
          List<byte[]> values = new ArrayList<>();
          for (byte[] name : call.meter().discardingEach(call.from(2))) {
            values.add(call.meter().keep(fields.get(name)));
          }
          return Reply.values(values);
        });
    table.read("HEXISTS", 3, call -> Reply.of(call.fields(ObjectType.MAP).has(call.bytes(2))));
    table.read("HSTRLEN", 3, HashCommands::length);
    table.read("HLEN", 2, call -> Reply.of(call.fields(ObjectType.MAP).count()));
    table.read("HKEYS", 2, call -> Reply.values(call.names(call.fields(ObjectType.MAP).all())));
    table.read("HVALS", 2, HashCommands::values);
    table.read("HGETALL", 2, HashCommands::all);
  }

  private static long set(CommandCall call) {
    if (call.size() % 2 != 0) {
      throw call.wrongArity();
    }
    Fields fields = call.fields(ObjectType.MAP);
    long added = 0;
    for (int i = 2; i < call.size(); i += 2) {
      added += fields.put(call.name(i), call.checked(call.bytes(i + 1))) ? 1 : 0;
    }
    call.emitEvent(call.key(), 'h', "hset");
    return added;
  }

  private static Reply setNew(CommandCall call) {
    Fields fields = call.fields(ObjectType.MAP);
    boolean isNew =
        !fields.has(call.name(2)) && fields.put(call.name(2), call.checked(call.bytes(3)));
    if (isNew) {
      call.emitEvent(call.key(), 'h', "hset");
    }
    return Reply.of(isNew);
  }

  /** Executes HDEL, SREM or ZREM, and returns the number of fields or members removed. */
  static Reply remove(CommandCall call, ObjectType kind) {
    Fields fields = call.fields(kind);
    long count = call.from(2).stream().filter(fields::remove).count();
    if (count > 0) {
      char letter = kind == ObjectType.MAP ? 'h' : kind == ObjectType.SET ? 's' : 'z';
      call.emitRemovalEvent(call.key(), letter, call.lowerCaseName());
    }
    return Reply.of(count);
  }

  private static Reply length(CommandCall call) {
    byte[] value = call.fields(ObjectType.MAP).get(call.bytes(2));
    return Reply.of(value == null ? 0 : value.length);
  }

  private static Reply values(CommandCall call) {
    return Reply.values(
        call.collect(
            call.fields(ObjectType.MAP).all(), (field, add) -> add.accept(field.value().bytes())));
  }

  private static Reply all(CommandCall call) {
    List<byte[]> pairs = call.namesAndValues(call.fields(ObjectType.MAP).all());
    return out -> {
      out.map(pairs.size() / 2);
      pairs.forEach(out::bulk);
    };
  }
}
