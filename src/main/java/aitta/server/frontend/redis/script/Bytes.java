package aitta.server.frontend.redis.script;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.luaj.vm2.LuaString;

/** Builds a Lua string and charges its bytes to the running script's memory limit. */
final class Bytes {
  private final Run run = Run.current();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  Bytes add(int one) {
    run.take(2);
    out.write(one);
    return this;
  }

  Bytes add(String ascii) {
    return add(ascii.getBytes(StandardCharsets.US_ASCII));
  }

  Bytes add(byte[] more) {
    run.step();
    run.take(2L * more.length);
    out.writeBytes(more);
    return this;
  }

  Bytes add(LuaString more) {
    run.step();
    run.take(2L * more.m_length);
    out.write(more.m_bytes, more.m_offset, more.m_length);
    return this;
  }

  /** Appends an integer of {@code size} bytes, sign-extended if the size exceeds 8. */
  Bytes add(long number, int size, boolean isLittle) {
    for (int i = 0; i < size; i++) {
      int shift = 8 * (isLittle ? i : size - 1 - i);
      add((int) (shift > 56 ? number >> 63 : number >> shift) & 0xff);
    }
    return this;
  }

  LuaString done() {
    return run.made(out.toByteArray());
  }
}
