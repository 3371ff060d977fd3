package aitta.server.frontend.redis;

import aitta.server.frontend.redis.Command.Access;
import aitta.server.frontend.redis.Command.Handler;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.CommandFamily;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The supported Redis commands, indexed by name. */
final class CommandTable {
  private static final int LONGEST = 32;

  private final Map<String, Command> byName = new TreeMap<>();

  private CommandTable() {}

  static CommandTable all() {
    CommandTable table = new CommandTable();
    ConnectionCommands.addTo(table);
    ServerCommands.addTo(table);
    ClusterCommands.addTo(table);
    DataRequests.addTo(table);
    KeyspaceRequests.addTo(table);
    Transactions.addTo(table);
    ScriptRequests.addTo(table);
    ChannelCommands.addTo(table);
    table.addLocal("CLIENT", -2, ClientCommands::run);
    table.add("INFO", -1, Access.ANY_TOKEN, InfoCommand::run);
    table.addLocal("SLOWLOG", -2, CommandActivity::slowLog);
    table.addLocal("SENTINEL", -2, SentinelCommands::run);
    return table;
  }

  /** Adds a command that concerns the connection, the server or the cluster rather than data. */
  void add(String name, int arity, Access access, Handler handler) {
    add(new Command(name, arity, access, KeySpec.NONE, CommandFamily.CONNECTION, handler));
  }

  /** Adds such a command that any authenticated client may run, and that replies at once. */
  void addLocal(String name, int arity, Function<Invocation, Reply> reply) {
    add(name, arity, Access.ANY_TOKEN, call -> reply.apply(call).now());
  }

  /** Adds a command, replacing any command of the same name. */
  void add(Command command) {
    byName.put(command.name(), command);
  }

  /** Returns the command with the given name, ignoring case, or null if there is none. */
  @Nullable Command find(byte[] name) {
    return name.length > LONGEST ? null : byName.get(Arguments.word(name));
  }

  /** Gives a command that has been added another handler. */
  void replace(String name, Handler handler) {
    Command old = Objects.requireNonNull(byName.get(name), name);
    add(new Command(name, old.arity(), old.access(), old.keys(), old.family(), handler));
  }

  /** Returns all commands, sorted by name. */
  Collection<Command> commands() {
    return Collections.unmodifiableCollection(byName.values());
  }
}
