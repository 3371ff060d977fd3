package aitta.server.frontend.redis.command;

import aitta.server.frontend.redis.command.DataCommand.Handler;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects the definitions of the data commands at startup. Not thread-safe. */
public final class DataCommandTable {
  private final Map<String, DataCommand> byName = new TreeMap<>();
  private @Nullable CommandFamily family;

  /** Sets the family of the commands that are added after this call. */
  public void beginFamily(CommandFamily family) {
    this.family = family;
  }

  /** Returns the commands added so far, sorted by their upper-case names. */
  public Map<String, DataCommand> byName() {
    return Collections.unmodifiableMap(byName);
  }

  /** Registers a read-only command whose first argument is its only key. */
  public void read(String name, int arity, Handler handler) {
    read(name, arity, KeySpec.ONE, handler);
  }

  public void read(String name, int arity, KeySpec keys, Handler handler) {
    add(name, arity, true, keys, BlockTimeout.NONE, handler);
  }

  /** Registers a write command whose first argument is its only key. */
  public void write(String name, int arity, Handler handler) {
    write(name, arity, KeySpec.ONE, handler);
  }

  public void write(String name, int arity, KeySpec keys, Handler handler) {
    add(name, arity, false, keys, BlockTimeout.NONE, handler);
  }

  /** Registers a command that may block its client; see {@link CommandCall#await}. */
  public void add(
      String name,
      int arity,
      boolean isRead,
      KeySpec keys,
      BlockTimeout blockTimeout,
      Handler handler) {
    byName.put(
        name, new DataCommand(name, arity, isRead, keys, familyOf(name), blockTimeout, handler));
  }

  /**
   * Returns the family of a command. Some hash and set commands, such as HSCAN and SUNION, are
   * registered with their sorted-set counterparts and are recognized by their first letter.
   */
  private CommandFamily familyOf(String name) {
    boolean isMixed = family == CommandFamily.SORTED_SET;
    return switch (isMixed ? name.charAt(0) : ' ') {
      case 'H' -> CommandFamily.HASH;
      case 'S' -> CommandFamily.SET;
      default -> Objects.requireNonNull(family);
    };
  }
}
