package aitta.server.frontend.redis.datatype;

import aitta.core.model.Key;
import aitta.core.quorum.Request.Waiter;
import aitta.core.strong.StreamEntries;
import aitta.core.strong.StreamEntries.Entry;
import aitta.core.strong.StreamHead;
import aitta.core.strong.StreamId;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.Call;
import aitta.server.frontend.redis.command.Keys;
import aitta.server.frontend.redis.command.Options;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Commands that read streams. */
final class StreamReads {
  /** Entries that a Redis keeps in one node of its tree, if it has its usual settings. */
  private static final int NODE = 100;

  private static final List<String> HELP =
      List.of(
          "XINFO <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
          "STREAM <key> [FULL [COUNT <count>]",
          "    Show information about the stream.",
          "HELP",
          "    Print this help.");

  private StreamReads() {}

  static void addTo(DataCommands table) {
    table.read("XLEN", 2, call -> Reply.of(call.stream().count()));
    table.read("XRANGE", -4, call -> range(call, 2, 3, false));
    table.read("XREVRANGE", -4, call -> range(call, 3, 2, true));
    table.add(
        "XREAD",
        -4,
        true,
        Keys.NONE.andHalfBehind("STREAMS"),
        StreamReads::patience,
        StreamReads::readNew);
    table.read("XINFO", -2, Keys.NONE.andCounted(-2), StreamReads::describe);
  }

  private static Reply range(Call call, int startAt, int endAt, boolean reversed) {
    StreamId start = StreamIds.start(call.bytes(startAt));
    StreamId end = StreamIds.end(call.bytes(endAt));
    Options options = Options.of(call, 4, "COUNT:1");
    long most = options.has("COUNT") ? call.integer(options.at("COUNT")) : Long.MAX_VALUE;
    StreamEntries stream = call.stream();
    if (stream.object() == null) {
      return Reply.array();
    }
    return most <= 0 ? Reply.NO_ARRAY : read(call, stream.range(start, end, reversed), most);
  }

  private static Reply read(Call call, Iterable<Entry> entries, long most) {
    List<Reply> read = new ArrayList<>();
    for (Entry entry : entries) {
      if (read.size() == most) {
        break;
      }
      call.take(entry.bytes());
      read.add(shown(entry));
    }
    return Reply.all(read);
  }

  private static Reply shown(Entry entry) {
    return Reply.array(Reply.of(entry.id().toString()), Reply.values(entry.fields()));
  }

  private static Reply readNew(Call call) {
    int at = 1;
    long count = 0;
    for (; !call.word(at).equals("STREAMS"); at += 2) {
      switch (call.word(at)) {
        case "COUNT" -> count = call.integer(at + 1);
        case "BLOCK" -> timeout(call, at + 1);
        default -> throw new RedisError(RedisError.SYNTAX);
      }
    }
    int streams = (call.size() - at - 1) / 2;
    if (streams == 0 || call.size() != at + 1 + 2 * streams) {
      throw new RedisError(
          "ERR Unbalanced 'xread' list of streams: for each stream key an ID or '$' must be"
              + " specified.");
    }
    List<Key> keys = call.keysFrom(at + 1).subList(0, streams);
    List<Reply> found = new ArrayList<>(); // names and entries in turns
    List<byte[]> again = new ArrayList<>(call.arguments());
    for (int i = 0; i < streams; i++) {
      StreamEntries stream = call.objects().stream(keys.get(i));
      StreamId seen = seen(call, at + 1 + streams + i, stream);
      again.set(at + 1 + streams + i, seen.toString().getBytes(StandardCharsets.US_ASCII));
      boolean hasMore = !seen.equals(StreamId.MAX);
      List<Reply> read = new ArrayList<>();
      for (Entry entry :
          hasMore ? stream.range(seen.next(), StreamId.MAX, false) : List.<Entry>of()) {
        call.take(entry.bytes());
        read.add(shown(entry));
        if (read.size() == count) {
          break;
        }
      }
      if (!read.isEmpty()) {
        found.add(Reply.of(keys.get(i).name()));
        found.add(Reply.all(read));
      }
    }
    return found.isEmpty() ? call.await(keys, Reply.NO_ARRAY, again) : byStream(found);
  }

  private static long patience(Arguments call) {
    for (int at = 1; at + 1 < call.size() && !call.word(at).equals("STREAMS"); at += 2) {
      if (call.word(at).equals("BLOCK")) {
        long millis = timeout(call, at + 1);
        return millis == 0 ? Waiter.FOR_EVER : millis;
      }
    }
    return 0;
  }

  private static long timeout(Arguments call, int at) {
    long millis = call.atLeast(Long.MIN_VALUE, at, "ERR timeout is not an integer or out of range");
    if (millis < 0) {
      throw new RedisError("ERR timeout is negative");
    }
    return millis;
  }

  /** Id of the last entry that the client knows. */
  private static StreamId seen(Call call, int at, StreamEntries stream) {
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

  private static Reply describe(Call call) {
    String what = call.subcommand("STREAM:-3 GROUPS:3 CONSUMERS:4 HELP:2");
    if (what.equals("HELP")) {
      return Reply.all(HELP.stream().map(Reply::simple).toList());
    }
    StreamEntries stream = call.objects().stream(call.key(2));
    if (stream.object() == null) {
      throw new RedisError("ERR no such key");
    }
    return switch (what) {
      case "GROUPS" -> Reply.array();
      case "CONSUMERS" ->
          throw new RedisError(
              String.format(
                  "NOGROUP No such consumer group '%s' for key name '%s'",
                  call.text(3), call.text(2)));
      default -> described(call, stream);
    };
  }

  private static Reply described(Call call, StreamEntries stream) {
    boolean isFull = call.size() > 3;
    boolean hasCount = call.size() == 6 && call.word(4).equals("COUNT");
    if (isFull && (!call.word(3).equals("FULL") || call.size() > 4 && !hasCount)) {
      throw new RedisError(
          "ERR unknown subcommand or wrong number of arguments for '"
              + call.text(1)
              + "'. Try XINFO HELP.");
    }
    long count = hasCount ? call.integer(5) : 10;
    StreamHead head = stream.head();
    long nodes = (stream.count() + NODE - 1) / NODE;
    Map<String, Reply> all = new LinkedHashMap<>();
    all.put("length", Reply.of(stream.count()));
    all.put("radix-tree-keys", Reply.of(nodes));
    all.put("radix-tree-nodes", Reply.of(nodes + 1));
    all.put("last-generated-id", Reply.of(head.last().toString()));
    all.put("max-deleted-entry-id", Reply.of(head.deleted().toString()));
    all.put("entries-added", Reply.of(head.added()));
    all.put("recorded-first-entry-id", Reply.of(head.first().toString()));
    if (isFull) {
      long most = count == 0 ? Long.MAX_VALUE : count < 0 ? 10 : count;
      all.put("entries", read(call, stream.range(StreamId.ZERO, StreamId.MAX, false), most));
      all.put("groups", Reply.array());
    } else {
      all.put("groups", Reply.of(0));
      all.put("first-entry", edge(stream, false));
      all.put("last-entry", edge(stream, true));
    }
    return Reply.map(all);
  }

  private static Reply edge(StreamEntries stream, boolean isLast) {
    for (Entry entry : stream.range(StreamId.ZERO, StreamId.MAX, isLast)) {
      return shown(entry);
    }
    return Reply.NIL;
  }
}
