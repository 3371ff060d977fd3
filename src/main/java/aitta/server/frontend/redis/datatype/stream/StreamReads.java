package aitta.server.frontend.redis.datatype.stream;

import aitta.core.model.Key;
import aitta.core.request.Request.Waiter;
import aitta.core.strong.ConsumerGroup;
import aitta.core.strong.GroupRecord.Consumer;
import aitta.core.strong.GroupRecord.Pending;
import aitta.core.strong.ObjectType;
import aitta.core.strong.StoredObject;
import aitta.core.strong.StreamEntries;
import aitta.core.strong.StreamEntries.Entry;
import aitta.core.strong.StreamId;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.BlockTimeout;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.CommandOptions;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Commands that read stream entries: XLEN, XRANGE, XREVRANGE, XREAD and XREADGROUP. */
public final class StreamReads {
  /**
   * The arguments of {@code XREAD} or {@code XREADGROUP}.
   *
   * @param groupAt the index of the group name, which the consumer name follows; 0 for {@code
   *     XREAD}
   * @param count the maximum number of entries per stream
   * @param blockMillis the BLOCK timeout; see {@link BlockTimeout#millis}
   * @param keysAt the index of the first key
   */
  private record Read(
      int groupAt, boolean needsAck, long count, long blockMillis, int keysAt, int streams) {
    static Read of(Arguments call) {
      int groupAt = 0;
      boolean needsAck = true;
      long count = 0;
      long blockMillis = 0;
      int at = 1;
      for (; !call.word(at).equals("STREAMS"); at++) {
        switch (call.word(at)) {
          case "COUNT" -> count = call.integer(++at);
          case "BLOCK" -> blockMillis = timeout(call, ++at);
          case "NOACK" -> {
            requireGroupRead(call, at);
            needsAck = false;
          }
          case "GROUP" -> {
            requireGroupRead(call, at);
            groupAt = at + 1;
            at += 2;
          }
          default -> throw new RedisError(RedisError.SYNTAX);
        }
      }
      boolean isGroupRead = call.word(0).equals("XREADGROUP");
      int rest = call.size() - at - 1;
      RedisError.syntaxErrorIf(rest == 0);
      if (rest % 2 == 1) {
        throw new RedisError(
            String.format(
                "ERR Unbalanced '%s' list of streams: for each stream key an ID or '%s' must be"
                    + " specified.",
                isGroupRead ? "xreadgroup" : "xread", isGroupRead ? ">" : "$"));
      }
      if (isGroupRead && groupAt == 0) {
        throw new RedisError("ERR Missing GROUP option for XREADGROUP");
      }
      return new Read(
          groupAt, needsAck, count > 0 ? count : Long.MAX_VALUE, blockMillis, at + 1, rest / 2);
    }

    private static void requireGroupRead(Arguments call, int at) {
      if (!call.word(0).equals("XREADGROUP")) {
        throw new RedisError(
            "ERR The "
                + call.word(at)
                + " option is only supported by XREADGROUP. You called XREAD instead.");
      }
    }

    private static long timeout(Arguments call, int at) {
      long millis =
          call.atLeast(Long.MIN_VALUE, at, "ERR timeout is not an integer or out of range");
      if (millis < 0) {
        throw new RedisError("ERR timeout is negative");
      }
      return millis == 0 ? Waiter.FOR_EVER : millis;
    }

    List<Key> keys(CommandCall call) {
      return call.arguments().subList(keysAt, keysAt + streams).stream().map(call::key).toList();
    }

    int idAt(int stream) {
      return keysAt + streams + stream;
    }
  }

  /** The memory of the reply for a deleted entry beyond its id, in bytes. */
  private static final int DELETED_ENTRY_BYTES = 48;

  private StreamReads() {}

  public static void addTo(DataCommandTable table) {
    table.read("XLEN", 2, call -> Reply.of(call.stream().count()));
    table.read("XRANGE", -4, call -> range(call, 2, 3, false));
    table.read("XREVRANGE", -4, call -> range(call, 3, 2, true));
    KeySpec keys = KeySpec.NONE.andHalfAfterOption("STREAMS");
    BlockTimeout block = call -> Read.of(call).blockMillis();
    table.add("XREAD", -4, true, keys, block, StreamReads::readNew);
    table.add("XREADGROUP", -7, false, keys, block, StreamReads::readAsConsumer);
  }

  private static Reply range(CommandCall call, int startAt, int endAt, boolean reversed) {
    StreamId start = StreamIds.start(call.bytes(startAt));
    StreamId end = StreamIds.end(call.bytes(endAt));
    CommandOptions options = CommandOptions.of(call, 4, "COUNT:1");
    long most = options.has("COUNT") ? call.integer(options.at("COUNT")) : Long.MAX_VALUE;
    StreamEntries stream = call.stream();
    if (stream.object() == null) {
      return Reply.array();
    }
    return most <= 0
        ? Reply.NO_ARRAY
        : Reply.all(read(call, stream.range(start, end, reversed), most));
  }

  private static List<Reply> read(CommandCall call, Iterable<Entry> entries, long most) {
    return call.encodeEach(entries, most, StreamReads::reply);
  }

  static Reply reply(Entry entry) {
    return Reply.array(reply(entry.id()), Reply.values(entry.fields()));
  }

  static Reply reply(StreamId id) {
    return Reply.of(id.toString());
  }

