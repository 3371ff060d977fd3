package aitta.server.frontend.redis.datatype;

import aitta.core.strong.UnstorableKeyException;
import aitta.core.strong.WrongTypeException;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.CommandFamily;
import aitta.server.frontend.redis.command.DataCommand;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.command.WouldBlockException;
import aitta.server.frontend.redis.datatype.stream.GroupCommands;
import aitta.server.frontend.redis.datatype.stream.PendingCommands;
import aitta.server.frontend.redis.datatype.stream.StreamCommands;
import aitta.server.frontend.redis.datatype.stream.StreamInfo;
import aitta.server.frontend.redis.datatype.stream.StreamReads;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The registry of all Redis commands that read or write stored data, and the entry point for
 * executing one.
 */
public final class DataCommands {
  /** The single bucket that holds the keys of all clients in Redis Cluster mode. */
  public static final String CLUSTER_BUCKET = "redis-cluster";

  public static final String NOT_BUSY = "NOTBUSY No scripts in execution right now.";

  private static final Map<String, DataCommand> BY_NAME = defineCommands();

  private DataCommands() {}

  private static Map<String, DataCommand> defineCommands() {
    DataCommandTable table = new DataCommandTable();
    table.beginFamily(CommandFamily.KEY);
    KeyCommands.addTo(table);
    KeyspaceCommands.addTo(table);
    CopyCommands.addTo(table);
    DumpCommands.addTo(table);
    SortCommands.addTo(table);
    ScriptCommands.addTo(table);
    table.beginFamily(CommandFamily.STRING);
    StringCommands.addTo(table);
    NumberCommands.addTo(table);
    BitCommands.addTo(table);
    BitFieldCommands.addTo(table);
    HyperLogLogCommands.addTo(table);
    table.beginFamily(CommandFamily.LIST);
    ListCommands.addTo(table);
    ListEndCommands.addTo(table);
    table.beginFamily(CommandFamily.HASH);
    HashCommands.addTo(table);
    table.beginFamily(CommandFamily.SET);
    SetCommands.addTo(table);
    table.beginFamily(CommandFamily.STREAM);
    StreamCommands.addTo(table);
    StreamReads.addTo(table);
    StreamInfo.addTo(table);
    GroupCommands.addTo(table);
    PendingCommands.addTo(table);
    table.beginFamily(CommandFamily.SORTED_SET);
    SortedSetCommands.addTo(table);
    ScoreCommands.addTo(table);
    RangeCommands.addTo(table);
    SetOperationCommands.addTo(table);
    FieldCommands.addTo(table);
    table.beginFamily(CommandFamily.CHANNEL);
    PublishCommands.addTo(table);
    return table.byName();
  }

  public static Collection<DataCommand> all() {
    return BY_NAME.values();
  }

  /** Returns the command with the given upper-case name, or null if there is none. */
  public static @Nullable DataCommand find(String name) {
    return BY_NAME.get(name);
  }

  public static boolean isScriptKill(List<byte[]> command) {
    return command.size() == 2
        && Arguments.word(command.get(0)).equals("SCRIPT")
        && Arguments.word(command.get(1)).equals("KILL");
  }

  /**
   * Executes a command atomically. If the command fails, its changes are rolled back and an error
   * reply is returned.
   *
   * @throws WouldBlockException if the command has to block
   */
  public static Reply run(CommandCall call) {
    DataCommand command = find(call.word(0));
    // No script is running, because a running script would have intercepted SCRIPT KILL.
    if (isScriptKill(call.arguments())) {
      return Reply.error(NOT_BUSY);
    }
    // The command was forwarded by a node that runs a newer version of Aitta.
    if (command == null) {
      return Reply.error(
          "ERR unknown command '"
              + call.word(0)
              + "' on the leader of this key range, which may run an older version; upgrade all nodes");
    }
    try {
      command.blockTimeout().millis(call); // A transaction or script has not validated the timeout.
      return call.objects()
          .atomically(() ->
              call.emitsMissAndNewEvents()
                  ? MissAndNewEvents.run(command, call)
                  : command.handler().run(call));
    } catch (WouldBlockException e) {
      if (call.isInTransaction()) {
        return e.timeoutReply();
      }
      throw e;
    } catch (WrongTypeException e) {
      return Reply.error(RedisError.WRONG_TYPE);
    } catch (UnstorableKeyException e) {
      return Reply.error("ERR " + e.getMessage());
    } catch (RedisError e) {
      return Reply.error(String.valueOf(e.getMessage()));
    }
  }
}
