package aitta.server.frontend.redis.datatype;

import aitta.core.strong.StoredSortedSet;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.command.Score;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** ZADD and ZINCRBY, which add members to sorted sets and change their scores. */
final class ScoreCommands {
  private ScoreCommands() {}

  static void addTo(DataCommandTable table) {
    table.write("ZADD", -4, ScoreCommands::add);
    table.write("ZINCRBY", 4, call -> increment(call, Set.of(), 2));
  }

  private static Reply add(CommandCall call) {
    Set<String> options = new HashSet<>();
    int at = 2;
    while (List.of("NX", "XX", "GT", "LT", "CH", "INCR").contains(call.word(at))) {
      options.add(call.word(at++));
    }
    RedisError.syntaxErrorIf((call.size() - at) % 2 != 0);
    if (options.containsAll(List.of("NX", "XX"))) {
      throw new RedisError("ERR XX and NX options at the same time are not compatible");
    }
    if (List.of("NX", "GT", "LT").stream().filter(options::contains).count() > 1) {
      throw new RedisError("ERR GT, LT, and/or NX options at the same time are not compatible");
    }
    if (!options.contains("INCR")) {
      return addAll(call, options, at);
    }
    if (call.size() > at + 2) {
      throw new RedisError("ERR INCR option supports a single increment-element pair");
    }
    return increment(call, options, at);
  }

  private static Reply addAll(CommandCall call, Set<String> options, int from) {
    StoredSortedSet members = call.sortedSet();
    boolean isChanged = false;
    long count = 0;
    long mark = call.meter().mark();
    for (int i = from; i < call.size(); i += 2) {
      call.meter().discardSince(mark);
      double score = Score.parse(call.bytes(i));
      byte[] name = call.name(i + 1);
      Double before = members.score(name);
      boolean isSame = before != null && before == score;
      if (!isSame && allow(options, before, score)) {
        members.put(name, score);
        isChanged = true;
        count += before == null || options.contains("CH") ? 1 : 0;
      }
    }
    if (isChanged) {
      call.emitEvent(call.key(), 'z', "zadd");
    }
    return Reply.of(count);
  }

  /**
   * Increments a member's score. The increment is at index {@code at} and the member follows it.
   */
  private static Reply increment(CommandCall call, Set<String> options, int at) {
    double number = Score.parse(call.bytes(at));
    byte[] name = call.name(at + 1);
    StoredSortedSet members = call.sortedSet();
    Double before = members.score(name);
    double sum = before == null ? number : before + number;
    if (Double.isNaN(sum)) {
      throw new RedisError("ERR resulting score is not a number (NaN)");
    }
    if (!allow(options, before, sum)) {
      return Reply.NIL;
    }
    members.put(name, sum);
    if (before == null || before != sum) {
      call.emitEvent(call.key(), 'z', "zincr");
    }
    return Score.reply(sum);
  }

  private static boolean allow(Set<String> options, @Nullable Double before, double after) {
    if (before == null) {
      return !options.contains("XX");
    }
    return !options.contains("NX")
        && !(options.contains("GT") && after <= before)
        && !(options.contains("LT") && after >= before);
  }
}
