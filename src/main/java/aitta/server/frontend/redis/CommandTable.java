package aitta.server.frontend.redis;

import aitta.server.frontend.redis.Command.Access;
import aitta.server.frontend.redis.Command.Handler;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.CommandFamily;
import aitta.server.frontend.redis.command.Keys;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** All commands by their names. */
final class CommandTable {
  private static final int LONGEST = 32;

  private final Map<String, Command> byName = new TreeMap<>();

  private CommandTable() {}

  static CommandTable all() {
    CommandTable table = new CommandTable();
    ConnectionCommands.addTo(table);
    ClientCommands.addTo(table);
    ServerCommands.addTo(table);
    InfoCommand.addTo(table);
    ClusterCommands.addTo(table);
    DataRequests.addTo(table);
    KeyspaceRequests.addTo(table);
    Transactions.addTo(table);
    ScriptRequests.addTo(table);
    SentinelCommands.addTo(table);
    ChannelCommands.addTo(table);
    return table;
  }

  /** Adds a command of the connection, the server or the cluster. */
  void add(String name, int arity, Access access, Keys keys, Handler handler) {
    add(new Command(name, arity, access, keys, CommandFamily.CONNECTION, handler));
  }

  /** Adds a command, or replaces the one of this name. */
  void add(Command command) {
    byName.put(command.name(), command);
  }

  /** Finds a command by its name in any case; null for none. */
  Command find(byte[] name) {
    return name.length > LONGEST ? null : byName.get(Arguments.word(name));
  }

  /** Commands in the order of their names. */
  Collection<Command> commands() {
    return Collections.unmodifiableCollection(byName.values());
  }
}
