package aitta.server.frontend.redis.datatype.stream;

import aitta.core.strong.ConsumerGroup;
import aitta.core.strong.GroupRecord.Consumer;
import aitta.core.strong.GroupRecord.Group;
import aitta.core.strong.GroupRecord.Pending;
import aitta.core.strong.StreamEntries;
import aitta.core.strong.StreamEntries.Entry;
import aitta.core.strong.StreamHead;
import aitta.core.strong.StreamId;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.StreamSupport;

/** {@code XINFO}, which describes a stream, its consumer groups and their consumers. */
public final class StreamInfo {
  /** Redis's default number of entries per radix tree node, used to imitate its XINFO figures. */
  private static final int NODE_ENTRIES = 100;

  private static final int DEFAULT_COUNT = 10;

  private static final List<String> HELP =
      List.of(
          "XINFO <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
          "CONSUMERS <key> <group>",
          "    Describe the consumers of a group.",
          "GROUPS <key>",
          "    Describe the consumer groups of a stream.",
          "STREAM <key> [FULL [COUNT <count>]]",
          "    Describe a stream.",
          "HELP",
          "    Print this help.");

  private StreamInfo() {}

  public static void addTo(DataCommandTable table) {
    table.read("XINFO", -2, KeySpec.NONE.andCounted(-2), StreamInfo::run);
  }

  private static Reply run(CommandCall call) {
    String subcommand = call.subcommand("STREAM:-3 GROUPS:3 CONSUMERS:4 HELP:2");
    if (subcommand.equals("HELP")) {
      return Reply.all(HELP.stream().map(Reply::simple).toList());
    }
    StreamEntries stream = call.objects().stream(call.key(2));
    if (stream.object() == null) {
      throw new RedisError("ERR no such key");
    }
    return switch (subcommand) {
      case "GROUPS" -> list(stream.groups().all(), StreamInfo::group);
      case "CONSUMERS" ->
          list(
              GroupCommands.namedGroup(call, stream).consumers(),
              consumer -> consumer(call, consumer));
      default -> stream(call, stream);
    };
  }

  private static Reply stream(CommandCall call, StreamEntries stream) {
    boolean isFull = call.size() > 3;
    boolean hasCount = call.size() == 6 && call.word(4).equals("COUNT");
    if (isFull && (!call.word(3).equals("FULL") || call.size() > 4 && !hasCount)) {
      throw call.invalidSubcommand();
    }
    long count = hasCount ? call.integer(5) : DEFAULT_COUNT;
    StreamHead head = stream.head();
    long nodes = (stream.count() + NODE_ENTRIES - 1) / NODE_ENTRIES;
    Map<String, Reply> all = new LinkedHashMap<>();
    all.put("length", Reply.of(stream.count()));
    all.put("radix-tree-keys", Reply.of(nodes));
    all.put("radix-tree-nodes", Reply.of(nodes + 1));
    all.put("last-generated-id", StreamReads.reply(head.last()));
    all.put("max-deleted-entry-id", StreamReads.reply(head.deleted()));
    all.put("entries-added", Reply.of(head.added()));
    all.put("recorded-first-entry-id", StreamReads.reply(head.first()));
    if (isFull) {
      long limit = count == 0 ? Long.MAX_VALUE : count < 0 ? DEFAULT_COUNT : count;
      Iterable<Entry> entries = stream.range(StreamId.ZERO, StreamId.MAX, false);
      all.put("entries", Reply.all(call.encodeEach(entries, limit, StreamReads::reply)));
      all.put("groups", list(stream.groups().all(), group -> fullGroup(call, group, limit)));
    } else {
      all.put("groups", Reply.of(stream.groups().count()));
      all.put("first-entry", edge(stream, false));
      all.put("last-entry", edge(stream, true));
    }
    return Reply.map(all);
  }

  private static Reply edge(StreamEntries stream, boolean isLast) {
    Iterator<Entry> entries = stream.range(StreamId.ZERO, StreamId.MAX, isLast).iterator();
    return entries.hasNext() ? StreamReads.reply(entries.next()) : Reply.NIL;
  }

  private static Reply group(ConsumerGroup group) {
    Group state = group.state();
    Map<String, Reply> all = named(state.group());
    all.put("consumers", Reply.of(state.consumers()));
    all.put("pending", Reply.of(state.pending().count()));
    addPosition(all, group);
    return Reply.map(all);
  }

  private static Reply fullGroup(CommandCall call, ConsumerGroup group, long limit) {
    Group state = group.state();
    Map<String, Reply> all = named(state.group());
    addPosition(all, group);
    all.put("pel-count", Reply.of(state.pending().count()));
    Iterable<Pending> pending = group.pending(StreamId.ZERO, StreamId.MAX);
    all.put(
        "pending", Reply.all(call.encodeEach(pending, limit, entry -> pending(call, entry, true))));
    all.put("consumers", list(group.consumers(), one -> fullConsumer(call, group, one, limit)));
    return Reply.map(all);
  }

  private static void addPosition(Map<String, Reply> all, ConsumerGroup group) {
    Group state = group.state();
    all.put("last-delivered-id", StreamReads.reply(state.lastDelivered()));
    long read = state.entriesRead();
    all.put("entries-read", read == Group.UNKNOWN ? Reply.NIL : Reply.of(read));
    OptionalLong lag = group.lag();
    all.put("lag", lag.isEmpty() ? Reply.NIL : Reply.of(lag.getAsLong()));
  }

  private static Reply consumer(CommandCall call, Consumer consumer) {
    Map<String, Reply> all = named(consumer.name());
    all.put("pending", Reply.of(consumer.pending().count()));
    all.put("idle", Reply.of(Math.max(0, call.now() - consumer.seenMillis())));
    return Reply.map(all);
  }

  private static Reply fullConsumer(
      CommandCall call, ConsumerGroup group, Consumer consumer, long limit) {
    Map<String, Reply> all = named(consumer.name());
    all.put("seen-time", Reply.of(call.time().toWall(consumer.seenMillis())));
    all.put("pel-count", Reply.of(consumer.pending().count()));
    Iterable<Pending> pending = group.pendingOf(consumer, StreamId.ZERO, StreamId.MAX);
    all.put(
        "pending",
        Reply.all(call.encodeEach(pending, limit, entry -> pending(call, entry, false))));
    return Reply.map(all);
  }

  private static Reply pending(CommandCall call, Pending entry, boolean withConsumer) {
    Reply id = StreamReads.reply(entry.id());
    Reply time = Reply.of(call.time().toWall(entry.deliveredMillis()));
    Reply deliveries = Reply.of(entry.deliveries());
    return withConsumer
        ? Reply.array(id, Reply.of(entry.consumer()), time, deliveries)
        : Reply.array(id, time, deliveries);
  }

  private static Map<String, Reply> named(byte[] name) {
    Map<String, Reply> all = new LinkedHashMap<>();
    all.put("name", Reply.of(name));
    return all;
  }

  private static <T> Reply list(Iterable<T> items, Function<T, Reply> reply) {
    return Reply.all(StreamSupport.stream(items.spliterator(), false).map(reply).toList());
  }
}
