package aitta.server.frontend.redis.differential;

import static aitta.server.frontend.redis.differential.RandomCommands.name;

import aitta.server.frontend.redis.RespValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Compares two replies, apart from what Redis leaves open: order, chance and the current time. */
final class Replies {
  /** The type of a number that depends on the moment at which a command ran. */
  private static final char TIME = 'T';

  private static final long TOLERANCE = 600_000;
  private static final RespValue ANY = new RespValue('+', "any", null);

  private Replies() {}

  static boolean areEquivalent(List<String> command, RespValue ours, RespValue theirs) {
    return ours.equals(theirs) || areEqual(normalized(command, ours), normalized(command, theirs));
  }

  private static boolean areEqual(RespValue a, RespValue b) {
    if (a.type() == TIME && b.type() == TIME) {
      return Math.abs(Double.parseDouble(a.text()) - Double.parseDouble(b.text())) < TOLERANCE;
    }
    if (a.items() == null || b.items() == null) {
      return a.equals(b);
    }
    return a.type() == b.type()
        && a.items().size() == b.items().size()
        && IntStream.range(0, a.items().size())
            .allMatch(i -> areEqual(a.items().get(i), b.items().get(i)));
  }

  private static RespValue normalized(List<String> command, RespValue reply) {
    if (reply.isError()) {
      return reply;
    }
    String name = name(command);
    RespValue value = name.matches("B?Z.*") ? withScoresParsed(reply) : reply;
    return switch (name) {
      case "KEYS", "HKEYS", "HVALS", "SMEMBERS", "SUNION", "SINTER", "SDIFF" -> sorted(value, 1);
      case "HGETALL" -> sorted(value, 2);
      case "SCAN", "SSCAN" -> sorted(value.items().get(1), 1);
      case "HSCAN", "ZSCAN" -> sorted(value.items().get(1), 2);
      case "SPOP", "SRANDMEMBER", "HRANDFIELD", "ZRANDMEMBER", "RANDOMKEY" -> shape(value);
      case "DUMP", "OBJECT", "MEMORY" -> shape(value);
      case "TTL", "PTTL" -> time(value);
      // The absolute times of the grammar must come back exactly.
      case "EXPIRETIME", "PEXPIRETIME" ->
          value.text().startsWith("330000000") ? value : time(value);
      case "XPENDING", "XINFO" -> withTimes(value);
      default -> value;
    };
  }

  private static RespValue with(RespValue aggregate, List<RespValue> items) {
    return new RespValue(aggregate.type(), null, items);
  }

  /** Redis 7.0 prints 17 digits of a score, while Aitta and Redis 7.2 print the shortest form. */
  private static RespValue withScoresParsed(RespValue value) {
    if (value.items() != null) {
      return with(value, value.items().stream().map(Replies::withScoresParsed).toList());
    }
    return value.type() != ':'
            && value.text() != null
            && value.text().matches("-?\\d+(\\.\\d+)?(e[-+]\\d+)?")
        ? new RespValue(value.type(), Double.toString(Double.parseDouble(value.text()) + 0.0), null)
        : value;
  }

  private static RespValue sorted(RespValue value, int groupSize) {
    if (value.items() == null) {
      return value;
    }
    List<RespValue> groups = new ArrayList<>();
    for (int i = 0; i < value.items().size(); i += groupSize) {
      groups.add(new RespValue('*', null, value.items().subList(i, i + groupSize)));
    }
    groups.sort(Comparator.comparing(RespValue::toString));
    return with(value, groups);
  }

  private static RespValue shape(RespValue value) {
    return value.items() != null
        ? with(value, value.items().stream().map(Replies::shape).toList())
        : new RespValue(value.type(), value.text() == null ? null : "", null);
  }

  private static RespValue time(RespValue value) {
    return value.text().startsWith("-") ? value : new RespValue(TIME, value.text(), null);
  }

  /** Marks the times in the description of a stream, and hides the figures of its radix tree. */
  private static RespValue withTimes(RespValue value) {
    if (value.items() == null) {
      return value;
    }
    List<RespValue> items =
        new ArrayList<>(value.items().stream().map(Replies::withTimes).toList());
    for (int i = 1; i < items.size(); i++) {
      String label = String.valueOf(items.get(i - 1).text());
      // A pending entry begins with an id, and ends with a time and a delivery count.
      boolean isDelivery =
          i == items.size() - 2 && items.get(0).toString().matches("\"\\d+-\\d+\"");
      // Redis 7.0 miscounts the lag and the entries read once unread entries have been removed.
      if (label.matches("radix-tree.*|lag|entries-read")) {
        items.set(i, ANY);
      } else if (items.get(i).type() == ':' && (isDelivery || label.matches("idle|seen-time"))) {
        items.set(i, time(items.get(i)));
      }
    }
    return with(value, items);
  }
}
