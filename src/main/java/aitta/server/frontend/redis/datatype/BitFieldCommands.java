package aitta.server.frontend.redis.datatype;

import aitta.core.model.Key;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * BITFIELD, which treats a string as an array of small integers, and BITOP, which combines strings
 * bitwise.
 */
final class BitFieldCommands {
  private enum Overflow {
    WRAP,
    SAT,
    FAIL
  }

  /**
   * An integer field within a string, stored with its most significant bit first.
   *
   * @param offset the bit offset of the field
   * @param bits the width: 1 to 64 if signed, 1 to 63 if unsigned
   */
  private record BitField(long offset, int bits, boolean isSigned) {
    static BitField of(CommandCall call, int at) {
      String type = call.text(at);
      boolean isSigned = type.startsWith("i");
      int bits = type.matches("[iu][1-9][0-9]?") ? Integer.parseInt(type.substring(1)) : 0;
      if (bits == 0 || bits > (isSigned ? 64 : 63)) {
        throw new RedisError(
            "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported"
                + " but i64 is.");
      }
      String offset = call.text(at + 1);
      boolean isCounted = offset.startsWith("#");
      String digits = isCounted ? offset.substring(1) : offset;
      long first = digits.matches("0|[1-9][0-9]{0,9}") ? Long.parseLong(digits) : -1;
      first *= isCounted ? bits : 1;
      if (first < 0 || first >= 1L << 32) {
        throw new RedisError("ERR bit offset is not an integer or out of range");
      }
      return new BitField(first, bits, isSigned);
    }

    /** Returns the minimum length in bytes of a string that contains this field. */
    long end() {
      return (offset + bits + 7) / 8;
    }

    long get(byte[] value) {
      long number = 0;
      for (long i = offset; i < offset + bits; i++) {
        long at = i / 8;
        int bit = at < value.length ? value[(int) at] >> (7 - i % 8) & 1 : 0;
        number = number << 1 | bit;
      }
      return wrapped(number);
    }

    void set(byte[] value, long number) {
      for (int i = 0; i < bits; i++) {
        long at = offset + bits - 1 - i;
        int mask = 0x80 >> at % 8;
        int before = value[(int) (at / 8)];
        value[(int) (at / 8)] = (byte) ((number >> i & 1) == 1 ? before | mask : before & ~mask);
      }
    }

    private long wrapped(long number) {
      int unused = Long.SIZE - bits;
      return isSigned ? number << unused >> unused : number << unused >>> unused;
    }

    private long least() {
      return isSigned ? -1L << bits - 1 : 0;
    }

    private long most() {
      return isSigned ? ~least() : (1L << bits) - 1;
    }

    /**
     * Applies the overflow policy to a number that is set. An unsigned field reads it as unsigned.
     */
    @Nullable Long fitted(long number, Overflow overflow) {
      BigInteger exact =
          isSigned ? BigInteger.valueOf(number) : new BigInteger(Long.toUnsignedString(number));
      return fitted(exact, overflow);
    }

    @Nullable Long sum(long number, long added, Overflow overflow) {
      return fitted(BigInteger.valueOf(number).add(BigInteger.valueOf(added)), overflow);
    }

    /** Returns null if the number does not fit the field and the policy is FAIL. */
    private @Nullable Long fitted(BigInteger exact, Overflow overflow) {
      long wrapped = wrapped(exact.longValue());
      if (overflow == Overflow.WRAP || exact.equals(BigInteger.valueOf(wrapped))) {
        return wrapped;
      }
      return overflow == Overflow.FAIL ? null : Long.valueOf(exact.signum() < 0 ? least() : most());
    }
  }

  /** The memory of one integer reply in a list, in bytes. */
  private static final int REPLY_BYTES = 32;

  private BitFieldCommands() {}

  static void addTo(DataCommandTable table) {
    table.write("BITFIELD", -2, call -> run(call, false));
    table.read("BITFIELD_RO", -2, call -> run(call, true));
    table.write("BITOP", -4, new KeySpec(2, -1, 1), BitFieldCommands::combine);
  }

  private static Reply run(CommandCall call, boolean readsOnly) {
    byte[] found = call.value(call.key());
    byte[] value = found == null ? CommandCall.EMPTY : found.clone();
    Overflow overflow = Overflow.WRAP;
    List<Reply> replies = new ArrayList<>();
    long mark = call.meter().mark();
    for (int i = 2; i < call.size(); i++) {
      call.meter().discardSince(mark + value.length + (long) REPLY_BYTES * replies.size());
      String what = call.word(i);
      if (what.equals("OVERFLOW")) {
        overflow = overflow(call.word(++i));
        continue;
      }
      RedisError.syntaxErrorIf(!List.of("GET", "SET", "INCRBY").contains(what));
      BitField field = BitField.of(call, i + 1);
      i += 2;
      long before = field.get(value);
      if (what.equals("GET")) {
        replies.add(Reply.of(before));
        continue;
      }
      long number = call.integer(++i);
      if (readsOnly) {
        throw new RedisError("ERR BITFIELD_RO only supports the GET subcommand");
      }
      // As in Redis, the string grows even if the operation then fails with an overflow.
      if (field.end() > value.length) {
        call.checkSize(field.end());
        call.meter().reserve(field.end());
        value = Arrays.copyOf(value, (int) field.end());
      }
      boolean isSet = what.equals("SET");
      Long after = isSet ? field.fitted(number, overflow) : field.sum(before, number, overflow);
      if (after == null) {
        replies.add(Reply.NIL);
        continue;
      }
      field.set(value, after);
      replies.add(Reply.of(isSet ? before : after));
    }
    if (!Arrays.equals(value, found == null ? CommandCall.EMPTY : found)) {
      call.change(call.key(), value);
      call.emitEvent(call.key(), '$', "setbit");
    }
    return Reply.all(replies);
  }

  private static Overflow overflow(String name) {
    for (Overflow one : Overflow.values()) {
      if (one.name().equals(name)) {
        return one;
      }
    }
    throw new RedisError("ERR Invalid OVERFLOW type specified");
  }

  private static Reply combine(CommandCall call) {
    String operation = call.word(1);
    RedisError.syntaxErrorIf(!List.of("AND", "OR", "XOR", "NOT").contains(operation));
    boolean isNot = operation.equals("NOT");
    if (isNot && call.size() > 4) {
      throw new RedisError("ERR BITOP NOT must be called with a single source key.");
    }
    List<byte[]> values = new ArrayList<>();
    int length = 0;
    for (Key key : call.keysFrom(3)) {
      byte[] value = call.value(key);
      values.add(value == null ? CommandCall.EMPTY : value);
      length = Math.max(length, value == null ? 0 : value.length);
    }
    IntBinaryOperator combined =
        switch (operation) {
          case "AND" -> (one, other) -> one & other;
          case "OR" -> (one, other) -> one | other;
          default -> (one, other) -> one ^ other;
        };
    byte[] result = Arrays.copyOf(values.get(0), length);
    for (byte[] next : isNot ? List.<byte[]>of() : values.subList(1, values.size())) {
      call.meter().poll(length);
      for (int i = 0; i < length; i++) {
        result[i] = (byte) combined.applyAsInt(result[i], i < next.length ? next[i] : 0);
      }
    }
    for (int i = 0; isNot && i < length; i++) {
      result[i] = (byte) ~result[i];
    }
    if (length == 0) {
      call.delete(call.key(2));
    } else {
      call.set(call.key(2), result);
      call.emitEvent(call.key(2), '$', "set");
    }
    return Reply.of(length);
  }
}
