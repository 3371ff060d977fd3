package aitta.server.frontend.redis.command;

import aitta.core.model.Key;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.List;

/**
 * Signals that a blocking command, such as BLPOP, found no data and must wait for a key to change.
 */
public final class WouldBlockException extends RuntimeException {

  private final List<Key> keys;
  private final Reply timeoutReply;
  private final List<byte[]> retryCommand;

  /**
   * Creates the exception without a stack trace, because it is used for control flow.
   *
   * @param keys the keys whose change triggers a retry
   * @param timeoutReply the reply if the command may not block or times out
   * @param retryCommand the command to retry
   */
  WouldBlockException(List<Key> keys, Reply timeoutReply, List<byte[]> retryCommand) {
    super("the command must block until one of its keys changes", null, false, false);
    this.keys = keys;
    this.timeoutReply = timeoutReply;
    this.retryCommand = retryCommand;
  }

  public List<Key> keys() {
    return keys;
  }

  public List<byte[]> retryCommand() {
    return retryCommand;
  }

  public Reply timeoutReply() {
    return timeoutReply;
  }
}
