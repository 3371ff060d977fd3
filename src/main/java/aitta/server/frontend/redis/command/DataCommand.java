package aitta.server.frontend.redis.command;

import aitta.server.frontend.redis.protocol.Reply;
import java.util.List;

/**
 * The definition of a Redis command that reads or writes stored data.
 *
 * @param name the command name in upper case
 * @param arity the number of arguments including the name; -n means at least n
 * @param isRead whether the command is read-only
 * @param blockTimeout extracts the timeout of a blocking command from its arguments
 */
public record DataCommand(
    String name,
    int arity,
    boolean isRead,
    KeySpec keys,
    CommandFamily family,
    BlockTimeout blockTimeout,
    Handler handler) {
  /**
   * The implementation of a command. If it throws a {@link
   * aitta.server.frontend.redis.protocol.RedisError}, all its changes are rolled back.
   */
  @FunctionalInterface
  public interface Handler {
    Reply run(CommandCall call);
  }

  /** Returns the arguments that are keys. */
  public List<byte[]> keysOf(List<byte[]> arguments) {
    return keys.of(arguments);
  }
}
