package aitta.server.frontend.redis.datatype.stream;

import aitta.core.strong.ConsumerGroup;
import aitta.core.strong.GroupRecord.Backlog;
import aitta.core.strong.GroupRecord.Consumer;
import aitta.core.strong.GroupRecord.Group;
import aitta.core.strong.GroupRecord.Pending;
import aitta.core.strong.StreamEntries.Entry;
import aitta.core.strong.StreamId;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Commands that list, acknowledge and claim the pending entries of a consumer group. */
public final class PendingCommands {
  private static final int DEFAULT_AUTOCLAIM_COUNT = 100;

  /** {@code XAUTOCLAIM} examines at most {@code COUNT} times this many pending entries. */
  private static final int ATTEMPTS_PER_CLAIM = 10;

  /** Highest {@code COUNT} that Redis accepts for {@code XAUTOCLAIM}. */
  private static final long MAX_AUTOCLAIM_COUNT = Long.MAX_VALUE / 16;

  /**
   * The options with which XCLAIM and XAUTOCLAIM transfer pending entries to a consumer.
   *
   * @param deliveredMillis the entries' new last-delivery time
   * @param deliveries their new delivery count; negative to increment the count as usual
   * @param idsOnly whether the reply has only ids (JUSTID), which does not count as a delivery
   */
  private record Claim(long deliveredMillis, long deliveries, boolean idsOnly) {
    Reply apply(CommandCall call, ConsumerGroup group, Entry entry, long earlierDeliveries) {
      byte[] consumer = call.bytes(3);
      GroupCommands.markSeen(call, call.key(), group, consumer);
      long count = deliveries >= 0 ? deliveries : earlierDeliveries + (idsOnly ? 0 : 1);
      group.assign(entry.id(), consumer, deliveredMillis, count);
      return call.encoded(idsOnly ? StreamReads.reply(entry.id()) : StreamReads.reply(entry));
    }
  }

  private PendingCommands() {}

  public static void addTo(DataCommandTable table) {
    table.write("XACK", -4, PendingCommands::acknowledge);
    table.read("XPENDING", -3, call -> call.size() == 3 ? summary(call) : list(call));
    table.write("XCLAIM", -6, PendingCommands::claim);
    table.write("XAUTOCLAIM", -6, PendingCommands::claimIdle);
  }

  private static ConsumerGroup group(CommandCall call) {
    ConsumerGroup group = call.stream().groups().find(call.bytes(2));
    if (group == null) {
      throw new RedisError(
          String.format(
              "NOGROUP No such key '%s' or consumer group '%s'", call.text(1), call.text(2)));
    }
    return group;
  }

  private static Reply acknowledge(CommandCall call) {
    ConsumerGroup group = call.stream().groups().find(call.bytes(2));
    if (group == null) {
      return Reply.of(0);
    }
    long acknowledged = 0;
    for (byte[] id : call.meter().discardingEach(call.from(3))) {
      acknowledged += group.acknowledge(StreamIds.parse(id, 0)) ? 1 : 0;
    }
    return Reply.of(acknowledged);
  }

  private static Reply summary(CommandCall call) {
    ConsumerGroup group = group(call);
    Backlog backlog = group.state().pending();
    if (backlog.count() == 0) {
      return Reply.array(Reply.of(0), Reply.NIL, Reply.NIL, Reply.NO_ARRAY);
    }
    List<Reply> consumers = new ArrayList<>();
    for (Consumer consumer : group.consumers()) {
      long count = consumer.pending().count();
      if (count > 0) {
        consumers.add(Reply.array(Reply.of(consumer.name()), Reply.of(Long.toString(count))));
      }
    }
    return Reply.array(
        Reply.of(backlog.count()),
        StreamReads.reply(backlog.first()),
        StreamReads.reply(group.lastPending()),
        Reply.all(consumers));
  }

  /** Executes {@code XPENDING key group [IDLE ms] start end count [consumer]}. */
  private static Reply list(CommandCall call) {
    RedisError.syntaxErrorIf(call.size() < 6 || call.size() > 9);
    boolean hasIdle = call.word(3).equals("IDLE");
    long minIdle = hasIdle ? call.integer(4) : 0;
    int at = hasIdle ? 5 : 3;
    long count = call.integer(at + 2);
    StreamId start = StreamIds.start(call.bytes(at));
    StreamId end = StreamIds.end(call.bytes(at + 1));
    ConsumerGroup group = group(call);
    Iterable<Pending> range;
    if (at + 3 < call.size()) {
      Consumer consumer = group.consumer(call.bytes(at + 3));
      range = consumer == null ? List.of() : group.pendingOf(consumer, start, end);
    } else {
      range = group.pending(start, end);
    }
    List<Reply> found = new ArrayList<>();
    for (Iterator<Pending> all = call.meter().discardingEach(range).iterator();
        found.size() < count && all.hasNext(); ) {
      Pending entry = all.next();
      long idle = entry.idleMillis(call.now());
      if (idle >= minIdle) {
        found.add(
            call.encoded(
                Reply.array(
                    StreamReads.reply(entry.id()),
                    Reply.of(entry.consumer()),
                    Reply.of(idle),
                    Reply.of(entry.deliveries()))));
      }
    }
    return Reply.all(found);
  }

