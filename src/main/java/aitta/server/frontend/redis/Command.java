package aitta.server.frontend.redis;

import aitta.server.frontend.redis.command.CommandFamily;
import aitta.server.frontend.redis.command.Keys;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.support.security.Role;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A command that clients may send.
 *
 * @param name in upper case
 * @param arity number of its arguments, the name included; negative for at least so many
 */
record Command(
    String name, int arity, Access access, Keys keys, CommandFamily family, Handler handler) {
  /** What a client needs for a command. */
  enum Access {
    /** Nothing. */
    OPEN(null),
    /** Any token. */
    ANY_TOKEN(null),
    /** The role reader. Such commands change nothing, so several of one client may overlap. */
    READ(Role.READER),
    /** The role reader, and writer for what such a script changes. */
    SCRIPT(Role.READER),
    /** The role reader, as long as the client listens. */
    LISTEN(Role.READER),
    /** The role writer. */
    WRITE(Role.WRITER);

    private final Role role;

    Access(Role role) {
      this.role = role;
    }

    /** Role on the bucket of the database; null for none. */
    Role role() {
      return role;
    }
  }

  /** Carries out a command. May throw a {@link RedisError}, or let the stage fail with it. */
  interface Handler {
    CompletionStage<Reply> run(Invocation call);
  }

  /**
   * Handler that, before it returns, either fails or calls {@link Invocation#forward} once, and
   * does not change the session. Only commands with such a handler join a {@link Pipeline}.
   */
  interface Forwarding extends Handler {}

  /** Copies this with another handler. */
  Command with(Handler other) {
    return new Command(name, arity, access, keys, family, other);
  }

  /** Whether it may run beside others of its kind. */
  boolean mayOverlap() {
    // One is about all that follows, and the other may wait, which a client does for one at a time.
    return access == Access.READ && !name.equals("WATCH") && !name.equals("XREAD");
  }

  boolean takes(List<byte[]> arguments) {
    return arity >= 0 ? arguments.size() == arity : arguments.size() >= -arity;
  }
}
