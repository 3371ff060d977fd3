package aitta.server.frontend.redis.datatype;

import aitta.core.strong.Fields.Field;
import aitta.core.strong.StoredSortedSet;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.CommandOptions;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.command.Score;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.List;
import java.util.function.Consumer;

/** Commands on a range of a sorted set, selected by rank, by score or lexicographically. */
final class RangeCommands {
  private RangeCommands() {}

  static void addTo(DataCommandTable table) {
    addRangeRead(table, "ZRANGE", "BYSCORE BYLEX REV LIMIT:2 WITHSCORES");
    addRangeRead(table, "ZREVRANGE", "WITHSCORES", "REV");
    addRangeRead(table, "ZRANGEBYSCORE", "LIMIT:2 WITHSCORES", "BYSCORE");
    addRangeRead(table, "ZREVRANGEBYSCORE", "LIMIT:2 WITHSCORES", "BYSCORE", "REV");
    addRangeRead(table, "ZRANGEBYLEX", "LIMIT:2 WITHSCORES", "BYLEX");
    addRangeRead(table, "ZREVRANGEBYLEX", "LIMIT:2 WITHSCORES", "BYLEX", "REV");
    table.read("ZCOUNT", 4, call -> Reply.of(span(call, 1, with("BYSCORE")).count()));
    table.read("ZLEXCOUNT", 4, call -> Reply.of(span(call, 1, with("BYLEX")).count()));
    table.write("ZREMRANGEBYRANK", 4, call -> remove(call, CommandOptions.NONE));
    table.write("ZREMRANGEBYSCORE", 4, call -> remove(call, with("BYSCORE")));
    table.write("ZREMRANGEBYLEX", 4, call -> remove(call, with("BYLEX")));
    table.write("ZRANGESTORE", -5, KeySpec.TWO, RangeCommands::store);
  }

  private static CommandOptions with(String option) {
    return CommandOptions.NONE.and(option);
  }

  /**
   * Registers a command of the ZRANGE family.
   *
   * @param known the options that the command accepts
   * @param implied the options that its name implies, such as REV for ZREVRANGE
   */
  private static void addRangeRead(
      DataCommandTable table, String name, String known, String... implied) {
    table.read(
        name,
        -4,
        call -> {
          CommandOptions options = CommandOptions.of(call, 4, known).and(implied);
          List<Field> found = span(call, 1, options).read(call, options.has("REV"));
          return SortedSetCommands.reply(found, options.has("WITHSCORES"));
        });
  }

  private static Reply remove(CommandCall call, CommandOptions options) {
    int count = span(call, 1, options).remove(call, false).size();
    if (count > 0) {
      call.emitRemovalEvent(call.key(), 'z', call.lowerCaseName());
    }
    return Reply.of(count);
  }

  private static Reply store(CommandCall call) {
    CommandOptions options = CommandOptions.of(call, 5, "BYSCORE BYLEX REV LIMIT:2");
    List<Field> found = span(call, 2, options).read(call, options.has("REV"));
    Consumer<Field> add = member -> call.sortedSet().put(member.name(), Score.of(member));
    return call.store(call.key(), 'z', "zrangestore", found, add);
  }

  /**
   * Resolves the command's range arguments to a range of ranks.
   *
   * @param at the index of the key argument, which the two bounds follow
   */
  private static RankRange span(CommandCall call, int at, CommandOptions options) {
    boolean byScore = options.has("BYSCORE");
    boolean byName = options.has("BYLEX");
    boolean hasLimit = options.has("LIMIT");
    long skipped = hasLimit ? call.integer(options.at("LIMIT")) : 0;
    long most = hasLimit ? call.integer(options.at("LIMIT") + 1) : -1;
    check(byScore, byName, options.has("WITHSCORES"), most);
    boolean isReversed = options.has("REV");
    if (!byScore && !byName) {
      long start = call.integer(at + 1);
      long last = call.integer(at + 2);
      return RankRange.ofRanks(call.objects().sortedSet(call.key(at)), start, last, isReversed);
    }
    byte[] least = call.bytes(isReversed ? at + 2 : at + 1);
    byte[] greatest = call.bytes(isReversed ? at + 1 : at + 2);
    StoredSortedSet members = call.objects().sortedSet(call.key(at));
    RankRange span =
        byScore
            ? RankRange.ofScores(members, least, greatest)
            : RankRange.ofNames(members, least, greatest);
    return !hasLimit
        ? span
        : span.limited(
            Math.max(0, skipped), skipped < 0 ? 0 : most < 0 ? Long.MAX_VALUE : most, isReversed);
  }

  private static void check(boolean byScore, boolean byName, boolean withScores, long most) {
    RedisError.syntaxErrorIf(byScore && byName);
    if (!byScore && !byName && most != -1) {
      throw new RedisError(
          "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
    }
    if (byName && withScores) {
      throw new RedisError("ERR syntax error, WITHSCORES not supported in combination with BYLEX");
    }
  }
}
