package aitta.server.frontend.redis.datatype;

import aitta.core.strong.StoredList;
import aitta.server.frontend.redis.command.Call;
import aitta.server.frontend.redis.command.CommandTable;
import aitta.server.frontend.redis.command.Options;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;

/** Commands on elements of lists by their places or values; {@link ListEndCommands} has others. */
final class ListCommands {
  private ListCommands() {}

  static void addTo(CommandTable table) {
    table.read("LLEN", 2, call -> Reply.of(call.list().count()));
    table.read("LINDEX", 3, ListCommands::get);
    table.read("LRANGE", 4, ListCommands::range);
    table.read("LPOS", -3, ListCommands::find);
    table.write("LSET", 4, ListCommands::set);
    table.write("LINSERT", 5, ListCommands::insert);
    table.write("LREM", 4, ListCommands::remove);
    table.write("LTRIM", 4, ListCommands::trim);
  }

  /** Reads elements for the reply. */
  static List<byte[]> read(Call call, StoredList list, long from, long to) {
    List<byte[]> read = new ArrayList<>();
    for (long place = from; place < to; place++) {
      byte[] element = list.get(place);
      call.take(element.length);
      read.add(element);
    }
    return read;
  }

  /** A place; negative ones are counted from the end. */
  private static long place(Call call, int at, StoredList list) {
    long place = call.integer(at);
    return place < 0 ? place + list.count() : place;
  }

  private static Reply get(Call call) {
    StoredList list = call.list();
    byte[] element = list.get(place(call, 2, list));
    call.take(element == null ? 0 : element.length);
    return Reply.of(element);
  }

  private static Reply range(Call call) {
    StoredList list = call.list();
    long from = Math.max(0, place(call, 2, list));
    return Reply.values(
        read(call, list, from, Math.min(list.count() - 1, place(call, 3, list)) + 1));
  }

  private static Reply set(Call call) {
    StoredList list = call.list();
    if (list.object() == null) {
      throw new RedisError("ERR no such key");
    }
    long place = place(call, 2, list);
    if (list.get(place) == null) {
      throw new RedisError("ERR index out of range");
    }
    list.set(place, call.checked(call.bytes(3)));
    call.tell(call.key(), 'l', "lset");
    return Reply.OK;
  }

  private static Reply trim(Call call) {
    StoredList list = call.list();
    long from = Math.max(0, place(call, 2, list));
    boolean isThere = list.object() != null;
    list.keep(from, Math.min(list.count() - 1, place(call, 3, list)) + 1);
    if (isThere) {
      call.tellOfRemoval(call.key(), 'l', "ltrim");
    }
    return Reply.OK;
  }

  private static Reply insert(Call call) {
    boolean isBehind = call.word(2).equals("AFTER");
    if (!isBehind && !call.word(2).equals("BEFORE")) {
      throw new RedisError(RedisError.SYNTAX);
    }
    StoredList list = call.list();
    if (list.object() == null) {
      return Reply.of(0);
    }
    List<Long> found = find(call, list, call.bytes(3), false, 1, Long.MAX_VALUE);
    if (found.isEmpty()) {
      return Reply.of(-1);
    }
    list.insert(found.get(0) + (isBehind ? 1 : 0), call.checked(call.bytes(4)));
    call.tell(call.key(), 'l', "linsert");
    return Reply.of(list.count());
  }

  private static Reply remove(Call call) {
    long count = call.integer(2);
    long most = count == 0 || count == Long.MIN_VALUE ? Long.MAX_VALUE : Math.abs(count);
    StoredList list = call.list();
    List<Long> found = find(call, list, call.bytes(3), count < 0, most, Long.MAX_VALUE);
    list.remove(new TreeSet<>(found));
    if (!found.isEmpty()) {
      call.tellOfRemoval(call.key(), 'l', "lrem");
    }
    return Reply.of(found.size());
  }

  /**
   * Finds places of equal elements.
   *
   * @param fromEnd whether to begin with the last
   * @param most places
   * @param looked most elements that are compared
   */
  private static List<Long> find(
      Call call, StoredList list, byte[] element, boolean fromEnd, long most, long looked) {
    List<Long> found = new ArrayList<>();
    long count = list.count();
    for (long i = 0; i < Math.min(count, looked) && found.size() < most; i++) {
      call.look();
      long place = fromEnd ? count - 1 - i : i;
      if (Arrays.equals(list.get(place), element)) {
        found.add(place);
      }
    }
    return found;
  }

  private static Reply find(Call call) {
    Options options = Options.of(call, 3, "RANK:1 COUNT:1 MAXLEN:1");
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
    long count = isOne ? 1 : atLeastZero(call, options, "COUNT");
    long looked = options.has("MAXLEN") ? atLeastZero(call, options, "MAXLEN") : 0;
    long skipped = Math.abs(rank) - 1;
    long most = count == 0 || count > Long.MAX_VALUE - skipped ? Long.MAX_VALUE : count + skipped;
    List<Long> found =
        find(
            call,
            call.list(),
            call.bytes(2),
            rank < 0,
            most,
            looked == 0 ? Long.MAX_VALUE : looked);
    List<Reply> places = found.stream().skip(skipped).map(Reply::of).toList();
    return isOne ? places.isEmpty() ? Reply.NIL : places.get(0) : Reply.all(places);
  }

  private static long atLeastZero(Call call, Options options, String name) {
    return call.atLeast(0, options.at(name), "ERR " + name + " can't be negative");
  }
}
