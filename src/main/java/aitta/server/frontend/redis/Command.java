package aitta.server.frontend.redis;

import aitta.server.frontend.redis.command.CommandFamily;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.support.security.Role;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a Redis command: its name, arguments, required permission and handler.
 *
 * @param name the name in upper case
 * @param arity the number of arguments including the name; -n means at least n
 */
record Command(
    String name, int arity, Access access, KeySpec keys, CommandFamily family, Handler handler) {
  /** The permission that a client needs to run a command. */
  enum Access {
    /** The command needs no authentication. */
    OPEN(null),
    /** The command needs a valid token, with any role. */
    ANY_TOKEN(null),
    /**
     * The command needs the reader role. It changes nothing, so several such commands of one client
     * may run concurrently.
     */
    READ(Role.READER),
    /** The command needs the reader role, and also the writer role if its script writes. */
    SCRIPT(Role.READER),
    /** The command needs the reader role for as long as the subscription lasts. */
    LISTEN(Role.READER),
    /** The command needs the writer role. */
    WRITE(Role.WRITER);

    private final @Nullable Role role;

    Access(@Nullable Role role) {
      this.role = role;
    }

    /** Returns the role required on the selected database's bucket, or null if none is required. */
    @Nullable Role role() {
      return role;
    }
  }

  /**
   * Executes a command. To reply with an error, a handler throws a {@link RedisError} or returns a
   * stage that fails with that exception.
   */
  interface Handler {
    CompletionStage<Reply> run(Invocation call);
  }

  /**
   * A handler that only forwards its command to the leader of the key's range. Such a handler must
   * either fail or call {@link Invocation#forward} exactly once before it returns, and it must not
   * change the session. Only commands with such a handler can be batched in a {@link Pipeline}.
   */
  interface Forwarding extends Handler {}

  /** Returns whether this command may run concurrently with other reads of its connection. */
  boolean mayOverlap() {
    // WATCH affects all later commands. XREAD may block, and a client can block on only one command
    // at a time.
    return access == Access.READ && !name.equals("WATCH") && !name.equals("XREAD");
  }

  boolean takes(List<byte[]> arguments) {
    return arity >= 0 ? arguments.size() == arity : arguments.size() >= -arity;
  }
}
