package aitta.server.frontend.redis.datatype;

import aitta.core.model.Key;
import aitta.core.strong.Fields;
import aitta.core.strong.Fields.Field;
import aitta.core.strong.ObjectType;
import aitta.core.strong.StoredObject;
import aitta.core.strong.StoredSortedSet;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.CommandOptions;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.command.Score;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.DoubleBinaryOperator;
import org.jspecify.annotations.Nullable;

/** Commands that compute the union, intersection or difference of sets and sorted sets. */
final class SetOperationCommands {
  private enum Operation {
    UNION,
    INTER,
    DIFF
  }

  /**
   * One input of a set operation. Members of a plain set have the score 1.
   *
   * @param weight the factor by which scores are multiplied
   */
  private record Source(Fields members, long count, double weight) {
    /**
     * Returns the member's weighted score, or null if this input does not contain the member. As in
     * Redis, a product of infinity and zero stays NaN here, and is left to the aggregate function.
     */
    @Nullable Double score(byte[] name) {
      if (members instanceof StoredSortedSet sortedSet) {
        Double score = sortedSet.score(name);
        return score == null ? null : score * weight;
      }
      return members.has(name) ? weight : null;
    }

    double score(Field member) {
      double product = (members instanceof StoredSortedSet ? Score.of(member) : 1) * weight;
      return Double.isNaN(product) ? 0 : product;
    }
  }

  /** The memory of a member in a result beyond its name: a map entry and a score, in bytes. */
  private static final int MEMBER_BYTES = 64;

  /** The memory of a {@link Source} with its view of the members, in bytes. */
  private static final int SOURCE_BYTES = 80;

  private SetOperationCommands() {}

  static void addTo(DataCommandTable table) {
    for (Operation operation : Operation.values()) {
      table.read(
          "S" + operation,
          -2,
          KeySpec.ALL,
          call -> SetCommands.set(ofSets(call, operation, 1).keySet()));
      table.write(
          "S" + operation + "STORE",
          -3,
          KeySpec.ALL,
          call -> storeSet(call, ofSets(call, operation, 2)));
      table.read(
          "Z" + operation,
          -3,
          KeySpec.NONE.andCounted(1),
          call -> ranked(call, ofSortedSets(call, operation, 1, "WITHSCORES")));
      table.write(
          "Z" + operation + "STORE",
          -4,
          KeySpec.ONE.andCounted(2),
          call -> storeSortedSet(call, ofSortedSets(call, operation, 2, "")));
    }
    table.read("SINTERCARD", -3, KeySpec.NONE.andCounted(1), call -> count(call, ObjectType.SET));
    table.read("ZINTERCARD", -3, KeySpec.NONE.andCounted(1), call -> count(call, null));
  }

  /**
   * Opens the inputs of a set operation.
   *
   * @param kind {@code SET} to accept only sets; null to accept sorted sets as well
   */
  private static List<Source> sources(
      CommandCall call, @Nullable ObjectType kind, List<Key> keys, double @Nullable [] weights) {
    List<Source> sources = new ArrayList<>();
    for (Key key : call.meter().discardingEach(keys)) {
      call.meter().keep(SOURCE_BYTES);
      StoredObject found = call.objects().find(key);
      boolean isSortedSet = kind == null && found != null && found.kind() == ObjectType.SORTED_SET;
      Fields members =
          call.objects().fields(key, isSortedSet ? ObjectType.SORTED_SET : ObjectType.SET);
      sources.add(
          new Source(members, members.count(), weights == null ? 1 : weights[sources.size()]));
    }
    return sources;
  }

  private static Map<byte[], Double> ofSets(CommandCall call, Operation operation, int from) {
    List<Source> sources = sources(call, ObjectType.SET, call.keysFrom(from), null);
    return combined(call, operation, sources, (one, other) -> one, 0);
  }

  /**
   * Executes ZUNION, ZINTER or ZDIFF, whose inputs may be sorted sets or sets.
   *
   * @param at the index of the {@code numkeys} argument
   */
  private static Map<byte[], Double> ofSortedSets(
      CommandCall call, Operation operation, int at, String shows) {
    List<Key> keys = keys(call, at);
    String weighted = "WEIGHTS:" + keys.size() + " AGGREGATE:1 ";
    CommandOptions options =
        CommandOptions.of(
            call, at + 1 + keys.size(), operation == Operation.DIFF ? shows : weighted + shows);
    DoubleBinaryOperator aggregate =
        switch (options.has("AGGREGATE") ? call.word(options.at("AGGREGATE")) : "SUM") {
          case "SUM" -> SetOperationCommands::sum;
          case "MIN" -> (least, next) -> next < least ? next : least;
          case "MAX" -> (most, next) -> next > most ? next : most;
          default -> throw new RedisError(RedisError.SYNTAX);
        };
    double[] weights = null;
    if (options.has("WEIGHTS")) {
      weights =
          call.from(options.at("WEIGHTS")).stream()
              .limit(keys.size())
              .mapToDouble(weight -> Score.parse(weight, "ERR weight value is not a float"))
              .toArray();
    }
    List<Source> sources = sources(call, null, keys, weights);
    return combined(call, operation, sources, aggregate, 0);
  }

