package aitta.server.frontend.redis.datatype;

import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.Arrays;

/** Redis's bitmap commands on strings. Bit 0 is the most significant bit of the first byte. */
final class BitCommands {
  private BitCommands() {}

  static void addTo(DataCommandTable table) {
    table.read("GETBIT", 3, BitCommands::get);
    table.write("SETBIT", 4, BitCommands::set);
    table.read("BITCOUNT", -2, BitCommands::count);
    table.read("BITPOS", -3, BitCommands::find);
  }

  private static int offset(CommandCall call) {
    String error = "ERR bit offset is not an integer or out of range";
    long offset = call.atLeast(0, 2, error);
    if (offset >= 1L << 32) {
      throw new RedisError(error);
    }
    return (int) Math.min(offset, Integer.MAX_VALUE);
  }

  private static int bit(byte[] value, int at) {
    return at / 8 < value.length ? value[at / 8] >> (7 - at % 8) & 1 : 0;
  }

  private static byte[] value(CommandCall call) {
    byte[] found = call.value(call.key());
    return found == null ? CommandCall.EMPTY : found;
  }

  private static Reply get(CommandCall call) {
    return Reply.of(bit(value(call), offset(call)));
  }

  private static Reply set(CommandCall call) {
    int at = offset(call);
    String bit = call.text(3);
    if (!bit.equals("0") && !bit.equals("1")) {
      throw new RedisError("ERR bit is not an integer or out of range");
    }
    int byteIndex = at / 8;
    call.checkSize(byteIndex + 1);
    byte[] before = value(call);
    byte[] after = Arrays.copyOf(before, Math.max(before.length, byteIndex + 1));
    int mask = 0x80 >> at % 8;
    after[byteIndex] =
        (byte) (bit.equals("1") ? after[byteIndex] | mask : after[byteIndex] & ~mask);
    call.change(call.key(), after);
    if (!Arrays.equals(before, after)) {
      call.emitEvent(call.key(), '$', "setbit");
    }
    return Reply.of(bit(before, at));
  }

  /**
   * A range of bits within a string.
   *
   * @param from the first bit, inclusive
   * @param to the last bit, exclusive
   */
  private record BitRange(int from, int to) {
    /**
     * Parses the optional arguments {@code start end [BYTE|BIT]} at index {@code at}.
     *
     * @param clampsEnd decides the result if both indexes are negative and {@code end < start}. If
     *     true, the end is clamped to the string, as in BITPOS. If false, the range is empty, as in
     *     BITCOUNT
     */
    static BitRange of(CommandCall call, int at, boolean clampsEnd, byte[] value) {
      String unit = call.size() > at + 2 ? call.word(at + 2) : "BYTE";
      RedisError.syntaxErrorIf(call.size() > at + 3 || !unit.equals("BYTE") && !unit.equals("BIT"));
      int bits = unit.equals("BIT") ? 1 : 8;
      int length = value.length * 8 / bits;
      long start = call.size() > at ? call.integer(at) : 0;
      long last = call.size() > at + 1 ? call.integer(at + 1) : -1;
      int from = StringCommands.from(start, length);
      long end = StringCommands.last(clampsEnd ? 0 : start, last, length);
      int to = StringCommands.to(from, end, length);
      return new BitRange(from * bits, to * bits);
    }
  }

  private static Reply count(CommandCall call) {
    RedisError.syntaxErrorIf(call.size() == 3);
    byte[] value = value(call);
    BitRange part = BitRange.of(call, 2, false, value);
    int count = 0;
    for (int i = part.from(); i < part.to(); i++) {
      boolean isWhole = i % 8 == 0 && i + 8 <= part.to();
      count += isWhole ? Integer.bitCount(value[i / 8] & 0xff) : bit(value, i);
      i += isWhole ? 7 : 0;
    }
    return Reply.of(count);
  }

  private static Reply find(CommandCall call) {
    long bit = call.integer(2);
    if (bit != 0 && bit != 1) {
      throw new RedisError("ERR The bit argument must be 1 or 0.");
    }
    byte[] value = call.value(call.key());
    if (value == null) {
      return Reply.of(-bit);
    }
    BitRange part = BitRange.of(call, 3, true, value);
    for (int i = part.from(); i < part.to(); i++) {
      if (bit(value, i) == bit) {
        return Reply.of(i);
      }
    }
    // Without an explicit end, Redis treats the string as padded with zeros on the right.
    boolean findsPadding = bit == 0 && call.size() < 5 && part.from() < value.length * 8;
    return Reply.of(findsPadding ? value.length * 8 : -1);
  }
}
