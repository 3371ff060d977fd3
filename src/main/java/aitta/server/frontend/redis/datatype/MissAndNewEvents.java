package aitta.server.frontend.redis.datatype;

import aitta.core.model.Key;
import aitta.core.strong.StoredObject;
import aitta.core.strong.row.Notice;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.DataCommand;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Generates the keyspace events {@code keymiss} (a command read a missing key) and {@code new} (a
 * command created a key). They need extra key lookups before and after each command, so they are
 * generated only when enabled.
 */
final class MissAndNewEvents {
  /** Write commands that also read their first key, and can therefore cause a {@code keymiss}. */
  private static final Set<String> READ_FIRST = Set.of("GETEX", "GETDEL", "GETSET", "SORT", "COPY");

  /** Commands whose destination key counts as {@code new} even if it existed before. */
  private static final Set<String> REPLACING = Set.of("RENAME", "RENAMENX", "COPY");

  private MissAndNewEvents() {}

  /** Executes a command and records its {@code keymiss} and {@code new} events. */
  static Reply run(DataCommand command, CommandCall call) {
    if (command.name().startsWith("EVAL")) {
      return command.handler().run(call); // each command of the script generates its own events
    }
    Map<Key, Long> before = new LinkedHashMap<>();
    for (byte[] name : command.keysOf(call.arguments())) {
      Key key = call.key(name);
      before.put(key, changeOf(call, key));
    }
    List<Key> keys = List.copyOf(before.keySet());
    for (int i = 0; i < keys.size(); i++) {
      if (Objects.requireNonNull(before.get(keys.get(i))) == 0 && reads(command, call, i)) {
        call.emitEvent(keys.get(i), 'm', "keymiss");
      }
    }
    int index = call.objects().noticeCount();
    Reply reply = command.handler().run(call);
    for (Key key : keys) {
      boolean isReplaced = REPLACING.contains(command.name()) && keys.indexOf(key) == 1;
      long change = changeOf(call, key);
      if (change != 0
          && change != Objects.requireNonNull(before.get(key))
          && (before.get(key) == 0 || isReplaced)) {
        call.objects().addNotice(index++, new Notice.Changed(key, 'n', "new"));
      }
    }
    return reply;
  }

  private static long changeOf(CommandCall call, Key key) {
    StoredObject found = call.objects().find(key);
    return found == null ? 0 : found.change();
  }

  private static boolean hasWord(CommandCall call, int from, String word) {
    return call.from(from).stream().map(Arguments::word).anyMatch(word::equals);
  }

  private static boolean reads(DataCommand command, CommandCall call, int index) {
    String name = command.name();
    return switch (name) {
      case "OBJECT", "MEMORY" -> false;
      case "PFMERGE", "XACK" -> true;
      case "SET" -> hasWord(call, 3, "GET");
      case "BITFIELD" -> !hasWord(call, 2, "SET") && !hasWord(call, 2, "INCRBY");
      case "BITOP" -> index > 0;
      default ->
          command.isRead()
              || name.endsWith("STORE") && index > 0
              || READ_FIRST.contains(name) && index == 0;
    };
  }
}