  /** Adds two scores. As in Redis, the sum of opposite infinities is 0 rather than NaN. */
  private static double sum(double one, double other) {
    double sum = one + other;
    return Double.isNaN(sum) ? 0 : sum;
  }

  private static List<Key> keys(CommandCall call, int at) {
    String command = call.lowerCaseName();
    call.integer(at);
    return call.countedKeys(
        at, "ERR at least 1 input key is needed for '" + command + "' command", RedisError.SYNTAX);
  }

  /**
   * Applies the set operation and returns the resulting members with their scores.
   *
   * @param most the result size at which to stop, or 0 for no limit; ignored for unions
   */
  private static Map<byte[], Double> combined(
      CommandCall call,
      Operation operation,
      List<Source> sources,
      DoubleBinaryOperator aggregate,
      long most) {
    Map<byte[], Double> result = new TreeMap<>(Arrays::compareUnsigned);
    if (operation != Operation.DIFF) {
      // Redis adds the scores in this order, which decides how the sum is rounded.
      sources.sort(Comparator.comparingLong(Source::count));
    }
    if (operation == Operation.UNION) {
      for (Source source : sources) {
        for (Field member : call.meter().discardingEach(source.members().all())) {
          double score = source.score(member);
          Double before = result.get(member.name());
          if (before == null) {
            keep(call, member);
          }
          result.put(
              member.name(), before == null ? score : aggregate.applyAsDouble(before, score));
        }
      }
      return result;
    }
    Source first = sources.get(0);
    List<Source> others = sources.subList(1, sources.size());
    for (Field member : call.meter().discardingEach(first.members().all())) {
      Double score =
          operation == Operation.INTER
              ? common(member.name(), first.score(member), others, aggregate)
              : others.stream().anyMatch(other -> other.members().has(member.name()))
                  ? null
                  : Double.valueOf(first.score(member));
      if (score != null) {
        keep(call, member);
        result.put(member.name(), score);
        if (result.size() == most) {
          break;
        }
      }
    }
    return result;
  }

  private static void keep(CommandCall call, Field member) {
    call.meter().keep(member.name());
    call.meter().keep(MEMBER_BYTES);
  }

  /**
   * Returns the member's aggregated score over all inputs, or null if any input lacks the member.
   */
  private static @Nullable Double common(
      byte[] name, double score, List<Source> others, DoubleBinaryOperator aggregate) {
    double common = score;
    for (Source other : others) {
      Double next = other.score(name);
      if (next == null) {
        return null;
      }
      common = aggregate.applyAsDouble(common, next);
    }
    return common;
  }

  private static Reply ranked(CommandCall call, Map<byte[], Double> members) {
    List<Map.Entry<byte[], Double>> ranked = new ArrayList<>(members.entrySet());
    // The sort is stable, so ties stay ordered by name. Adding zero makes -0 and 0 a tie.
    ranked.sort(call.polling(Comparator.comparingDouble(member -> member.getValue() + 0.0)));
    List<byte[]> names = ranked.stream().map(Map.Entry::getKey).toList();
    List<byte[]> options = call.from(2 + (int) call.integer(1));
    return options.stream().map(Arguments::word).anyMatch("WITHSCORES"::equals)
        ? Reply.pairs(
            names, ranked.stream().map(member -> Score.reply(member.getValue())).toList(), 3)
        : Reply.values(names);
  }

  private static Reply storeSet(CommandCall call, Map<byte[], Double> members) {
    Consumer<byte[]> add = name -> call.fields(ObjectType.SET).add(name);
    return call.store(call.key(), 's', call.lowerCaseName(), members.keySet(), add);
  }

  private static Reply storeSortedSet(CommandCall call, Map<byte[], Double> members) {
    Consumer<Map.Entry<byte[], Double>> add =
        one -> call.sortedSet().put(one.getKey(), one.getValue());
    return call.store(call.key(), 'z', call.lowerCaseName(), members.entrySet(), add);
  }

  /**
   * Executes SINTERCARD, or ZINTERCARD if {@code kind} is null: returns the size of the
   * intersection.
   */
  private static Reply count(CommandCall call, @Nullable ObjectType kind) {
    List<Key> keys =
        kind == null
            ? keys(call, 1)
            : call.countedKeys(
                1, RedisError.NO_KEYS, "ERR Number of keys can't be greater than number of args");
    CommandOptions options = CommandOptions.of(call, 2 + keys.size(), "LIMIT:1");
    long limit = options.nonNegative(call, "LIMIT", 0);
    List<Source> sources = sources(call, kind, keys, null);
    return Reply.of(combined(call, Operation.INTER, sources, (one, other) -> one, limit).size());
  }
}
