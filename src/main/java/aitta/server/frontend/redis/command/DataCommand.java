package aitta.server.frontend.redis.command;

import aitta.server.frontend.redis.protocol.Reply;
import java.util.List;

/**
 * A command on data.
 *
 * @param name in upper case
 * @param arity number of its arguments, the name included; negative for at least so many
 * @param isRead whether it changes nothing
 * @param patience how long its client waits where there is nothing
 */
public record DataCommand(
    String name,
    int arity,
    boolean isRead,
    Keys keys,
    CommandFamily family,
    Patience patience,
    Work work) {
  /**
   * What a command does. Throws a {@link aitta.server.frontend.redis.protocol.RedisError} if that
   * fails; all is undone then.
   */
  @FunctionalInterface
  public interface Work {
    Reply run(Call call);
  }

  /** Finds all keys that it is about. */
  public List<byte[]> keysOf(List<byte[]> arguments) {
    return keys.of(arguments);
  }
}
