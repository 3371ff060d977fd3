package aitta.server.frontend.redis.command;

import aitta.server.frontend.redis.command.DataCommand.Work;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** Collects the definitions of the data commands at startup. Not thread-safe. */
public final class CommandTable {
  private final Map<String, DataCommand> byName = new TreeMap<>();
  private CommandFamily family;

  /** Sets the family of the commands that are added after this call. */
  public void beginFamily(CommandFamily family) {
    this.family = family;
  }

  /** Returns the commands added so far, sorted by their upper-case names. */
  public Map<String, DataCommand> byName() {
    return Collections.unmodifiableMap(byName);
  }

  /** Adds a command that reads one key. */
  public void read(String name, int arity, Work work) {
    read(name, arity, Keys.ONE, work);
  }

  public void read(String name, int arity, Keys keys, Work work) {
    add(name, arity, true, keys, work);
  }

  /** Adds a command that changes one key. */
  public void write(String name, int arity, Work work) {
    write(name, arity, Keys.ONE, work);
  }

  public void write(String name, int arity, Keys keys, Work work) {
    add(name, arity, false, keys, work);
  }

  private void add(String name, int arity, boolean isRead, Keys keys, Work work) {
    add(name, arity, isRead, keys, Patience.NONE, work);
  }

  /** Adds a command whose client may wait, see {@link Call#await}. */
  public void add(String name, int arity, boolean isRead, Keys keys, Patience patience, Work work) {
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
