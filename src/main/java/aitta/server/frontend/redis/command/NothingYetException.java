package aitta.server.frontend.redis.command;

import aitta.core.model.Key;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.List;

/** Ends a command that waits until there is something for it. */
public final class NothingYetException extends RuntimeException {

  private final List<Key> keys;
  private final Reply nothing;
  private final List<byte[]> again;

  /**
   * @param keys objects of which one has to change before
   * @param nothing reply for a client that does not wait
   * @param again the command as it is to be repeated
   */
  NothingYetException(List<Key> keys, Reply nothing, List<byte[]> again) {
    super("there is nothing yet", null, false, false);
    this.keys = keys;
    this.nothing = nothing;
    this.again = again;
  }

  public List<Key> keys() {
    return keys;
  }

  public List<byte[]> again() {
    return again;
  }

  public Reply nothing() {
    return nothing;
  }
}
