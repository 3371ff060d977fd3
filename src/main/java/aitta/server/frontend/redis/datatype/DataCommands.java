package aitta.server.frontend.redis.datatype;

import aitta.core.strong.UnstorableKeyException;
import aitta.core.strong.WrongTypeException;
import aitta.server.frontend.redis.command.Call;
import aitta.server.frontend.redis.command.CommandFamily;
import aitta.server.frontend.redis.command.DataCommand;
import aitta.server.frontend.redis.command.DataCommand.Work;
import aitta.server.frontend.redis.command.Keys;
import aitta.server.frontend.redis.command.NothingYetException;
import aitta.server.frontend.redis.command.Patience;
import aitta.server.frontend.redis.command.RunningScripts;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** All commands on data by their names. */
public final class DataCommands {
  /** Bucket that clients of a Redis cluster share. */
  public static final String CLUSTER_BUCKET = "redis-cluster";

  private static final DataCommands ALL = new DataCommands();

  private final Map<String, DataCommand> byName = new TreeMap<>();
  private CommandFamily family; // of those that are added now

  private DataCommands() {
    family = CommandFamily.KEY;
    KeyCommands.addTo(this);
    KeyspaceCommands.addTo(this);
    CopyCommands.addTo(this);
    DumpCommands.addTo(this);
    SortCommands.addTo(this);
    ScriptCommands.addTo(this);
    family = CommandFamily.STRING;
    StringCommands.addTo(this);
    NumberCommands.addTo(this);
    BitCommands.addTo(this);
    BitFieldCommands.addTo(this);
    HyperLogLogCommands.addTo(this);
    family = CommandFamily.LIST;
    ListCommands.addTo(this);
    ListEndCommands.addTo(this);
    family = CommandFamily.HASH;
    HashCommands.addTo(this);
    family = CommandFamily.SET;
    SetCommands.addTo(this);
    family = CommandFamily.STREAM;
    StreamCommands.addTo(this);
    StreamReads.addTo(this);
    StreamInfo.addTo(this);
    GroupCommands.addTo(this);
    PendingCommands.addTo(this);
    family = CommandFamily.SORTED_SET;
    SortedSetCommands.addTo(this);
    ScoreCommands.addTo(this);
    RangeCommands.addTo(this);
    CombiningCommands.addTo(this);
    FieldCommands.addTo(this);
    family = CommandFamily.CHANNEL;
    PublishCommands.addTo(this);
  }

  public static Collection<DataCommand> all() {
    return Collections.unmodifiableCollection(ALL.byName.values());
  }

  /** Finds a command by its name in upper case; null for none. */
  public static DataCommand find(String name) {
    return ALL.byName.get(name);
  }

  /** Runs a command; if it fails, the reply says why. */
  public static Reply run(Call call) {
    DataCommand command = find(call.word(0));
    if (RunningScripts.isKill(call.arguments())) { // else the running one would have answered it
      return Reply.error(RunningScripts.NOT_BUSY);
    }
    if (command == null) { // of a newer node
      return Reply.error("ERR unknown command '" + call.word(0) + "' at the leader of its keys");
    }
    try {
      return call.objects()
          .atomically(
              () ->
                  call.hasSeldomEvents()
                      ? SeldomEvents.run(command, call)
                      : command.work().run(call));
    } catch (NothingYetException e) {
      if (call.isOfTransaction()) {
        return e.nothing();
      }
      throw e;
    } catch (WrongTypeException e) {
      return Reply.error(RedisError.WRONG_TYPE);
    } catch (UnstorableKeyException e) {
      return Reply.error("ERR " + e.getMessage());
    } catch (RedisError e) {
      return Reply.error(e.getMessage());
    }
  }

  /** Adds a command that reads one key. */
  void read(String name, int arity, Work work) {
    read(name, arity, Keys.ONE, work);
  }

  void read(String name, int arity, Keys keys, Work work) {
    add(name, arity, true, keys, work);
  }

  /** Adds a command that changes one key. */
  void write(String name, int arity, Work work) {
    write(name, arity, Keys.ONE, work);
  }

  void write(String name, int arity, Keys keys, Work work) {
    add(name, arity, false, keys, work);
  }

  private void add(String name, int arity, boolean isRead, Keys keys, Work work) {
    add(name, arity, isRead, keys, Patience.NONE, work);
  }

  /**
   * Adds a command whose client may wait, see {@link
   * aitta.server.frontend.redis.command.Call#await}.
   */
  void add(String name, int arity, boolean isRead, Keys keys, Patience patience, Work work) {
    byName.put(name, new DataCommand(name, arity, isRead, keys, familyOf(name), patience, work));
  }

  /** Some commands of several families are made by the same class. */
  private CommandFamily familyOf(String name) {
    boolean isMixed = family == CommandFamily.SORTED_SET;
    return switch (isMixed ? name.charAt(0) : ' ') {
      case 'H' -> CommandFamily.HASH;
      case 'S' -> CommandFamily.SET;
      default -> family;
    };
  }
}
