package aitta.server.frontend.redis.datatype;

import aitta.core.model.Key;
import aitta.core.strong.ObjectStore;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.CommandOptions;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.datatype.dump.DumpReader;
import aitta.server.frontend.redis.datatype.dump.DumpWriter;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;

/**
 * DUMP and RESTORE, which move keys between servers. Some Redis Cluster clients also use them to
 * rename a key when they assume that the new name belongs to another node.
 */
final class DumpCommands {
  private DumpCommands() {}

  static void addTo(DataCommandTable table) {
    table.read("DUMP", 2, call -> Reply.of(DumpWriter.dump(call)));
    table.write("RESTORE", -4, DumpCommands::restore);
    table.write("RESTORE-ASKING", -4, DumpCommands::restore);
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
