package aitta.server.frontend.redis;

import static aitta.server.frontend.redis.DataRequests.ascii;
import static java.nio.charset.StandardCharsets.US_ASCII;

import aitta.server.frontend.redis.Command.Access;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.CommandFamily;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.frontend.redis.command.DataCommand;
import aitta.server.frontend.redis.command.Keys;
import aitta.server.frontend.redis.datatype.DataCommands;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.frontend.redis.script.LuaScripts;
import aitta.server.frontend.redis.script.ScriptHash;
import aitta.server.support.security.Role;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;

/**
 * Sends scripts to where their keys are led, always with the whole text. This node knows the texts
 * that came to it; for others it answers {@code NOSCRIPT}, upon which clients send the text.
 */
final class ScriptRequests {
  private static final int MAX_BYTES = 16 << 20;

  private static final List<String> HELP =
      List.of(
          "SCRIPT <subcommand> [<arg> ...]. Subcommands are:",
          "EXISTS <sha1> [<sha1> ...]",
          "    Whether this node knows the scripts with these hashes.",
          "FLUSH [ASYNC|SYNC]",
          "    Forget all scripts.",
          "LOAD <script>",
          "    Keep a script for EVALSHA.",
          "KILL",
          "    Stop the script that runs in this database, if it has written nothing yet.",
          "HELP",
          "    Print this help.");

  private final Cache<String, byte[]> texts =
      Caffeine.newBuilder()
          .maximumWeight(MAX_BYTES)
          .weigher((String hash, byte[] text) -> 128 + text.length)
          .build();

  void addTo(CommandTable table) {
    for (String name : List.of("EVAL", "EVALSHA", "EVAL_RO", "EVALSHA_RO")) {
      Keys keys = DataCommands.find("EVAL").keys();
      boolean isRead = name.endsWith("_RO");
      table.add(
          new Command(
              name,
              -3,
              isRead ? Access.READ : Access.SCRIPT,
              keys,
              CommandFamily.KEY,
              (Command.Forwarding) this::run));
    }
    table.add("SCRIPT", -2, Access.SCRIPT, Keys.NONE, this::manage);
  }

  /**
   * Makes the command for the leader, with the text, and for readers without the right to write.
   * Other commands stay as they are.
   */
  List<byte[]> prepared(Session session, List<byte[]> arguments) {
    String name = Arguments.word(arguments.get(0));
    if (!name.startsWith("EVAL")) {
      return arguments;
    }
    List<byte[]> command = new ArrayList<>(arguments);
    if (name.startsWith("EVALSHA")) {
      byte[] text = texts.getIfPresent(new Arguments(arguments).text(1).toLowerCase(Locale.ROOT));
      if (text == null) {
        throw new RedisError("NOSCRIPT No matching script. Please use EVAL.");
      }
      command.set(1, text);
    } else {
      texts.put(ScriptHash.of(arguments.get(1)), arguments.get(1));
    }
    boolean mayWrite =
        !name.endsWith("_RO") && session.principal().may(Role.WRITER, session.bucket());
    command.set(0, ascii(mayWrite ? "EVAL" : "EVAL_RO"));
    return command;
  }

  private CompletionStage<Reply> run(Invocation call) {
    call.arguments().forEach(call::checkSize);
    List<byte[]> command = prepared(call.session(), call.arguments());
    DataCommand eval = DataCommands.find(Arguments.word(command.get(0)));
    return call.forward(call.placeOf(eval.keysOf(command)), eval.isRead(), command)
        .thenApply(Reply::encoded);
  }

  private CompletionStage<Reply> manage(Invocation call) {
    String what = call.subcommand("LOAD:3 EXISTS:-3 FLUSH:-2 KILL:2 HELP:2");
    if (what.equals("KILL")) {
      return kill(call);
    }
    Reply reply =
        switch (what) {
          case "LOAD" -> load(call);
          case "EXISTS" ->
              Reply.all(
                  call.from(2).stream()
                      .map(hash -> Arguments.word(hash).toLowerCase(Locale.ROOT))
                      .map(hash -> Reply.of(texts.getIfPresent(hash) != null))
                      .toList());
          case "FLUSH" -> forget(call);
          default -> Reply.all(HELP.stream().map(Reply::simple).toList());
        };
    return reply.now();
  }

  /**
   * Asks each leader: any has one script at most that takes so long that somebody could stop it.
   */
  private static CompletionStage<Reply> kill(Invocation call) {
    CommandRequest kill = call.request(List.of(call.arguments()));
    return InParallel.each(
            KeyspaceRequests.places(call.session()),
            place -> call.ask(call.session().bucket(), place, true, kill))
        .thenApply(
            replies ->
                replies.stream()
                    .filter(reply -> !new String(reply, US_ASCII).startsWith("-NOTBUSY"))
                    .findFirst()
                    .orElse(replies.get(0)))
        .thenApply(Reply::encoded);
  }

  private Reply load(Invocation call) {
    byte[] text = call.bytes(2);
    call.checkSize(text);
    LuaScripts.check(text);
    String hash = ScriptHash.of(text);
    texts.put(hash, text);
    return Reply.of(hash);
  }

  private Reply forget(Invocation call) {
    if (call.size() > 3 || call.size() == 3 && !List.of("SYNC", "ASYNC").contains(call.word(2))) {
      throw new RedisError("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
    }
    texts.invalidateAll();
    return Reply.OK;
  }
}
