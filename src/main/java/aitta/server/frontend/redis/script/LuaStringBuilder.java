package aitta.server.frontend.redis.script;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.luaj.vm2.LuaString;

/** Builds a Lua string and charges its bytes to the running script's memory limit. */
final class LuaStringBuilder {
  private final ScriptExecution run = ScriptExecution.current();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  LuaStringBuilder add(int one) {
    run.chargeMemory(2);
    out.write(one);
    return this;
  }

  LuaStringBuilder add(String ascii) {
    return add(ascii.getBytes(StandardCharsets.US_ASCII));
  }

  LuaStringBuilder add(byte[] more) {
    run.step();
    run.chargeMemory(2L * more.length);
    out.writeBytes(more);
    return this;
  }

  LuaStringBuilder add(LuaString more) {
    run.step();
    run.chargeMemory(2L * more.m_length);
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

  LuaString done() {
    return run.newString(out.toByteArray());
  }
}
