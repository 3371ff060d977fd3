package aitta.server.frontend.redis.datatype;

import aitta.core.model.Key;
import aitta.core.strong.Fields.Field;
import aitta.core.strong.ObjectType;
import aitta.core.strong.StoredSortedSet;
import aitta.server.frontend.redis.command.BlockTimeout;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.CommandOptions;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.command.Score;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.List;

/**
 * Commands that read, remove and pop members of sorted sets. See {@link ScoreCommands} for setting
 * scores and {@link RangeCommands} for ranges.
 */
final class SortedSetCommands {
  private SortedSetCommands() {}

  static void addTo(DataCommandTable table) {
    table.read("ZSCORE", 3, call -> Score.reply(call.sortedSet().score(call.bytes(2))));
    table.read("ZMSCORE", -3, SortedSetCommands::scores);
    table.read("ZCARD", 2, call -> Reply.of(call.sortedSet().count()));
    table.read("ZRANK", -3, call -> rank(call, false));
    table.read("ZREVRANK", -3, call -> rank(call, true));
    table.write("ZREM", -3, call -> HashCommands.remove(call, ObjectType.SORTED_SET));
    table.write("ZPOPMIN", -2, call -> pop(call, false));
    table.write("ZPOPMAX", -2, call -> pop(call, true));
    table.write("ZMPOP", -4, KeySpec.NONE.andCounted(1), call -> popSeveral(call, 1));
    BlockTimeout last = BlockTimeout.secondsAt(-1);
    table.add("BZPOPMIN", -3, false, KeySpec.ALL_BUT_LAST, last, call -> popOne(call, false));
    table.add("BZPOPMAX", -3, false, KeySpec.ALL_BUT_LAST, last, call -> popOne(call, true));
    table.add(
        "BZMPOP",
        -5,
        false,
        KeySpec.NONE.andCounted(2),
        BlockTimeout.secondsAt(1),
        call -> popSeveral(call, 2));
  }

  /** Builds a reply that lists the members in the given order, optionally with their scores. */
  static Reply reply(List<Field> members, boolean withScores) {
    return withScores ? pairs(members, 3) : Reply.values(SetCommands.names(members));
  }

  private static Reply pairs(List<Field> members, int nestsFrom) {
    // Each score is parsed only when it is written, which keeps its garbage from the meter.
    return Reply.pairs(
        SetCommands.names(members),
        members.stream()
            .<Reply>map(member -> out -> Score.reply(Score.of(member)).writeTo(out))
            .toList(),
        nestsFrom);
  }

  private static Reply scores(CommandCall call) {
    StoredSortedSet members = call.sortedSet();
    return Reply.all(call.from(2).stream().map(name -> Score.reply(members.score(name))).toList());
  }

  private static Reply rank(CommandCall call, boolean reversed) {
    boolean withScore = CommandOptions.of(call, 3, "WITHSCORE").has("WITHSCORE");
    StoredSortedSet members = call.sortedSet();
    long lower = members.rank(call.bytes(2));
    if (lower < 0) {
      return withScore ? Reply.NO_ARRAY : Reply.NIL;
    }
    Reply rank = Reply.of(reversed ? members.count() - 1 - lower : lower);
    return withScore ? Reply.array(rank, Score.reply(members.score(call.bytes(2)))) : rank;
  }

  private static Reply pop(CommandCall call, boolean reversed) {
    RedisError.syntaxErrorIf(call.size() > 3);
    boolean isOne = call.size() == 2;
    int count = isOne ? 1 : call.count(2);
    return pairs(pop(call, call.key(), reversed, count), isOne ? 4 : 3);
  }

  private static List<Field> pop(CommandCall call, Key key, boolean reversed, int count) {
    RankRange all = RankRange.ofRanks(call.objects().sortedSet(key), 0, -1, false);
    List<Field> taken = all.limited(0, count, reversed).remove(call, reversed);
    if (!taken.isEmpty()) {
      call.emitRemovalEvent(key, 'z', reversed ? "zpopmax" : "zpopmin");
    }
    return taken;
  }

  /**
   * Executes BZPOPMIN or BZPOPMAX: pops from the first non-empty sorted set, or blocks if all are
   * empty.
   */
  private static Reply popOne(CommandCall call, boolean reversed) {
    List<Key> keys = call.keysFrom(1).subList(0, call.size() - 2);
    Key key = call.firstExisting(keys, ObjectType.SORTED_SET);
    if (key == null) {
      return call.await(keys, Reply.NO_ARRAY);
    }
    Field taken = pop(call, key, reversed, 1).get(0);
    return Reply.array(Reply.of(key.name()), Reply.of(taken.name()), Score.reply(Score.of(taken)));
  }

  /**
   * Executes ZMPOP or BZMPOP: pops members from the first non-empty sorted set.
   *
   * @param at the index of the {@code numkeys} argument
   */
  private static Reply popSeveral(CommandCall call, int at) {
    List<Key> keys = call.countedKeys(at, RedisError.NO_KEYS, RedisError.SYNTAX);
    CommandOptions options = CommandOptions.of(call, at + 1 + keys.size(), "MIN MAX COUNT:1");
    RedisError.syntaxErrorIf(options.has("MIN") == options.has("MAX"));
    int count = options.popCount(call);
    Key key = call.firstExisting(keys, ObjectType.SORTED_SET);
    if (key == null) {
      return call.await(keys, Reply.NO_ARRAY);
    }
    List<Field> taken = pop(call, key, options.has("MAX"), count);
    return Reply.array(Reply.of(key.name()), pairs(taken, 2));
  }
}
