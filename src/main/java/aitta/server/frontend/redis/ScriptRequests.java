package aitta.server.frontend.redis;

import static aitta.server.frontend.redis.DataRequests.ascii;
import static java.nio.charset.StandardCharsets.US_ASCII;

import aitta.server.frontend.redis.Command.Access;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.CommandFamily;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.frontend.redis.command.DataCommand;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.datatype.DataCommands;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.frontend.redis.script.LuaScripts;
import aitta.server.support.security.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/**
 * The commands {@code EVAL}, {@code EVALSHA} and {@code SCRIPT}. The full source of a script is
 * always sent to the leader of the keys' range, so the leader does not need to look scripts up by
 * hash.
 */
final class ScriptRequests {

  private static final List<String> HELP =
      List.of(
          "SCRIPT <subcommand> [<arg> ...]. Subcommands are:",
          "EXISTS <sha1> [<sha1> ...]",
          "    Return whether each script is in this node's script cache.",
          "FLUSH [ASYNC|SYNC]",
          "    Remove all scripts from the cache (only for cluster administrators).",
          "LOAD <script>",
          "    Add a script to the cache, for use with EVALSHA.",
          "KILL",
          "    Stop your script that runs in this database, if it has written nothing yet.",
          "HELP",
          "    Print this help.");

  private ScriptRequests() {}

  static void addTo(CommandTable table) {
    KeySpec keys = Objects.requireNonNull(DataCommands.find("EVAL")).keys();
    Command.Forwarding handler = ScriptRequests::run;
    for (String name : List.of("EVAL", "EVALSHA", "EVAL_RO", "EVALSHA_RO")) {
      Access access = name.endsWith("_RO") ? Access.READ : Access.SCRIPT;
      table.add(new Command(name, -3, access, keys, CommandFamily.KEY, handler));
    }
    table.add("SCRIPT", -2, Access.SCRIPT, ScriptRequests::manage);
  }

  /**
   * Rewrites a script command before it is sent to the leader: a script hash is replaced with the
   * script's source, and {@code EVAL} becomes {@code EVAL_RO} if the client may not write. Other
   * commands are returned unchanged.
   */
  static List<byte[]> prepared(Invocation call) {
    Session session = call.session();
    List<byte[]> arguments = call.arguments();
    String name = Arguments.word(arguments.get(0));
    if (!name.startsWith("EVAL")) {
      return arguments;
    }
    List<byte[]> command = new ArrayList<>(arguments);
    if (name.startsWith("EVALSHA")) {
      String hash = call.text(1).toLowerCase(Locale.ROOT);
      command.set(
          1,
          call.channels()
              .scripts()
              .find(hash, session.scriptOwner())
              .orElseThrow(() -> new RedisError("NOSCRIPT No matching script. Please use EVAL.")));
    } else {
      call.checkSize(arguments.get(1));
      call.channels().scripts().remember(arguments.get(1), session.scriptOwner());
    }
    boolean mayWrite =
        !name.endsWith("_RO") && session.permissions().may(Role.WRITER, session.bucket());
    command.set(0, ascii(mayWrite ? "EVAL" : "EVAL_RO"));
    return command;
  }

  private static CompletionStage<Reply> run(Invocation call) {
    call.arguments().forEach(call::checkSize);
    List<byte[]> command = prepared(call);
    DataCommand eval = Objects.requireNonNull(DataCommands.find(Arguments.word(command.get(0))));
    return call.forward(call.routingKeyOf(eval.keysOf(command)), eval.isRead(), command)
        .thenApply(Reply::encoded);
  }

  private static CompletionStage<Reply> manage(Invocation call) {
    return switch (call.subcommand("LOAD:3 EXISTS:-3 FLUSH:-2 KILL:2 HELP:2")) {
      case "LOAD" -> load(call);
      case "EXISTS" ->
          Reply.all(
                  call.from(2).stream()
                      .map(hash -> Arguments.word(hash).toLowerCase(Locale.ROOT))
                      .map(hash ->
                          Reply.of(
                              call.channels()
                                  .scripts()
                                  .find(hash, call.session().scriptOwner())
                                  .isPresent()))
                      .toList())
              .now();
      case "FLUSH" -> flush(call);
      case "KILL" -> kill(call);
      default -> Reply.all(HELP.stream().map(Reply::simple).toList()).now();
    };
  }

  /**
   * Sends {@code SCRIPT KILL} to each range leader. A range has at most one long-running script.
   */
  private static CompletionStage<Reply> kill(Invocation call) {
    CommandRequest kill = call.request(List.of(call.arguments()));
    return KeyspaceRequests.inOwnRanges(
            call, routingKey -> call.ask(call.session().bucket(), routingKey, true, kill))
        .thenApply(replies ->
            replies.stream()
                .min(Comparator.comparingInt(ScriptRequests::rankOfKillReply))
                .orElseThrow())
        .thenApply(Reply::encoded);
  }

  /** Prefers a reply about the client's own script, and then one about another tenant's. */
  private static int rankOfKillReply(byte[] reply) {
    String text = new String(reply, US_ASCII);
    return text.startsWith("-NOTBUSY") ? 2 : text.startsWith("-NOPERM") ? 1 : 0;
  }

  private static CompletionStage<Reply> load(Invocation call) {
    byte[] text = call.bytes(2);
    call.checkSize(text);
    LuaScripts.check(text);
    return call.channels().scripts().load(text, call.session().scriptOwner()).thenApply(Reply::of);
  }

  private static CompletionStage<Reply> flush(Invocation call) {
    if (!call.session().permissions().mayEverywhere(Role.ADMIN)) {
      throw new RedisError(call.session().forbid("SCRIPT|FLUSH")); // All tenants share the cache.
    }
    if (call.size() > 3 || call.size() == 3 && !List.of("SYNC", "ASYNC").contains(call.word(2))) {
      throw new RedisError("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
    }
    return call.channels().scripts().flush().thenApply(done -> Reply.OK);
  }
}
