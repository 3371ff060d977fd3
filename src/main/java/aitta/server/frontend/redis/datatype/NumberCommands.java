package aitta.server.frontend.redis.datatype;

import aitta.core.model.Key;
import aitta.core.strong.DecimalText;
import aitta.core.strong.Fields;
import aitta.core.strong.ObjectType;
import aitta.core.strong.StoredObject;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Commands that increment or decrement a number stored in a string or a hash field. */
final class NumberCommands {
  private NumberCommands() {}

  static void addTo(DataCommandTable table) {
    table.write("INCR", 2, call -> add(call, 1));
    table.write("DECR", 2, call -> add(call, -1));
    table.write("INCRBY", 3, call -> add(call, call.integer(2)));
    table.write("DECRBY", 3, NumberCommands::subtract);
    table.write("INCRBYFLOAT", 3, NumberCommands::addDecimal);
  }

  private static Reply add(CommandCall call, long number) {
    byte[] before = call.value(call.key());
    long sum = sum(before, number, RedisError.NO_INTEGER);
    set(call, Long.toString(sum).getBytes(StandardCharsets.US_ASCII));
    call.emitEvent(call.key(), '$', "incrby");
    return Reply.of(sum);
  }

  private static long sum(byte @Nullable [] before, long number, String notAnInteger) {
    try {
      return Math.addExact(before == null ? 0 : Arguments.integer(before, notAnInteger), number);
    } catch (ArithmeticException e) {
      throw new RedisError("ERR increment or decrement would overflow");
    }
  }

  /**
   * Stores a number and keeps the key's TTL. The value gets the counter content type, so that HTTP
   * clients also see it as a counter.
   */
  private static void set(CommandCall call, byte[] number) {
    Key key = call.key();
    StoredObject found = call.objects().find(key);
    long expires = found == null ? call.defaultExpiry() : found.expiresAtMillis();
    call.objects().setValue(key, number, DecimalText.TYPE, "", expires);
  }

  private static Reply subtract(CommandCall call) {
    long number = call.integer(2);
    if (number == Long.MIN_VALUE) {
      throw new RedisError("ERR decrement would overflow");
    }
    return add(call, -number);
  }

  private static Reply addDecimal(CommandCall call) {
    byte[] before = call.value(call.key());
    if (call.word(2).matches("[+-]?INF(INITY)?")) {
      throw new RedisError("ERR increment would produce NaN or Infinity");
    }
    byte[] sum = sum(before, call.bytes(2), RedisError.NO_NUMBER);
    set(call, sum);
    call.emitEvent(call.key(), '$', "incrbyfloat");
    return Reply.of(sum);
  }

  private static byte[] sum(byte @Nullable [] before, byte[] added, String notANumber) {
    BigDecimal number = CommandCall.decimal(added, RedisError.NO_NUMBER);
    BigDecimal first = before == null ? BigDecimal.ZERO : CommandCall.decimal(before, notANumber);
    return DecimalText.format(CommandCall.sum(first, number));
  }

  static Reply addToField(CommandCall call) {
    long number = call.integer(3);
    Fields fields = call.fields(ObjectType.MAP);
    long sum = sum(fields.get(call.bytes(2)), number, "ERR hash value is not an integer");
    fields.put(
        call.name(2), Long.toString(sum).getBytes(StandardCharsets.US_ASCII), DecimalText.TYPE, "");
    call.emitEvent(call.key(), 'h', "hincrby");
    return Reply.of(sum);
  }

  static Reply addDecimalToField(CommandCall call) {
    Fields fields = call.fields(ObjectType.MAP);
    byte[] sum = sum(fields.get(call.bytes(2)), call.bytes(3), "ERR hash value is not a float");
    fields.put(call.name(2), sum, DecimalText.TYPE, "");
    call.emitEvent(call.key(), 'h', "hincrbyfloat");
    return Reply.of(sum);
  }
}
