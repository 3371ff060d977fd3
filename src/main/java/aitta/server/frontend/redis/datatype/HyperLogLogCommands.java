package aitta.server.frontend.redis.datatype;

import aitta.core.model.Key;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.protocol.Reply;

/** Commands on strings that hold a {@link HyperLogLog}. */
final class HyperLogLogCommands {
  private HyperLogLogCommands() {}

  static void addTo(DataCommandTable table) {
    table.write("PFADD", -2, HyperLogLogCommands::add);
    table.read("PFCOUNT", -2, KeySpec.ALL, call -> Reply.of(union(call).estimate()));
    table.write("PFMERGE", -2, KeySpec.ALL, HyperLogLogCommands::merge);
  }

  private static Reply add(CommandCall call) {
    byte[] stored = call.objects().value(call.key());
    HyperLogLog sketch = stored == null ? new HyperLogLog() : HyperLogLog.decode(stored);
    boolean isChanged = stored == null;
    for (byte[] element : call.from(2)) {
      isChanged |= sketch.add(element);
    }
    if (isChanged) {
      store(call, sketch);
    }
    return Reply.of(isChanged);
  }

  private static Reply merge(CommandCall call) {
    store(call, union(call));
    return Reply.OK;
  }

  private static void store(CommandCall call, HyperLogLog sketch) {
    call.change(call.key(), sketch.encode());
    call.emitEvent(call.key(), '$', "pfadd"); // Redis also emits "pfadd" for PFMERGE.
  }

  /** Merges the sketches under all keys of the command. A missing key counts as empty. */
  private static HyperLogLog union(CommandCall call) {
    HyperLogLog union = new HyperLogLog();
    for (Key key : call.keysFrom(1).stream().distinct().toList()) {
      byte[] stored = call.value(key);
      if (stored != null) {
        union.merge(HyperLogLog.decode(stored));
      }
    }
    return union;
  }
}
