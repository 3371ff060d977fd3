package aitta.server.frontend.redis.datatype.stream;

import aitta.core.strong.StreamEntries;
import aitta.core.strong.StreamHead;
import aitta.core.strong.StreamId;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.CommandOptions;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Commands that append, delete and trim stream entries. The read commands are in {@link
 * StreamReads}.
 */
public final class StreamCommands {
  private StreamCommands() {}

  public static void addTo(DataCommandTable table) {
    table.write("XADD", -5, StreamCommands::add);
    table.write("XTRIM", -4, call -> Reply.of(new StreamTrim(call, false).run()));
    table.write("XDEL", -3, StreamCommands::delete);
    table.write("XSETID", -3, StreamCommands::setId);
  }

  private static Reply add(CommandCall call) {
    StreamTrim trim = new StreamTrim(call, true);
    int at = trim.nextArgument();
    List<byte[]> fields = at < call.size() ? call.from(at + 1) : List.of();
    if (fields.isEmpty() || fields.size() % 2 == 1) {
      throw call.wrongArity();
    }
    String given = new String(call.bytes(at), StandardCharsets.ISO_8859_1);
    StreamId wanted = given.equals("*") || given.endsWith("-*") ? null : idOf(call, at);
    StreamEntries stream = call.stream();
    if (stream.object() == null && trim.onlyExisting()) {
      return Reply.NIL;
    }
    StreamId last = stream.head().last();
    if (last.equals(StreamId.MAX)) {
      throw new RedisError(
          "ERR The stream has exhausted the last possible ID, unable to add more items");
    }
    StreamId id = wanted != null ? wanted : nextId(given, last, call.time().wallMillis());
    if (id.compareTo(last) <= 0) {
      throw new RedisError(
          "ERR The ID specified in XADD is equal or smaller than the target stream top item");
    }
    call.checkSize(fields.stream().mapToLong(field -> field.length).sum());
    stream.add(id, fields);
    call.emitEvent(call.key(), 't', "xadd");
    trim.run();
    return Reply.of(id.toString());
  }

  private static StreamId idOf(CommandCall call, int at) {
    StreamId id = StreamIds.parse(call.bytes(at), 0);
    if (id.equals(StreamId.ZERO)) {
      throw new RedisError("ERR The ID specified in XADD must be greater than 0-0");
    }
    return id;
  }

  /**
   * Generates the id of a new entry for XADD.
   *
   * @param given {@code *} to use the current time, or {@code <ms>-*} to generate only the sequence
   *     number
   */
  private static StreamId nextId(String given, StreamId last, long nowMillis) {
    if (given.equals("*")) {
      boolean isLater = Long.compareUnsigned(nowMillis, last.millis()) > 0;
      return isLater ? new StreamId(nowMillis, 0) : last.next();
    }
    long millis = StreamIds.number(given.substring(0, given.length() - 2));
    boolean isSame = millis == last.millis() && last.sequence() != -1;
    return isSame ? last.next() : new StreamId(millis, 0);
  }

  private static Reply delete(CommandCall call) {
    StreamEntries stream = call.stream();
    if (stream.object() == null) {
      return Reply.of(0);
    }
    List<StreamId> ids = call.from(2).stream().map(id -> StreamIds.parse(id, 0)).toList();
    long removed = ids.stream().filter(stream::remove).count();
    if (removed > 0) {
      call.emitEvent(call.key(), 't', "xdel");
    }
    return Reply.of(removed);
  }

  private static Reply setId(CommandCall call) {
    StreamId id = StreamIds.parse(call.bytes(2), 0);
    CommandOptions options = CommandOptions.of(call, 3, "ENTRIESADDED:1 MAXDELETEDID:1");
    long added = -1;
    if (options.has("ENTRIESADDED")) {
      added = call.integer(options.at("ENTRIESADDED"));
      if (added < 0) {
        throw new RedisError("ERR entries_added must be positive");
      }
    }
    StreamId deleted = StreamId.ZERO;
    if (options.has("MAXDELETEDID")) {
      deleted = StreamIds.parse(call.bytes(options.at("MAXDELETEDID")), 0);
      requireNotSmaller(id, deleted, "the provided max_deleted_entry_id");
    }
    StreamEntries stream = call.stream();
    if (stream.object() == null) {
      throw new RedisError("ERR no such key");
    }
    StreamHead head = stream.head();
    requireNotSmaller(id, head.deleted(), "current max_deleted_entry_id");
    if (stream.count() > 0) {
      requireNotSmaller(
          id,
          stream.range(StreamId.ZERO, StreamId.MAX, true).iterator().next().id(),
          "the target stream top item");
      if (added >= 0 && added < stream.count()) {
        throw new RedisError(
            "ERR The entries_added specified in XSETID is smaller than the target stream length");
      }
    }
    stream.set(
        id,
        deleted.equals(StreamId.ZERO) ? head.deleted() : deleted,
        added < 0 ? head.added() : added);
    call.emitEvent(call.key(), 't', "xsetid");
    return Reply.OK;
  }

  private static void requireNotSmaller(StreamId id, StreamId other, String name) {
    if (id.compareTo(other) < 0) {
      throw new RedisError("ERR The ID specified in XSETID is smaller than " + name);
    }
  }
}
