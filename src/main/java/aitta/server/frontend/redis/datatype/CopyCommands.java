package aitta.server.frontend.redis.datatype;

import aitta.core.model.Key;
import aitta.core.strong.ObjectStore;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.CommandOptions;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;

/** Commands that rename or copy a key. */
final class CopyCommands {
  private CopyCommands() {}

  static void addTo(DataCommandTable table) {
    table.write("RENAME", 3, KeySpec.TWO, call -> rename(call, false));
    table.write("RENAMENX", 3, KeySpec.TWO, call -> rename(call, true));
    table.write("COPY", -3, KeySpec.TWO, CopyCommands::copy);
  }

  private static Reply rename(CommandCall call, boolean onlyNew) {
    ObjectStore objects = call.objects();
    if (objects.find(call.key(1)) == null) {
      throw new RedisError("ERR no such key");
    }
    if (onlyNew && objects.find(call.key(2)) != null) {
      return Reply.of(0);
    }
    objects.rename(call.key(1), call.key(2));
    if (!call.key(1).equals(call.key(2))) {
      call.emitEvent(call.key(1), 'g', "rename_from");
      call.emitEvent(call.key(2), 'g', "rename_to");
    }
    return onlyNew ? Reply.of(1) : Reply.OK;
  }

  /**
   * Copies a key within one database. A copy to another database is handled by the node that holds
   * the client's connection.
   */
  private static Reply copy(CommandCall call) {
    CommandOptions options = CommandOptions.of(call, 3, "DB:1 REPLACE");
    if (options.has("DB")) {
      throw new RedisError("ERR COPY to another database is not possible in a transaction");
    }
    ObjectStore objects = call.objects();
    Key to = call.key(2);
    if (call.key().equals(to)) {
      throw new RedisError("ERR source and destination objects are the same");
    }
    boolean isDone =
        objects.find(call.key()) != null
            && (options.has("REPLACE") || objects.find(to) == null)
            && objects.copy(call.key(), to);
    if (isDone) {
      call.emitEvent(to, 'g', "copy_to");
    }
    return Reply.of(isDone);
  }
}
