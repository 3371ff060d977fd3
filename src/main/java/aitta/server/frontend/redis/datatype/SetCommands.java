package aitta.server.frontend.redis.datatype;

import aitta.core.strong.Fields;
import aitta.core.strong.Fields.Field;
import aitta.core.strong.ObjectType;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.Collection;
import java.util.List;

/**
 * Redis's basic set commands. Unions, intersections and differences are in {@link
 * SetOperationCommands}.
 */
final class SetCommands {
  private SetCommands() {}

  static void addTo(DataCommandTable table) {
    table.write("SADD", -3, SetCommands::add);
    table.write("SREM", -3, call -> HashCommands.remove(call, ObjectType.SET));
    table.write("SMOVE", 4, KeySpec.TWO, SetCommands::move);
    table.read("SMEMBERS", 2, call -> set(call.names(call.fields(ObjectType.SET).all())));
    table.read("SCARD", 2, call -> Reply.of(call.fields(ObjectType.SET).count()));
    table.read("SISMEMBER", 3, call -> Reply.of(call.fields(ObjectType.SET).has(call.bytes(2))));
    table.read("SMISMEMBER", -3, SetCommands::haveSeveral);
  }

  static List<byte[]> names(List<Field> fields) {
    return fields.stream().map(Field::name).toList();
  }

  static Reply set(Collection<byte[]> members) {
    return out -> {
      out.set(members.size());
      members.forEach(out::bulk);
    };
  }

  private static Reply add(CommandCall call) {
    Fields members = call.fields(ObjectType.SET);
    long added = 0;
    for (int i = 2; i < call.size(); i++) {
      added += members.add(call.name(i)) ? 1 : 0;
    }
    if (added > 0) {
      call.emitEvent(call.key(), 's', "sadd");
    }
    return Reply.of(added);
  }

  private static Reply haveSeveral(CommandCall call) {
    Fields members = call.fields(ObjectType.SET);
    return Reply.all(call.from(2).stream().map(name -> Reply.of(members.has(name))).toList());
  }

  private static Reply move(CommandCall call) {
    byte[] member = call.bytes(3);
    Fields from = call.fields(ObjectType.SET);
    if (from.object() == null) {
      return Reply.of(0);
    }
    Fields to = call.objects().fields(call.key(2), ObjectType.SET);
    if (!from.has(member)) {
      return Reply.of(0);
    }
    if (!call.key(1).equals(call.key(2))) {
      from.remove(member);
      call.emitRemovalEvent(call.key(1), 's', "srem");
      if (to.add(member)) {
        call.emitEvent(call.key(2), 's', "sadd");
      }
    }
    return Reply.of(1);
  }
}