  /** Executes {@code XCLAIM key group consumer min-idle id... [option...]}. */
  private static Reply claim(CommandCall call) {
    ConsumerGroup group = group(call);
    long minIdle = integer(call, 4, "min-idle-time");
    List<StreamId> ids = new ArrayList<>();
    int at = 5;
    for (; at < call.size() && StreamIds.isId(call.bytes(at)); at++) {
      ids.add(StreamIds.parse(call.bytes(at), 0));
    }
    boolean isForced = false;
    boolean idsOnly = false;
    long delivered = call.now();
    long deliveries = -1;
    StreamId lastId = StreamId.ZERO;
    for (; at < call.size(); at++) {
      String option = call.word(at);
      boolean hasValue = at + 1 < call.size();
      if (option.equals("FORCE")) {
        isForced = true;
      } else if (option.equals("JUSTID")) {
        idsOnly = true;
      } else if (hasValue && option.equals("IDLE")) {
        delivered = call.now() - integer(call, ++at, "IDLE option");
      } else if (hasValue && option.equals("TIME")) {
        delivered = call.time().toLog(integer(call, ++at, "TIME option"));
      } else if (hasValue && option.equals("RETRYCOUNT")) {
        deliveries = integer(call, ++at, "RETRYCOUNT option");
      } else if (hasValue && option.equals("LASTID")) {
        lastId = StreamIds.parse(call.bytes(++at), 0);
      } else {
        throw new RedisError("ERR Unrecognized XCLAIM option '" + call.text(at) + "'");
      }
    }
    Group state = group.state();
    if (lastId.compareTo(state.lastDelivered()) > 0) {
      group.moveTo(lastId, Group.UNKNOWN);
    }
    boolean isPlausible = delivered >= 0 && delivered <= call.now();
    Claim claim = new Claim(isPlausible ? delivered : call.now(), deliveries, idsOnly);
    List<Reply> claimed = new ArrayList<>();
    for (StreamId id : call.meter().discardingEach(ids)) {
      Entry entry = group.stream().entry(id);
      Pending pending = group.pending(id);
      if (entry == null) {
        // The entry was deleted from the stream, so remove it from the pending entries.
        group.acknowledge(id);
      } else if (pending == null ? isForced : pending.idleMillis(call.now()) >= minIdle) {
        claimed.add(claim.apply(call, group, entry, pending == null ? 1 : pending.deliveries()));
      }
    }
    return Reply.all(claimed);
  }

  /** Executes {@code XAUTOCLAIM key group consumer min-idle start [COUNT n] [JUSTID]}. */
  private static Reply claimIdle(CommandCall call) {
    long minIdle = integer(call, 4, "min-idle-time");
    StreamId start = StreamIds.start(call.bytes(5));
    long count = DEFAULT_AUTOCLAIM_COUNT;
    boolean idsOnly = false;
    for (int at = 6; at < call.size(); at++) {
      if (call.word(at).equals("COUNT") && at + 1 < call.size()) {
        String error = "ERR COUNT must be > 0";
        count = call.atLeast(1, ++at, error);
        if (count > MAX_AUTOCLAIM_COUNT) {
          throw new RedisError(error);
        }
      } else if (call.word(at).equals("JUSTID")) {
        idsOnly = true;
      } else {
        throw new RedisError(RedisError.SYNTAX);
      }
    }
    ConsumerGroup group = group(call);
    Claim claim = new Claim(call.now(), -1, idsOnly);
    List<Reply> claimed = new ArrayList<>();
    List<Reply> deleted = new ArrayList<>();
    DeliveryBudget budget = new DeliveryBudget(call);
    long attempts = Math.min(Arguments.MAX_ELEMENTS, count * ATTEMPTS_PER_CLAIM);
    StreamId cursor = StreamId.ZERO;
    for (Pending pending : call.meter().discardingEach(group.pending(start, StreamId.MAX))) {
      if (attempts-- == 0 || claimed.size() + deleted.size() == count || budget.isSpent()) {
        cursor = pending.id();
        break;
      }
      Entry entry = group.stream().entry(pending.id());
      if (entry == null) {
        group.acknowledge(pending.id());
        deleted.add(call.encoded(StreamReads.reply(pending.id())));
        continue;
      }
      budget.spend(entry);
      if (pending.idleMillis(call.now()) >= minIdle) {
        claimed.add(claim.apply(call, group, entry, pending.deliveries()));
      }
    }
    return Reply.array(StreamReads.reply(cursor), Reply.all(claimed), Reply.all(deleted));
  }

  private static long integer(CommandCall call, int at, String what) {
    return Arguments.integer(
        call.bytes(at), "ERR Invalid " + what + " argument for " + call.word(0));
  }
}