  private static Reply readNew(CommandCall call) {
    Read read = Read.of(call);
    List<Key> keys = read.keys(call);
    List<Reply> found = new ArrayList<>(); // alternating keys and their entries
    List<byte[]> again = new ArrayList<>(call.arguments());
    for (int i = 0; i < keys.size(); i++) {
      StreamEntries stream = call.objects().stream(keys.get(i));
      StreamId seen = seen(call, read.idAt(i), stream);
      again.set(read.idAt(i), seen.toString().getBytes(StandardCharsets.US_ASCII));
      List<Reply> entries =
          seen.equals(StreamId.MAX)
              ? List.of()
              : read(call, stream.range(seen.next(), StreamId.MAX, false), read.count());
      if (!entries.isEmpty()) {
        found.add(Reply.of(keys.get(i).name()));
        found.add(Reply.all(entries));
      }
    }
    return found.isEmpty() ? call.await(keys, Reply.NO_ARRAY, again) : byStream(found);
  }

  private static Reply readAsConsumer(CommandCall call) {
    Read read = Read.of(call);
    List<Key> keys = read.keys(call);
    byte[] consumer = GroupCommands.checkName(call.bytes(read.groupAt() + 1));
    DeliveryBudget budget = new DeliveryBudget(call);
    List<Reply> found = new ArrayList<>(); // alternating keys and their entries
    for (int i = 0; i < keys.size(); i++) {
      Key key = keys.get(i);
      ConsumerGroup group = group(call, key, read.groupAt());
      StreamId after = historyPosition(call, read.idAt(i));
      boolean wantsNew = after.equals(StreamId.MAX);
      if (wantsNew && (budget.isSpent() || !group.undelivered().iterator().hasNext())) {
        continue;
      }
      GroupCommands.markSeen(call, key, group, consumer);
      found.add(Reply.of(key.name()));
      found.add(
          wantsNew
              ? deliverNew(call, read, group, budget)
              : deliverAgain(call, read, group, after, budget));
    }
    return found.isEmpty() ? call.await(keys, Reply.NO_ARRAY) : byStream(found);
  }

  private static ConsumerGroup group(CommandCall call, Key key, int groupAt) {
    if (call.hasWaited()) {
      StoredObject object = call.objects().find(key);
      if (object == null || object.kind() != ObjectType.STREAM) {
        throw new RedisError("UNBLOCKED the stream key no longer exists");
      }
    }
    ConsumerGroup group = call.objects().stream(key).groups().find(call.bytes(groupAt));
    if (group == null) {
      throw new RedisError(
          call.hasWaited()
              ? "NOGROUP the consumer group this client was blocked on no longer exists"
              : String.format(
                  "NOGROUP No such key '%s' or consumer group '%s' in XREADGROUP with GROUP option",
                  new String(key.name(), StandardCharsets.UTF_8), call.text(groupAt)));
    }
    return group;
  }

  /**
   * Returns the id after which a consumer rereads its pending entries, or {@link StreamId#MAX} if
   * it asks for new entries with {@code >}.
   */
  private static StreamId historyPosition(CommandCall call, int at) {
    return switch (call.word(at)) {
      case ">" -> StreamId.MAX;
      case "$" ->
          throw new RedisError(
              "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the"
                  + " history of this consumer by specifying a proper ID, or use the > ID to get"
                  + " new messages. The $ ID would just return an empty result set.");
      default -> StreamIds.parse(call.bytes(at), 0);
    };
  }

  private static Reply deliverNew(
      CommandCall call, Read read, ConsumerGroup group, DeliveryBudget budget) {
    List<Reply> entries = new ArrayList<>();
    for (Entry entry : call.meter().discardingEach(group.undelivered())) {
      group.advanceTo(entry.id());
      if (read.needsAck()) {
        group.assign(entry.id(), call.bytes(read.groupAt() + 1), call.now(), 1);
      }
      entries.add(call.encoded(reply(entry)));
      budget.spend(entry);
      if (entries.size() == read.count() || budget.isSpent()) {
        break;
      }
    }
    return Reply.all(entries);
  }

  private static Reply deliverAgain(
      CommandCall call, Read read, ConsumerGroup group, StreamId after, DeliveryBudget budget) {
    List<Reply> entries = new ArrayList<>();
    Consumer consumer = Objects.requireNonNull(group.consumer(call.bytes(read.groupAt() + 1)));
    for (Pending pending :
        call.meter().discardingEach(group.pendingOf(consumer, after.next(), StreamId.MAX))) {
      Entry entry = group.stream().entry(pending.id());
      if (entry == null) {
        entries.add(Reply.array(call.encoded(reply(pending.id())), Reply.NO_ARRAY));
        call.meter().keep(DELETED_ENTRY_BYTES);
      } else {
        group.assign(entry.id(), consumer.name(), call.now(), pending.deliveries() + 1);
        entries.add(call.encoded(reply(entry)));
        budget.spend(entry);
      }
      if (entries.size() == read.count() || budget.isSpent()) {
        break;
      }
    }
    return Reply.all(entries);
  }

  /**
   * Returns the id after which XREAD starts to read. {@code $} means the stream's current last id.
   */
  private static StreamId seen(CommandCall call, int at, StreamEntries stream) {
    return switch (call.word(at)) {
      case "$" -> stream.head().last();
      case ">" ->
          throw new RedisError(
              "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group>"
                  + " <consumer> option.");
      default -> StreamIds.parse(call.bytes(at), 0);
    };
  }

  private static Reply byStream(List<Reply> found) {
    return out -> {
      boolean isMap = out.version() > 2;
      if (isMap) {
        out.map(found.size() / 2);
      } else {
        out.array(found.size() / 2);
      }
      for (int i = 0; i < found.size(); i++) {
        if (!isMap && i % 2 == 0) {
          out.array(2);
        }
        found.get(i).writeTo(out);
      }
    };
  }
}
