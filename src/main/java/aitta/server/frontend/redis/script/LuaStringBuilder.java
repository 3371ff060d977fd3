package aitta.server.frontend.redis.script;

import aitta.core.strong.row.Meter;
import aitta.server.frontend.redis.command.MeteredBuffer;
import java.nio.charset.StandardCharsets;
import org.luaj.vm2.LuaString;

/** Builds a Lua string within the running script's limits. */
final class LuaStringBuilder {
  private final Meter meter = ScriptExecution.current().meter();
  private final MeteredBuffer out = new MeteredBuffer(meter);
  private final long mark = meter.mark();

  LuaStringBuilder add(int one) {

    out.write(one);
    return this;
  }

  LuaStringBuilder add(String ascii) {
    return add(ascii.getBytes(StandardCharsets.US_ASCII));
  }

  LuaStringBuilder add(byte[] more) {

    out.writeBytes(more);
    return this;
  }

  LuaStringBuilder add(LuaString more) {

    out.write(more.m_bytes, more.m_offset, more.m_length);
    return this;
  }

  /** Appends an integer of {@code size} bytes, sign-extended if the size exceeds 8. */
  LuaStringBuilder add(long number, int size, boolean isLittle) {
    for (int i = 0; i < size; i++) {
      int shift = 8 * (isLittle ? i : size - 1 - i);
      add((int) (shift > 56 ? number >> 63 : number >> shift) & 0xff);
    }
    return this;
  }

  /** Appends a part of an array. */
  LuaStringBuilder add(byte[] more, int from, int length) {
    out.write(more, from, length);
    return this;
  }

  /**
   * Declares that nothing but this builder's content is left of what was allocated since its
   * creation.
   */
  void discardGarbage() {
    meter.discardSince(mark);
  }

  LuaString done() {
    return LuaString.valueUsing(out.take());
  }
}
