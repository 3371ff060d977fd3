package aitta.server.frontend.redis;

import aitta.api.LocateReport;
import aitta.core.model.Key;
import aitta.server.cluster.request.NodeReply;
import aitta.server.frontend.redis.Command.Access;
import aitta.server.frontend.redis.command.CommandFamily;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.store.Store;
import aitta.server.support.security.Role;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The commands that describe the server, such as {@code ROLE}, {@code TIME} and {@code COMMAND}.
 */
final class ServerCommands {
  /** The Redis version whose commands and error messages Aitta imitates. */
  static final String VERSION = "7.2.0";

  private ServerCommands() {}

  static void addTo(CommandTable table) {
    table.addLocal("ROLE", 1, call -> role(call));
    table.addLocal("TIME", 1, call -> time(call.store().clusterMillis()));
    table.add("WAIT", 3, Access.ANY_TOKEN, ServerCommands::await);
    table.add("WAITAOF", 4, Access.ANY_TOKEN, ServerCommands::awaitDisks);
    table.add("CONFIG", -2, Access.ANY_TOKEN, ConfigCommand::run);
    table.addLocal("COMMAND", -1, call -> commands(call, table));
  }

  /** Returns the Redis server mode that is reported to this client. */
  static String mode(Session session) {
    return session.isClusterPort() ? "cluster" : "standalone";
  }

  /** A deposed master replies like a replica that knows no master and is not connected to one. */
  private static Reply role(Invocation call) {
    return call.isOnDeposedMaster()
        ? Reply.array(
            Reply.of("slave"), Reply.of("?"), Reply.of(0), Reply.of("connect"), Reply.of(-1))
        : Reply.array(Reply.of("master"), Reply.of(0), Reply.array());
  }

  private static Reply time(long now) {
    return Reply.array(
        Reply.of(Long.toString(now / 1000)), Reply.of(Long.toString(now % 1000 * 1000)));
  }

  /**
   * Handles {@code WAIT} without waiting, because every write is already replicated when it is
   * acknowledged. The reply is the number of other nodes that are guaranteed to have each
   * acknowledged write on disk.
   */
  private static CompletionStage<Reply> await(Invocation call) {
    call.integer(1);
    checkTimeout(call, 2);
    return others(call).thenApply(Reply::of);
  }

  private static CompletionStage<Reply> awaitDisks(Invocation call) {
    long local = call.integer(1);
    if (local < 0 || local > 1) {
      throw new RedisError("ERR value is out of range, value must between 0 and 1");
    }
    if (call.integer(2) < 0) {
      throw new RedisError("ERR value is out of range, must be positive");
    }
    checkTimeout(call, 3);
    return others(call).thenApply(count -> Reply.array(Reply.of(1), Reply.of(count)));
  }

  private static void checkTimeout(Invocation call, int at) {
    if (!call.text(at).matches("-?[0-9]{1,18}")) {
      throw new RedisError("ERR timeout is not an integer or out of range");
    }
    if (call.integer(at) < 0) {
      throw new RedisError("ERR timeout is negative");
    }
  }

  /** Returns the number of additional replicas that hold each acknowledged write: w minus one. */
  private static CompletionStage<Integer> others(Invocation call) {
    call.session().require(Role.READER, call.word(0));
    Store store = call.store();
    String bucket = call.session().bucket();
    return store
        .administration()
        .locate(Key.confidential(bucket, Key.utf8(bucket)))
        .thenApply(reply -> {
          if (reply instanceof NodeReply.Given<LocateReport> given) {
            int owners = Objects.requireNonNull(given.value()).owners().size();
            return store.properties(bucket).w().of(owners) - 1;
          }
          throw new RedisError("LOADING " + ((NodeReply.NotReady<LocateReport>) reply).detail());
        });
  }

  private static Reply commands(Invocation call, CommandTable table) {
    Collection<Command> all = table.commands();
    // COMMAND DOCS is unsupported, as in Redis 6. This makes redis-cli fall back to its built-in
    // command hints.
    String what = call.size() == 1 ? "" : call.subcommand("COUNT:2 LIST:2 INFO:-2 GETKEYS:-3");
    return switch (what) {
      case "" -> Reply.all(all.stream().map(ServerCommands::described).toList());
      case "COUNT" -> Reply.of(all.size());
      case "LIST" -> Reply.all(all.stream().map(one -> Reply.of(nameOf(one))).toList());
      case "GETKEYS" -> Reply.values(keysOf(table, call.from(2)));
      default -> Reply.all(call.from(2).stream().map(name -> described(table.find(name))).toList());
    };
  }

  private static List<byte[]> keysOf(CommandTable table, List<byte[]> arguments) {
    Command command = table.find(arguments.get(0));
    if (command == null) {
      throw new RedisError("ERR Invalid command specified");
    }
    if (!command.takes(arguments)) {
      throw new RedisError("ERR Invalid number of arguments specified for command");
    }
    List<byte[]> keys = command.keys().of(arguments);
    if (keys.isEmpty()) {
      throw new RedisError("ERR The command has no key arguments");
    }
    return keys;
  }

  private static String nameOf(Command command) {
    return command.name().toLowerCase(Locale.ROOT);
  }

  private static Reply described(@Nullable Command command) {
    if (command == null) {
      return Reply.NIL;
    }
    return out -> {
      out.array(6);
      out.bulk(nameOf(command));
      out.integer(command.arity());
      out.set(command.keys().haveFixedPositions() ? 1 : 2);
      out.simple(
          command.family() == CommandFamily.CHANNEL
              ? "pubsub"
              : switch (command.access()) {
                case WRITE -> "write";
                case SCRIPT -> "noscript";
                default -> "readonly";
              });
      if (!command.keys().haveFixedPositions()) {
        out.simple("movablekeys");
      }
      out.integer(command.keys().first());
      out.integer(command.keys().last());
      out.integer(command.keys().step());
    };
  }
}
