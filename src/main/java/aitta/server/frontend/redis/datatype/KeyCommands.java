package aitta.server.frontend.redis.datatype;

import aitta.core.strong.ObjectStore;
import aitta.core.strong.StoredObject;
import aitta.core.strong.row.LogTime;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.CommandOptions;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Commands that apply to keys of any type, such as DEL, EXISTS, TYPE and EXPIRE. */
final class KeyCommands {
  /** Approximate bytes that a stored row needs in addition to its name and value. */
  private static final int ROW_OVERHEAD_BYTES = 40;

  private static final List<String> MEMORY_HELP =
      List.of(
          "MEMORY <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
          "USAGE <key> [SAMPLES <count>]",
          "    Estimate the stored size of a key in bytes. SAMPLES has no effect.",
          "HELP",
          "    Print this help.");

  private KeyCommands() {}

  static void addTo(DataCommandTable table) {
    for (String name : List.of("DEL", "UNLINK")) {
      table.write(
          name,
          -2,
          KeySpec.ALL,
          call -> Reply.of(call.keysFrom(1).stream().filter(call::delete).count()));
    }
    for (String name : List.of("EXISTS", "TOUCH")) {
      table.read(name, -2, KeySpec.ALL, KeyCommands::exist);
    }
    table.read("TYPE", 2, call -> Reply.simple(type(call, call.objects().find(call.key()))));
    table.read("OBJECT", -2, KeySpec.NONE.andCounted(-2), KeyCommands::describe);
    table.read("MEMORY", -2, KeySpec.NONE.andCounted(-2), KeyCommands::memory);
    table.read("TTL", 2, call -> expiry(call, 1000, true));
    table.read("PTTL", 2, call -> expiry(call, 1, true));
    table.read("EXPIRETIME", 2, call -> expiry(call, 1000, false));
    table.read("PEXPIRETIME", 2, call -> expiry(call, 1, false));
    table.write("EXPIRE", -3, call -> expire(call, "EX"));
    table.write("PEXPIRE", -3, call -> expire(call, "PX"));
    table.write("EXPIREAT", -3, call -> expire(call, "EXAT"));
    table.write("PEXPIREAT", -3, call -> expire(call, "PXAT"));
    table.write("PERSIST", 2, call -> expireAt(call, ObjectStore.NEVER, before -> before != 0));
  }

  private static Reply exist(CommandCall call) {
    return Reply.of(call.keysFrom(1).stream().filter(call.objects()::has).count());
  }

  private static String type(CommandCall call, @Nullable StoredObject found) {
    return found == null ? "none" : call.typeOf(found);
  }

  private static Reply describe(CommandCall call) {
    String what = call.subcommand("ENCODING:3 REFCOUNT:3 FREQ:3 IDLETIME:3");
    String type = type(call, call.objects().find(call.key(2)));
    if (type.equals("none")) {
      return Reply.NIL;
    }
    return switch (what) {
      case "ENCODING" ->
          Reply.of(
              switch (type) {
                case "string" -> "raw";
                case "list" -> "quicklist";
                case "zset" -> "skiplist";
                case "stream" -> "stream";
                default -> "hashtable";
              });
      case "REFCOUNT" -> Reply.of(1);
      default ->
          Reply.error(
              "ERR OBJECT "
                  + what
                  + " is not supported, because Aitta does not track key accesses");
    };
  }

  /**
   * Executes MEMORY USAGE. The estimate comes from the totals in the object's metadata, so no
   * member has to be read.
   */
  private static Reply memory(CommandCall call) {
    if (call.subcommand("USAGE:-3 HELP:2").equals("HELP")) {
      return Reply.all(MEMORY_HELP.stream().map(Reply::simple).toList());
    }
    CommandOptions options = CommandOptions.of(call, 3, "SAMPLES:1");
    RedisError.syntaxErrorIf(options.has("SAMPLES") && call.integer(options.at("SAMPLES")) < 0);
    StoredObject found = call.objects().find(call.key(2));
    return found == null
        ? Reply.NIL
        : Reply.of(call.bytes(2).length + found.bytes() + ROW_OVERHEAD_BYTES * (1 + found.rows()));
  }

  /**
   * Executes TTL, PTTL, EXPIRETIME or PEXPIRETIME. Returns -1 for a key without a TTL and -2 for a
   * missing key.
   *
   * @param unit the length of the reply's time unit in milliseconds
   */
  private static Reply expiry(CommandCall call, long unit, boolean fromNow) {
    StoredObject found = call.objects().find(call.key());
    if (found == null || found.expiresAtMillis() == ObjectStore.NEVER) {
      return Reply.of(found == null ? -2 : -1);
    }
    LogTime time = call.time();
    long millis = time.toWall(found.expiresAtMillis()) - (fromNow ? time.wallMillis() : 0);
    // The rounded sum can exceed the largest signed number.
    return Reply.of(Long.divideUnsigned(Math.max(0, millis) + unit / 2, unit));
  }

  private static Reply expire(CommandCall call, String unit) {
    long millis = call.time(unit, 2);
    Set<String> options = new HashSet<>();
    for (int i = 3; i < call.size(); i++) {
      if (!List.of("NX", "XX", "GT", "LT").contains(call.word(i))) {
        throw new RedisError("ERR Unsupported option " + call.text(i));
      }
      options.add(call.word(i));
    }
    if (options.contains("NX") && options.size() > 1) {
      throw new RedisError("ERR NX and XX, GT or LT options at the same time are not compatible");
    }
    if (options.containsAll(List.of("GT", "LT"))) {
      throw new RedisError("ERR GT and LT options at the same time are not compatible");
    }
    return expireAt(
        call,
        millis,
        before ->
            !(options.contains("NX") && before != 0)
                && !(options.contains("XX") && before == 0)
                && !(options.contains("GT") && (before == 0 || millis <= before))
                && !(options.contains("LT") && before != 0 && millis >= before));
  }

  /**
   * Sets the expiry time of the command's key. Replies 1 if it was set and 0 otherwise.
   *
   * @param condition tests the current expiry time and decides whether to replace it
   */
  static Reply expireAt(CommandCall call, long millis, LongPredicate condition) {
    StoredObject found = call.objects().find(call.key());
    if (found == null || !condition.test(found.expiresAtMillis())) {
      return Reply.of(0);
    }
    call.objects().expireAt(call.key(), millis);
    boolean isGone = millis != ObjectStore.NEVER && millis <= call.now();
    String event = millis == ObjectStore.NEVER ? "persist" : isGone ? "del" : "expire";
    call.emitEvent(call.key(), 'g', event);
    return Reply.of(1);
  }
}
