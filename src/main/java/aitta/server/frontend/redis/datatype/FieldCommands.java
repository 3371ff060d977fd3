package aitta.server.frontend.redis.datatype;

import aitta.core.model.Key;
import aitta.core.strong.Fields;
import aitta.core.strong.Fields.Field;
import aitta.core.strong.ObjectType;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.CommandOptions;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.command.ScanOptions;
import aitta.server.frontend.redis.command.Score;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Commands that pick random elements of a hash, set or sorted set, or scan its elements page by
 * page.
 */
final class FieldCommands {
  /** A scan page ends once the fields that it examined reach this many bytes. */
  private static final long MAX_PAGE_BYTES = 4 << 20;

  /**
   * If a hash, set or sorted set has at most this many elements, random sampling may load all their
   * names at once. That is cheaper than many separate random lookups.
   */
  private static final long MAX_NAMES = 50_000;

  /** The memory of an entry of a {@link TreeMap}, in bytes. */
  private static final int SEEN_BYTES = 48;

  private FieldCommands() {}

  static void addTo(DataCommandTable table) {
    Function<Field, Reply> value = field -> Reply.of(field.value().bytes());
    Function<Field, Reply> score = member -> Score.reply(Score.of(member));
    addRandomCommand(table, "SRANDMEMBER", ObjectType.SET, "", null);
    addRandomCommand(table, "HRANDFIELD", ObjectType.MAP, "WITHVALUES", value);
    addRandomCommand(table, "ZRANDMEMBER", ObjectType.SORTED_SET, "WITHSCORES", score);
    table.write("SPOP", -2, FieldCommands::pop);
    table.read("HSCAN", -3, call -> scan(call, ObjectType.MAP, "NOVALUES", value));
    table.read("SSCAN", -3, call -> scan(call, ObjectType.SET, null, null));
    Function<Field, Reply> shown = member -> Reply.of(Score.format(Score.of(member)));
    table.read("ZSCAN", -3, call -> scan(call, ObjectType.SORTED_SET, "NOSCORES", shown));
  }

  private static void addRandomCommand(
      DataCommandTable table,
      String name,
      ObjectType kind,
      String option,
      @Nullable Function<Field, Reply> value) {
    table.read(
        name,
        -2,
        call -> {
          boolean isOne = call.size() == 2;
          long count = isOne ? 1 : call.integer(2);
          boolean withValues = CommandOptions.of(call, 3, option).has(option);
          if (count < -Arguments.MAX_ELEMENTS) {
            throw new RedisError("ERR value is out of range");
          }
          List<Field> drawn = draw(call, call.fields(kind), count);
          List<byte[]> names = SetCommands.names(drawn);
          if (isOne) {
            return Reply.of(names.isEmpty() ? null : names.get(0));
          }
          return withValues
              ? Reply.pairs(names, drawn.stream().map(value).toList(), 3)
              : Reply.values(names);
        });
  }

  /**
   * Picks up to {@code count} distinct random fields. A negative count picks {@code -count} fields
   * and allows repeats.
   */
  private static List<Field> draw(CommandCall call, Fields fields, long count) {
    long all = fields.count();
    if (count >= all || all == 0) {
      return call.read(fields.all());
    }
    Supplier<Field> any = () -> fields.randomField(call.random());
    if (all <= MAX_NAMES && all / Fields.ROWS_PER_RANDOM_FIELD < Math.abs(count)) {
      List<byte[]> sortKeys =
          call.collect(fields.all(), (field, add) -> add.accept(field.sortKey()));
      any = () -> fields.withSortKey(sortKeys.get(call.random().nextInt(sortKeys.size())));
    }
    if (count >= 0) {
      return drawDifferent(call, fields, any, (int) count);
    }
    Supplier<Field> next = any;
    return call.read(() -> Stream.generate(next).iterator(), -count);
  }

  private static List<Field> drawDifferent(
      CommandCall call, Fields fields, Supplier<Field> any, int count) {
    List<Field> drawn = new ArrayList<>();
    TreeMap<byte[], Field> seen = new TreeMap<>(Arrays::compareUnsigned);
    long mark = call.meter().mark();
    for (int i = 0; i < 2 * count && drawn.size() < count; i++) {
      Field next = any.get();
      if (seen.putIfAbsent(next.name(), next) == null) {
        drawn.add(call.keep(next));
      }
      call.meter().discardSince(mark + (long) SEEN_BYTES * seen.size());
    }
    // Sampling hit too many duplicates, so take the rest from a shuffle of all fields.
    if (drawn.size() < count) {
      List<Field> all = call.read(fields.all());
      Collections.shuffle(all, new Random(call.random().nextLong()));
      all.removeIf(field -> seen.containsKey(field.name()));
      drawn.addAll(all.subList(0, count - drawn.size()));
    }
    return drawn;
  }

  private static Reply pop(CommandCall call) {
    RedisError.syntaxErrorIf(call.size() > 3);
    boolean isOne = call.size() == 2;
    int count = isOne ? 1 : call.count(2);
    Fields members = call.fields(ObjectType.SET);
    List<byte[]> names = SetCommands.names(draw(call, members, count));
    names.forEach(members::remove);
    if (!names.isEmpty()) {
      call.emitRemovalEvent(call.key(), 's', "spop");
    }
    return isOne ? Reply.of(names.isEmpty() ? null : names.get(0)) : SetCommands.set(names);
  }

  /**
   * Returns one page of HSCAN, SSCAN or ZSCAN.
   *
   * @param namesOnlyOption the option that requests names only; null if the command has none
   * @param value produces the value or score that follows each name; null for sets
   */
  private static Reply scan(
      CommandCall call,
      ObjectType kind,
      @Nullable String namesOnlyOption,
      @Nullable Function<Field, Reply> value) {
    ScanOptions options = ScanOptions.of(call, 3, namesOnlyOption);
    Key key = call.key();
    Fields fields = call.fields(kind);
    byte[] from =
        call.cursors()
            .find(
                call.cursor(2),
                call.bucket(),
                key,
                call.meter().discardingEach(fields.all()),
                Field::sortKey);
    List<Reply> found = new ArrayList<>();
    int scanned = 0;
    long bytes = 0;
    for (Field field : fields.from(from)) {
      if (scanned++ == options.count() || bytes >= MAX_PAGE_BYTES) {
        return ScanOptions.page(call.cursors().at(call.bucket(), key, field.sortKey()), found);
      }
      bytes += field.name().length + field.value().bytes().length;
      if (options.pattern().matches(field.name(), call.meter()::poll)) {
        found.add(Reply.of(field.name()));
        if (value != null && !options.namesOnly()) {
          found.add(value.apply(field));
        }
      }
    }
    return ScanOptions.page(0, found);
  }
}
