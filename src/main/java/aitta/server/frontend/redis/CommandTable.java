package aitta.server.frontend.redis;

import aitta.server.frontend.redis.Command.Access;
import aitta.server.frontend.redis.Command.Handler;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.CommandFamily;
import aitta.server.frontend.redis.command.KeySpec;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The supported Redis commands, indexed by name. */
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
    CommandActivity.addTo(table);
    ClusterCommands.addTo(table);
    DataRequests.addTo(table);
    KeyspaceRequests.addTo(table);
    Transactions.addTo(table);
    ScriptRequests.addTo(table);
    SentinelCommands.addTo(table);
    ChannelCommands.addTo(table);
    return table;
  }

  /** Adds a command that concerns the connection, the server or the cluster rather than data. */
  void add(String name, int arity, Access access, KeySpec keys, Handler handler) {
    add(new Command(name, arity, access, keys, CommandFamily.CONNECTION, handler));
  }

  /** Adds a command, replacing any command of the same name. */
  void add(Command command) {
    byName.put(command.name(), command);
  }

  /** Returns the command with the given name, ignoring case, or null if there is none. */
  @Nullable Command find(byte[] name) {
    return name.length > LONGEST ? null : byName.get(Arguments.word(name));
  }

  /** Returns a command that has been added. */
  Command get(String name) {
    return Objects.requireNonNull(byName.get(name), name);
  }

  /** Returns all commands, sorted by name. */
  Collection<Command> commands() {
    return Collections.unmodifiableCollection(byName.values());
  }
}
