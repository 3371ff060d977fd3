package aitta.server.frontend.redis;

import aitta.server.cluster.settings.RuntimeSetting;
import aitta.server.frontend.redis.channel.KeyEvents;
import aitta.server.frontend.redis.command.Glob;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.store.admin.Administration;
import aitta.server.support.security.Role;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/**
 * The {@code CONFIG} command, which reports Aitta's equivalents of the Redis settings that clients
 * commonly read.
 *
 * <p>Only {@code notify-keyspace-events} can be set, and the change applies to all nodes. With
 * access control enabled, each database has its own value of that setting.
 */
final class ConfigCommand {
  private static final String KEY_EVENTS = "notify-keyspace-events";

  private static final Map<String, String> FIXED =
      Map.of(
          "appendonly", "yes",
          "client-output-buffer-limit", "normal 0 0 0 slave 0 0 0 " + Subscriptions.LIMITS,
          "databases", Integer.toString(ConnectionCommands.DATABASES),
          "maxmemory", "0",
          "maxmemory-policy", "noeviction",
          "save", "",
          "timeout", "0");

  private ConfigCommand() {}

  static CompletionStage<Reply> run(Invocation call) {
    return switch (call.subcommand("GET:-3 SET:-4 RESETSTAT:2 REWRITE:2")) {
      case "GET" -> get(call).now();
      case "SET" -> set(call);
      default -> throw refused(call);
    };
  }

  private static RedisError refused(Invocation call) {
    return new RedisError(
        "ERR CONFIG "
            + call.text(1)
            + " is not supported: only notify-keyspace-events can be set; change other settings in"
            + " the node's configuration");
  }

  private static String nameOfKeyEvents(Session session) {
    return session.requiresToken()
        ? RuntimeSetting.keyEventsOf(session.bucket())
        : RuntimeSetting.KEY_EVENTS.key();
  }

  private static Reply get(Invocation call) {
    Map<String, String> all = new TreeMap<>(FIXED);
    Session session = call.session();
    if (call.store().notReadyBecause() == null
        && session.permissions().may(Role.READER, session.bucket())) {
      Map<String, String> settings = call.store().administration().settings();
      String letters = settings.getOrDefault(nameOfKeyEvents(session), "");
      all.put(KEY_EVENTS, KeyEvents.normalized(letters));
    }
    Map<String, Reply> found = new TreeMap<>();
    for (int i = 2; i < call.size(); i++) {
      Glob pattern =
          new Glob(call.text(i).toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8));
      all.forEach((name, value) -> {
        if (pattern.matches(name.getBytes(StandardCharsets.UTF_8))) {
          found.put(name, Reply.of(value));
        }
      });
    }
    return Reply.map(found);
  }

  private static CompletionStage<Reply> set(Invocation call) {
    if (call.size() != 4 || !call.text(2).equalsIgnoreCase(KEY_EVENTS)) {
      throw refused(call);
    }
    Session session = call.session();
    if (!session.permissions().may(Role.WRITER, session.bucket())) {
      session.refused("CONFIG", 403);
      throw new RedisError("NOPERM CONFIG SET requires the writer role on the database");
    }
    String letters = call.text(3);
    if (!letters.isEmpty()
        && RuntimeSetting.validationError(RuntimeSetting.KEY_EVENTS.key(), letters) != null) {
      throw new RedisError(
          "ERR CONFIG SET failed (possibly related to argument 'notify-keyspace-events') - Invalid"
              + " event class character. Use 'Ag$lshzxeKEtmdn'.");
    }
    call.requireReady();
    Administration administration = call.store().administration();
    return administration
        .changeSettings(Map.of(nameOfKeyEvents(session), letters))
        .thenApply(done -> Reply.OK);
  }
}
