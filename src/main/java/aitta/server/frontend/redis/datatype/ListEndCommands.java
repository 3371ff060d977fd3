package aitta.server.frontend.redis.datatype;

import aitta.core.model.Key;
import aitta.core.strong.ObjectType;
import aitta.core.strong.StoredList;
import aitta.server.frontend.redis.command.BlockTimeout;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.CommandOptions;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Commands that push and pop elements at the ends of lists, including the blocking variants. */
final class ListEndCommands {
  private ListEndCommands() {}

  static void addTo(DataCommandTable table) {
    table.write("LPUSH", -3, call -> push(call, true));
    table.write("RPUSH", -3, call -> push(call, false));
    table.write("LPUSHX", -3, call -> pushToList(call, true));
    table.write("RPUSHX", -3, call -> pushToList(call, false));
    table.write("LPOP", -2, call -> pop(call, true));
    table.write("RPOP", -2, call -> pop(call, false));
    table.write("LMOVE", 5, KeySpec.TWO, call -> move(call, isLeft(call, 3), isLeft(call, 4)));
    table.write("RPOPLPUSH", 3, KeySpec.TWO, call -> move(call, false, true));
    table.write("LMPOP", -4, KeySpec.NONE.andCounted(1), call -> popSeveral(call, 1));
    BlockTimeout last = BlockTimeout.secondsAt(-1);
    table.add("BLPOP", -3, false, KeySpec.ALL_BUT_LAST, last, call -> popOne(call, true));
    table.add("BRPOP", -3, false, KeySpec.ALL_BUT_LAST, last, call -> popOne(call, false));
    table.add("BLMOVE", 6, false, KeySpec.TWO, last, ListEndCommands::awaitMove);
    table.add("BRPOPLPUSH", 4, false, KeySpec.TWO, last, ListEndCommands::awaitMove);
    table.add(
        "BLMPOP",
        -5,
        false,
        KeySpec.NONE.andCounted(2),
        BlockTimeout.secondsAt(1),
        call -> popSeveral(call, 2));
  }

  private static boolean isLeft(CommandCall call, int at) {
    return switch (call.word(at)) {
      case "LEFT" -> true;
      case "RIGHT" -> false;
      default -> throw new RedisError(RedisError.SYNTAX);
    };
  }

  private static Reply push(CommandCall call, boolean toLeft) {
    StoredList list = call.list();
    call.from(2).forEach(element -> list.add(call.checked(element), toLeft));
    call.emitEvent(call.key(), 'l', toLeft ? "lpush" : "rpush");
    return Reply.of(list.count());
  }

  private static Reply pushToList(CommandCall call, boolean toLeft) {
    return call.list().object() == null ? Reply.of(0) : push(call, toLeft);
  }

  private static Reply pop(CommandCall call, boolean fromLeft) {
    if (call.size() > 3) {
      throw call.wrongArity();
    }
    if (call.size() == 2) {
      List<byte[]> taken = take(call, call.key(), fromLeft, 1);
      return taken.isEmpty() ? Reply.NIL : Reply.of(taken.get(0));
    }
    int count = call.count(2);
    return call.list().object() == null
        ? Reply.NO_ARRAY
        : Reply.values(take(call, call.key(), fromLeft, count));
  }

  private static List<byte[]> take(CommandCall call, Key key, boolean fromLeft, int most) {
    StoredList list = call.objects().list(key);
    List<byte[]> taken = new ArrayList<>();
    for (long left = Math.min(most, list.count()); left > 0; left--) {
      byte[] element = call.meter().discarding(fromLeft ? list::removeFirst : list::removeLast);
      taken.add(call.meter().keep(element));
    }
    if (!taken.isEmpty()) {
      call.emitRemovalEvent(key, 'l', fromLeft ? "lpop" : "rpop");
    }
    return taken;
  }

  private static Reply move(CommandCall call, boolean fromLeft, boolean toLeft) {
    StoredList from = call.list();
    if (from.object() == null) {
      return Reply.NIL;
    }
    StoredList to = call.objects().list(call.key(2));
    byte[] moved = Objects.requireNonNull(from.get(fromLeft ? 0 : from.count() - 1));
    // Push before popping. If source and destination are the same list, popping its only element
    // first would delete the list and lose its TTL.
    to.add(moved, toLeft);
    call.emitEvent(call.key(2), 'l', toLeft ? "lpush" : "rpush");
    return Reply.of(take(call, call.key(), fromLeft, 1).get(0));
  }

  private static Reply awaitMove(CommandCall call) {
    boolean isNamed = call.size() == 6;
    boolean fromLeft = isNamed && isLeft(call, 3);
    boolean toLeft = !isNamed || isLeft(call, 4);
    return call.firstExisting(List.of(call.key()), ObjectType.LIST) == null
        ? call.await(List.of(call.key()), call.isInTransaction() ? Reply.NIL : Reply.NO_ARRAY)
        : move(call, fromLeft, toLeft);
  }

  /** Executes BLPOP or BRPOP: pops from the first non-empty list, or blocks if all are empty. */
  private static Reply popOne(CommandCall call, boolean fromLeft) {
    List<Key> keys = call.keysFrom(1).subList(0, call.size() - 2);
    Key key = call.firstExisting(keys, ObjectType.LIST);
    return key == null
        ? call.await(keys, Reply.NO_ARRAY)
        : Reply.values(List.of(key.name(), take(call, key, fromLeft, 1).get(0)));
  }

  /**
   * Executes LMPOP or BLMPOP: pops elements from the first non-empty list.
   *
   * @param at the index of the {@code numkeys} argument
   */
  private static Reply popSeveral(CommandCall call, int at) {
    List<Key> keys = call.countedKeys(at, RedisError.NO_KEYS, RedisError.SYNTAX);
    boolean fromLeft = isLeft(call, at + 1 + keys.size());
    CommandOptions options = CommandOptions.of(call, at + 2 + keys.size(), "COUNT:1");
    int count = options.popCount(call);
    Key key = call.firstExisting(keys, ObjectType.LIST);
    if (key == null) {
      return call.await(keys, Reply.NO_ARRAY);
    }
    List<byte[]> taken = take(call, key, fromLeft, count);
    return Reply.array(Reply.of(key.name()), Reply.values(taken));
  }
}
