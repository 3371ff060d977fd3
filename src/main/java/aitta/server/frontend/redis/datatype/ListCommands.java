package aitta.server.frontend.redis.datatype;

import aitta.core.strong.StoredList;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.CommandOptions;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * List commands that address elements by index or by value. Pushes and pops are in {@link
 * ListEndCommands}.
 */
final class ListCommands {
  private ListCommands() {}

  static void addTo(DataCommandTable table) {
    table.read("LLEN", 2, call -> Reply.of(call.list().count()));
    table.read("LINDEX", 3, ListCommands::get);
    table.read("LRANGE", 4, ListCommands::range);
    table.read("LPOS", -3, ListCommands::find);
    table.write("LSET", 4, ListCommands::set);
    table.write("LINSERT", 5, ListCommands::insert);
    table.write("LREM", 4, ListCommands::remove);
    table.write("LTRIM", 4, ListCommands::trim);
  }

  /**
   * Reads the elements from index {@code from} up to but excluding {@code to}, and charges them to
   * the reply's memory budget.
   */
  static List<byte[]> read(CommandCall call, StoredList list, long from, long to) {
    return call.collect(
        () -> LongStream.range(from, to).iterator(),
        (Long index, Consumer<byte[]> add) -> add.accept(list.get(index)));
  }

  /** Parses a list index. A negative index counts from the end of the list. */
  private static long index(CommandCall call, int at, StoredList list) {
    long index = call.integer(at);
    return index < 0 ? index + list.count() : index;
  }

  private static Reply get(CommandCall call) {
    StoredList list = call.list();
    return Reply.of(list.get(index(call, 2, list)));
  }

  private static Reply range(CommandCall call) {
    StoredList list = call.list();
    long from = Math.max(0, index(call, 2, list));
    return Reply.values(
        read(call, list, from, Math.min(list.count() - 1, index(call, 3, list)) + 1));
  }

  private static Reply set(CommandCall call) {
    StoredList list = call.list();
    if (list.object() == null) {
      throw new RedisError("ERR no such key");
    }
    long index = index(call, 2, list);
    if (list.get(index) == null) {
      throw new RedisError("ERR index out of range");
    }
    list.set(index, call.checked(call.bytes(3)));
    call.emitEvent(call.key(), 'l', "lset");
    return Reply.OK;
  }

  private static Reply trim(CommandCall call) {
    StoredList list = call.list();
    long from = Math.max(0, index(call, 2, list));
    boolean isThere = list.object() != null;
    list.trim(from, Math.min(list.count() - 1, index(call, 3, list)) + 1);
    if (isThere) {
      call.emitRemovalEvent(call.key(), 'l', "ltrim");
    }
    return Reply.OK;
  }

  private static Reply insert(CommandCall call) {
    boolean isAfter = call.word(2).equals("AFTER");
    RedisError.syntaxErrorIf(!isAfter && !call.word(2).equals("BEFORE"));
    StoredList list = call.list();
    if (list.object() == null) {
      return Reply.of(0);
    }
    List<Long> found = find(call, list, call.bytes(3), false, 1, 0);
    if (found.isEmpty()) {
      return Reply.of(-1);
    }
    list.insert(found.get(0) + (isAfter ? 1 : 0), call.checked(call.bytes(4)));
    call.emitEvent(call.key(), 'l', "linsert");
    return Reply.of(list.count());
  }

  private static Reply remove(CommandCall call) {
    long count = call.integer(2);
    long maxMatches = count == 0 || count == Long.MIN_VALUE ? Long.MAX_VALUE : Math.abs(count);
    StoredList list = call.list();
    List<Long> found = find(call, list, call.bytes(3), count < 0, maxMatches, 0);
    list.remove(new TreeSet<>(found));
    if (!found.isEmpty()) {
      call.emitRemovalEvent(call.key(), 'l', "lrem");
    }
    return Reply.of(found.size());
  }

  /**
   * Returns the indexes of the list elements that equal {@code element}.
   *
   * @param fromEnd whether to search from the tail
   * @param maxMatches the maximum number of indexes to return
   * @param maxCompared the maximum number of elements to compare, or 0 for all
   */
  private static List<Long> find(
      CommandCall call,
      StoredList list,
      byte[] element,
      boolean fromEnd,
      long maxMatches,
      long maxCompared) {
    List<Long> found = new ArrayList<>();
    long count = list.count();
    long compared = maxCompared == 0 ? count : Math.min(count, maxCompared);
    for (long i = 0; i < compared && found.size() < maxMatches; i++) {
      long index = fromEnd ? count - 1 - i : i;
      if (call.meter().discarding(() -> Arrays.equals(list.get(index), element))) {
        found.add(index);
      }
    }
    return found;
  }

  private static Reply find(CommandCall call) {
    CommandOptions options = CommandOptions.of(call, 3, "RANK:1 COUNT:1 MAXLEN:1");
    long rank = options.has("RANK") ? call.integer(options.at("RANK")) : 1;
    if (rank == 0) {
      throw new RedisError(
          "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or"
              + " use negative to start from the end of the list");
    }
    if (rank == Long.MIN_VALUE) {
      throw new RedisError("ERR value is out of range");
    }
    boolean isOne = !options.has("COUNT");
    long count = options.nonNegative(call, "COUNT", 1);
    long maxCompared = options.nonNegative(call, "MAXLEN", 0);
    long skipped = Math.abs(rank) - 1;
    long maxMatches =
        count == 0 || count > Long.MAX_VALUE - skipped ? Long.MAX_VALUE : count + skipped;
    List<Long> found = find(call, call.list(), call.bytes(2), rank < 0, maxMatches, maxCompared);
    List<Reply> indexes = found.stream().skip(skipped).map(Reply::of).toList();
    return isOne ? indexes.isEmpty() ? Reply.NIL : indexes.get(0) : Reply.all(indexes);
  }
}
